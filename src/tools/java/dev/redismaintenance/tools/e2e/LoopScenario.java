package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Drains and uncordons the workers one after another under traffic, as a script for patching does. It does not wait for
 * the cluster between two drains.
 */
final class LoopScenario {
    private static final int DRAINS = 5;
    private static final int MEGABYTES = 1;

    private final KubernetesClient client;
    private final Options options;
    private final LoopCase loopCase;
    private final List<String> workers;
    private final SampleCluster cluster;

    LoopScenario(KubernetesClient client, Options options, LoopCase loopCase) {
        this.client = client;
        this.options = options;
        this.loopCase = loopCase;
        this.workers = RollingScenario.machines(client);
        this.cluster = new SampleCluster(client, loopCase.variations(), workers);
    }

    LoopResult run(Installation installation) {
        Cli.say("# the loop of drains, %s", loopCase);
        installation.use(ScaleScenario.values(workers));
        return run();
    }

    /** Uses the operator that is installed. */
    LoopResult run() {
        try {
            cluster.create(loopCase.protection());
            LoopResult result = measure();
            Cli.say("# %s", new LoopReport(loopCase, Runs.single(result)).line());
            return result;
        } finally {
            if (!options.keep()) {
                cluster.delete();
            }
        }
    }

    private LoopResult measure() {
        List<Object> before = places();
        TrafficPod traffic = TrafficPod.start(options, RollingCluster.client(cluster.servers(), workers), MEGABYTES);
        List<Duration> drains = new ArrayList<>();
        try (MaintenanceHistory history = new MaintenanceHistory(client);
                ClusterWatch watch = new ClusterWatch(client, cluster.servers())) {
            for (int i = 0; i < DRAINS; i++) {
                drains.add(drain(workers.get(i % workers.size())));
            }
            Instant uncordoned = Instant.now();
            watch.awaitNoMaintenance();
            Duration rest = Duration.between(uncordoned, Instant.now());
            Polling.untilNothing(
                    "the removal of all that the operator has made",
                    Drain.SHORT,
                    () -> Optional.of(String.join(", ", Leftovers.in(client))).filter(left -> !left.isEmpty()));
            cluster.servers().awaitContainers();
            boolean same = places().equals(before);
            Told told = traffic.stop();
            boolean slotsMoved =
                    history.of("cache").anyMatch(entry -> entry.reason().equals(Reason.MovingSlots.name()));
            return new LoopResult(
                    drains, rest, slotsMoved, LiveTraffic.keys(MEGABYTES) - cluster.loadedKeys(), told, same);
        }
    }

    private Duration drain(String worker) {
        Instant began = Instant.now();
        Drain.untilFinished(worker, Drain.LONG);
        Duration took = Duration.between(began, Instant.now());
        Cli.say("# the drain of %s took %s", worker, Table.text(took));
        Polling.pause(loopCase.pause());
        Kube.typed("uncordon", worker);
        return took;
    }

    /**
     * Returns the worker and the role of each pod, in the order of the pods' names. Node IDs cannot be compared,
     * because a pod without a volume gets a new ID at each start.
     */
    private List<Object> places() {
        cluster.servers().settled();
        return cluster.servers().pods().stream()
                .<Object>map(pod -> List.of(
                        pod.getSpec().getNodeName(),
                        SampleCluster.isPrimary(pod.getMetadata().getName())))
                .toList();
    }
}
