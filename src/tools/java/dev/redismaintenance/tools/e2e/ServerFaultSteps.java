package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.node.ServerFaults;
import dev.redismaintenance.ground.RedirectedCommands;
import dev.redismaintenance.ground.RepeatedWrites;
import dev.redismaintenance.ground.WholeValue;
import dev.redismaintenance.server.reply.InfoText;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/** End-to-end cases in which a known fault of the servers would lose data while the slots of a primary move away and back. */
final class ServerFaultSteps {
    private static final int PORT = 6379;

    private final RestraintRun run;
    private final RestraintCluster cluster;

    ServerFaultSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void twoDatabases() {
        cluster.with("OPTIONS", "--cluster-databases 2").create();
        String key = tag() + "counter";
        try (RedirectedCommands first = client(0);
                RedirectedCommands second = client(1);
                RepeatedWrites writes = new RepeatedWrites(_ -> first.send("INCR", key))) {
            second.send("SET", key, 0);
            // A large value makes the snapshot of an atomic migration last long enough for increments to arrive.
            second.send("SETRANGE", key + ":large", 20_000_000, "x");
            writes.awaitMore(10);
            moveAwayAndBack(begin());
            List<Object> expected = List.of(String.valueOf(writes.stop()), "0");
            List<Object> found = List.of(first.send("GET", key), second.send("GET", key));
            require(found.equals(expected), "the databases have " + found + " instead of " + expected);
            Cli.say("# all %s acknowledged increments are in database 0", found.getFirst());
            first.send("DEL", key);
        }
        run.finish();
    }

    void msetex() {
        cluster.create();
        String tag = tag();
        try (RedirectedCommands client = client(0);
                RepeatedWrites writes =
                        new RepeatedWrites(i -> client.send("MSETEX", 1, tag + i, "value", "EX", 3600))) {
            writes.awaitMore(10);
            Maintenance maintenance = begin();
            if (mishandlesMsetex()) {
                RestraintRun.awaitMessage(
                        "the refusal", RestraintRun.AT_ONCE, run::readyMessages, "MSETEX", "CONFIG RESETSTAT");
                cluster.requireNoMigration();
                writes.stop();
                cluster.running().forEach(pod -> cluster.ask(pod, Jedis::configResetStat));
            }
            moveAwayAndBack(maintenance);
            int acknowledged = writes.stop();
            long kept = IntStream.range(0, acknowledged)
                    .filter(i -> "value".equals(client.send("GETDEL", tag + i)))
                    .count();
            require(kept == acknowledged, "only " + kept + " of " + acknowledged + " acknowledged keys are left");
            Cli.say("# all %d acknowledged keys are left", acknowledged);
        }
        run.finish();
    }

    void trimmedStream() {
        cluster.create();
        String stream = tag() + "stream";
        try (RedirectedCommands client = client(0)) {
            client.send("XGROUP", "CREATE", stream, "group", 0, "MKSTREAM");
            IntStream.range(0, 1200).forEach(i -> client.send("XADD", stream, "*", "number", i));
            client.send("XREADGROUP", "GROUP", "group", "consumer", "STREAMS", stream, ">");
            client.send("XTRIM", stream, "MAXLEN", 900);
            List<String> before = WholeValue.pending(client, stream);
            moveAwayAndBack(begin());
            List<String> after = WholeValue.pending(client, stream);
            require(
                    before.size() == 1200 && after.equals(before),
                    "the group had " + before.size() + " pending entries, and now has " + after.size()
                            + " or other ones");
            Cli.say("# all %d pending entries are left", after.size());
            client.send("DEL", stream);
        }
        run.finish();
    }

    private String primary() {
        return cluster.shard(0).primary();
    }

    private String tag() {
        return cluster.ask(primary(), server -> RedirectedCommands.tagsOn(server, 1))
                .getFirst();
    }

    private RedirectedCommands client(int database) {
        return new RedirectedCommands(
                new HostAndPort(cluster.pod(primary()).getStatus().getPodIP(), PORT), database);
    }

    private boolean mishandlesMsetex() {
        InfoText server = InfoText.parse(cluster.ask(primary(), jedis -> jedis.info("server")));
        return ServerFaults.demand(Precaution.NO_MOVE_UNDER_MSETEX, server.flavour(), server.version());
    }

    private Maintenance begin() {
        Cli.say("$ kubectl apply -f maintenance.yaml   # podName: %s, demoteNode: false", primary());
        Kube.apply("""
                apiVersion: redis-maintenance.dev/v1alpha1
                kind: NodeMaintenance
                metadata: { name: %s }
                spec: { podName: %s, demoteNode: false }
                """.formatted(cluster.name, primary()));
        return new Maintenance(run.client(), cluster.name, cluster.workerOf(primary()));
    }

    private void moveAwayAndBack(Maintenance maintenance) {
        // A refusal may still stand in the status, which Maintenance.awaitReady would take as final.
        Polling.untilNothing(
                "Ready=True",
                RestraintRun.TIMEOUT,
                () -> maintenance.trueCondition(ConditionType.Ready).isPresent()
                        ? Optional.empty()
                        : Optional.of("the messages are " + run.readyMessages().toList()));
        require(cluster.slots(primary()).isEmpty(), primary() + " still has slots");
        maintenance.end();
        cluster.requireSlotsAsFormed();
    }
}
