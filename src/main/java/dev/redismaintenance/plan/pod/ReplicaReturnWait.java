package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.UnavailableReplica;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import dev.redismaintenance.plan.replica.ShardCopies;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes a primary wait for an absent replica that can come back, because a failover is cheaper than copying the shard
 * to other nodes. The message says how to bring the replica back.
 */
final class ReplicaReturnWait {

    private ReplicaReturnWait() {}

    /**
     * Returns the wait or the refusal for a replica that is unavailable because of another maintenance or a drain, or
     * that runs outside the cluster.
     */
    static Optional<Decision> ofAbsent(Situation s, Member primary) {
        return away(s, primary).or(() -> unjoined(s, primary));
    }

    private static Optional<Decision> away(Situation s, Member primary) {
        return s.others().away().stream()
                .max(Comparator.comparing(UnavailableReplica::restarts))
                .map(replica -> {
                    String message = primary.name() + " needs its replica " + replica.pod() + ", which "
                            + replica.cause() + ". " + replica.end();
                    return replica.restarts()
                            ? Decisions.wait(Reason.WaitingForReplica, message)
                            : Decisions.refuse(Reason.ReplicaAway, message);
                });
    }

    static Optional<Decision> unjoined(Situation s, Member primary) {
        List<Member> empty = s.automatic().map(AutomaticRequest::unjoined).orElse(List.of());
        Optional<Member> lost = ShardCopies.of(s.view(), primary).stream()
                .filter(m -> !m.reachable() && m.pod().isEmpty() && !s.isRemoved(m.id()))
                .findFirst();
        return lost.flatMap(old -> empty.stream()
                .min(Comparator.comparing((Member m) -> m.onMachineOf(primary)).thenComparing(Member::name))
                .map(server -> Decisions.refuse(
                        Reason.ReplicaNotJoined,
                        primary.name() + " has lost its replica, and pod " + server.name()
                                + " runs empty outside the cluster. Make that empty server the replica: "
                                + join(s.view(), primary, server, old))));
    }

    /**
     * Returns the commands that make the empty server a replica. They sleep after MEET, because REPLICATE fails until
     * the handshake has ended. The handshake takes a few runs of {@code clusterCron}, which runs ten times a second.
     */
    private static String join(ClusterView view, Member primary, Member server, Member old) {
        String meet = " CLUSTER MEET " + ShellText.quote(primary.address().host()) + " "
                + primary.address().port();
        List<Member> all = Stream.concat(
                        view.all().stream().filter(m -> m.reachable() && m.pod().isPresent()), Stream.of(server))
                .toList();
        return CliCommand.script(
                        List.of(server),
                        "",
                        true,
                        cli -> cli + meet + " && sleep 2 && " + cli + " CLUSTER REPLICATE "
                                + primary.id().value())
                + "; " + CliCommand.on(all, "CLUSTER FORGET " + old.id().value());
    }

    /** Returns the refusal for a replica whose link stays down until a person repairs it. */
    static Optional<Decision> ofBrokenLink(Situation s, Member primary, Member replica) {
        boolean overdue = s.automatic()
                .filter(request -> request.overdue().contains(replica.id()))
                .isPresent();
        return BrokenReplicationLink.repair(s.view(), replica, primary)
                .filter(why -> !overdue)
                .map(why -> Decisions.refuse(Reason.WaitingForReplica, why));
    }
}
