package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Placement;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import redis.clients.jedis.Jedis;

/**
 * The {@link RestraintCase}s in which the operator has to leave alone what the cluster's owner has set up or changed.
 */
final class OwnerSteps {
    /**
     * How long the test watches that a removed node stays out of the cluster. The servers ban a forgotten node for a
     * minute ({@code CLUSTER_BLACKLIST_TTL}), so a wrong rejoin would show only after that.
     */
    private static final Duration FORGOTTEN = Duration.ofSeconds(80);

    private final RestraintRun run;
    private final RestraintCluster cluster;

    OwnerSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    /** The rebalance gives the new node a low weight. Fewer slots move then, which only makes the test faster. */
    void rebalance() {
        String added = cluster.name + "-6";
        cluster.create();
        cluster.apply(7);
        cluster.awaitPods();
        String entry = cluster.pod(cluster.shard(0).primary()).getStatus().getPodIP();
        cluster.ask(added, server -> server.clusterMeet(entry, 6379));
        cluster.awaitHealthy();
        run.protect();
        String worker = cluster.pods().stream()
                .map(pod -> pod.getSpec().getNodeName())
                .filter(other -> !other.equals(cluster.workerOf(added)))
                .findFirst()
                .orElseThrow();
        run.drain(worker);
        cluster.awaitHealthy();
        String address = ServerPods.address(cluster.pod(added));
        cluster.shell(
                added,
                "valkey-cli --cluster rebalance " + address + " --cluster-use-empty-primaries --cluster-weight "
                        + cluster.id(added) + "=0.1");
        // The rebalance exits with status 0 even after an error. The check below fails if a slot is left open.
        cluster.awaitHealthy();
        cluster.shell(added, "valkey-cli --cluster check " + address);
        List<String> slots = cluster.slots(added);
        require(!slots.isEmpty(), "the rebalance has given " + added + " no slots");
        Kube.typed("uncordon", worker);
        run.finish();
        require(
                cluster.slots(added).equals(slots),
                added + " had the slots " + slots + ", and now has " + cluster.slots(added));
        cluster.requireNeverSentTo(added, "cluster|replicate");
    }

    void removedReplica() {
        cluster.create();
        run.protect();
        String removed = cluster.shard(0).replica();
        String worker = cluster.workerOf(removed);
        run.drain(worker);
        cluster.awaitHealthy();
        cluster.shell(
                cluster.shard(0).primary(), "valkey-cli --cluster del-node 127.0.0.1:6379 " + cluster.id(removed));
        Runnable staysOut = () -> require(cluster.nodes(removed).lines().count() == 1, removed + " was added again");
        RestraintRun.during(FORGOTTEN, staysOut);
        Kube.typed("uncordon", worker);
        run.finish(removed);
        staysOut.run();
        RestraintRun.awaitMessage(
                "the differences", RestraintRun.AT_ONCE, () -> run.events("WithDifferences"), removed);
    }

    void hostPath() {
        cluster.withHostPathVolumes(6).create();
        run.protect();
        String primary = cluster.shard(0).primary();
        String worker = cluster.workerOf(primary);
        String oldId = cluster.id(primary);
        run.drain(worker);
        cluster.awaitHealthy();
        require(
                !cluster.id(primary).equals(oldId),
                "the workers share the files of hostPath volumes, so the case shows nothing");
        List<Pod> working = cluster.pods();
        Kube.typed("uncordon", worker);
        run.awaitNoMaintenance();
        cluster.requireRunning(working, "was evicted onto its old files");
        run.finish();
    }

    void proxy() {
        String proxy = cluster.name + "-tcp";
        cluster.create();
        run.protect();
        String worker = cluster.workerOf(cluster.shard(0).primary());
        String target = cluster.shard(1).primary();
        Kube.apply("""
                apiVersion: v1
                kind: Pod
                metadata: { name: %s, labels: { case: %s } }
                spec:
                  nodeName: %s
                  terminationGracePeriodSeconds: 1
                  containers:
                    - name: proxy
                      image: localhost/pause:1
                      command: [nc, -ll, -p, "6379", -e, nc, %s, "6379"]
                      ports: [{ containerPort: 6379 }]
                """.formatted(
                proxy, cluster.name, worker, cluster.pod(target).getStatus().getPodIP()));
        Polling.untilNothing(
                "the answer of " + target + " through the proxy",
                RestraintRun.AT_ONCE,
                () -> Optional.of(cluster.id(proxy)).filter(id -> !id.equals(cluster.id(target))));
        Maintenance maintenance = new Maintenance(run.client(), "service", worker);
        maintenance.apply(Optional.empty());
        Polling.untilNothing(
                "Ready=True of the worker",
                RestraintRun.TIMEOUT,
                () -> maintenance.trueCondition(ConditionType.Ready).isPresent()
                        ? Optional.empty()
                        : Optional.of(run.readyMessages().toList().toString()));
        require(cluster.slots(cluster.shard(0).primary()).isEmpty(), "the primary on the worker has not handed over");
        Kube.in("delete", Installation.DEFINITION, maintenance.name(), "--wait=false");
        run.finish();
        require(
                run.history().of(cluster.name).noneMatch(entry -> entry.pod().equals(proxy)),
                "the proxy had a maintenance");
        cluster.requireNeverSentTo(target, "cluster|meet", "cluster|failover", "cluster|replicate");
    }

    void restoredBackup() {
        cluster.create();
        run.protect();
        String worker = cluster.workerOf(cluster.shard(0).primary());
        run.drain(worker);
        List<HasMetadata> backup = backup();
        Kube.typed("uncordon", worker);
        run.finish();
        List<Pod> pods = cluster.pods();
        Placement before = new DirectCluster(pods).settled();
        cluster.running().forEach(pod -> cluster.ask(pod, Jedis::configResetStat));
        for (HasMetadata saved : backup) {
            Cli.say("# restoring %s %s", saved.getKind(), saved.getMetadata().getName());
            run.client().resource(saved).create();
        }
        run.finish();
        cluster.requireRunning(pods, "was evicted after the restore");
        cluster.requireNeverSent("cluster|failover");
        require(new DirectCluster(pods).settled().equals(before), "the restore has changed roles or slots");
    }

    /**
     * Returns the NodeMaintenances, and the ConfigMaps in which the operator has recorded the original roles, as a
     * backup tool restores them: without UIDs, owners and status.
     */
    private List<HasMetadata> backup() {
        List<NodeMaintenance> maintenances = run.maintenances();
        require(maintenances.size() > 1, "the drain has no maintenances of pods to back up");
        maintenances.forEach(maintenance -> maintenance.setStatus(null));
        List<HasMetadata> saved = new ArrayList<>(run.client()
                .configMaps()
                .inNamespace(Kube.NAMESPACE)
                .withLabel(RestraintRun.SNAPSHOT)
                .list()
                .getItems());
        saved.addAll(maintenances);
        for (HasMetadata object : saved) {
            ObjectMeta old = object.getMetadata();
            object.setMetadata(new ObjectMetaBuilder()
                    .withName(old.getName())
                    .withNamespace(old.getNamespace())
                    .withLabels(old.getLabels())
                    .withAnnotations(old.getAnnotations())
                    .withFinalizers(old.getFinalizers())
                    .build());
        }
        return saved;
    }
}
