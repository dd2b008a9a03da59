package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/** Runs one {@link PlacementCase} under traffic, on servers of its own. */
record PlacementScenario(KubernetesClient client, Options options, PlacementCase of) {
    private static final int OPERATIONS_PER_SHARD = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final List<String> NEW_WORKERS = List.of("worker-4", "worker-5", "worker-6");

    PlacementResult run(Installation installation) {
        Cli.say("# %s", of.text());
        try (WorkerPool pool = new WorkerPool(client, options.power())) {
            List<String> workers = pool.take(3);
            List<String> avoided = Stream.concat(pool.all().stream(), NEW_WORKERS.stream())
                    .distinct()
                    .toList();
            installation.use(ScaleScenario.values(avoided));
            try {
                ScaleServers servers = new ScaleServers(client, of.layout(), workers);
                boolean together = of == PlacementCase.WORST || of == PlacementCase.LARGE_SHARDS;
                servers.create(
                        options.storageClass(),
                        of == PlacementCase.LARGE_SHARDS ? ServerPlacement.LARGE_SHARD_ROOM : "256Mi",
                        NEW_WORKERS,
                        together ? Shard::together : Shard::ring);
                PlacementResult result = measure(servers, pool, avoided);
                Cli.say("# %s", result.line());
                return result;
            } finally {
                Cli.say(
                        "%s",
                        Kube.in(
                                "get",
                                "protectedclusters",
                                "-o",
                                "custom-columns=NAME:.metadata.name,REPAIR:.status.repair.message"));
                new SampleCluster(client, Set.of(), pool.all()).delete();
            }
        }
    }

    private PlacementResult measure(ScaleServers servers, WorkerPool pool, List<String> avoided) {
        ServerPlacement first = new ServerPlacement(servers.clusters().getFirst());
        first.load(of == PlacementCase.LARGE_SHARDS ? ServerPlacement.LARGE_SHARD_MEGABYTES : 1);
        long keys = first.keys();
        servers.settled();
        annotate("automatic=true");
        Optional<Pod> failed =
                Optional.of(of).filter(PlacementCase.FAILED_PRIMARY::equals).map(any -> freezePrimary(servers, first));
        TrafficPod traffic = TrafficPod.start(
                options,
                withoutSeed(servers.trafficClient(avoided), failed),
                0,
                OPERATIONS_PER_SHARD * of.layout().podsPerCluster() / 2);
        annotate("placement=repair");
        switch (of) {
            case NODE_POOL -> replaceWorkers(servers, pool);
            case FAILED_PRIMARY -> OperatorFaults.signal(options.power(), failed.orElseThrow(), "SIGCONT");
            case LARGE_SHARDS -> disturbSwaps(servers, pool);
            case WORST -> Cli.say("# the repair begins");
        }
        Duration took = awaitResilient(servers);
        Told told = traffic.stop();
        traffic.delete();
        told.errors().forEach(error -> Cli.say("#   %s", error));
        // The pods are read again, because a drain gives them new addresses.
        ServerPlacement after = new ServerPlacement(servers.clusters().getFirst());
        Polling.require(after.keys() >= keys, "loaded keys are missing");
        Cli.say("# the longest fork of a server took %s", Table.text(after.longestFork()));
        List<String> steps = steps();
        steps.forEach(step -> Cli.say("#   %s", step));
        return new PlacementResult(of, took, steps, told);
    }

    private static void annotate(String annotation) {
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "annotate",
                "statefulsets",
                "--all",
                "redis-maintenance.dev/" + annotation);
    }

    private static TrafficPod.Client withoutSeed(TrafficPod.Client all, Optional<Pod> silent) {
        String seeds = silent.map(pod -> Stream.of(all.seeds().split(","))
                        .filter(seed -> !seed.equals(ServerPods.address(pod)))
                        .collect(Collectors.joining(",")))
                .orElse(all.seeds());
        return new TrafficPod.Client(all.cache(), seeds, all.secured(), all.elsewhere());
    }

    /**
     * Freezes a primary until its replica is elected. The traffic begins only afterwards, so that the client measures
     * the pauses and losses of the repair alone.
     */
    private Pod freezePrimary(ScaleServers servers, ServerPlacement cluster) {
        awaitResilient(servers);
        Pod primary = cluster.primaries().getFirst();
        String address = primary.getStatus().getPodIP();
        Pod replica = cluster.cluster().pods().stream()
                .filter(pod ->
                        !pod.equals(primary) && ServerPlacement.primaryOf(pod).equals(address))
                .findFirst()
                .orElseThrow();
        OperatorFaults.signal(options.power(), primary, "SIGSTOP");
        Polling.untilNothing(
                "the election",
                PATIENCE,
                () -> Optional.of(ServerPlacement.primaryOf(replica)).filter(address::equals));
        Duration noticed = Waiting.untilNothing(
                "a verdict that is not True",
                PATIENCE,
                () -> verdictAgainst().isPresent() ? Optional.empty() : Optional.of("it is True"));
        Cli.say("# the verdict has followed the election after %s", Table.text(noticed));
        return primary;
    }

    private void replaceWorkers(ScaleServers servers, WorkerPool pool) {
        awaitResilient(servers);
        pool.take(6);
        servers.workers().forEach(worker -> Kube.typed("cordon", worker));
        for (String worker : servers.workers()) {
            Drain.untilFinished(worker, Drain.LONG);
            pool.remove(worker);
        }
        Cli.say("# at risk after the last drain: %s", risks(servers));
    }

    private void disturbSwaps(ScaleServers servers, WorkerPool pool) {
        PlacementRepairProgress.Change first = awaitSwap(Optional.empty());
        OperatorFaults faults = new OperatorFaults(new OperatorPods(client, pool.all()), options.power());
        faults.kill(0);
        faults.kill(1);
        String moved = awaitSwap(Optional.of(first.first())).first().node().value();
        String worker = servers.clusters().getFirst().pods().stream()
                .filter(pod -> isNode(pod, moved))
                .map(pod -> pod.getSpec().getNodeName())
                .findFirst()
                .orElseThrow();
        Drain.untilFinished(worker, PATIENCE);
        Kube.typed("uncordon", worker);
    }

    private static boolean isNode(Pod pod, String id) {
        return DirectCluster.ask(pod, Jedis::clusterMyId).equals(id);
    }

    /**
     * Waits until the operator is halfway through exchanging two replicas between their shards: the first has been
     * reassigned, and the second has not. An exchange whose first move is {@code earlier} is ignored.
     */
    private PlacementRepairProgress.Change awaitSwap(Optional<PlacementRepairProgress.Move> earlier) {
        AtomicReference<Optional<PlacementRepairProgress.Change>> found = new AtomicReference<>();
        Polling.untilNothing("a swap", PATIENCE, () -> {
            found.set(reports().stream()
                    .flatMap(report -> StoredProtectedCluster.of(report).repair().change().stream())
                    .filter(change -> change.phase() == PlacementRepairProgress.Phase.FIRST_SENT
                            && !earlier.equals(Optional.of(change.first())))
                    .findFirst());
            return found.get().isPresent() ? Optional.empty() : Optional.of("none has begun");
        });
        return found.get().orElseThrow();
    }

    private Duration awaitResilient(ScaleServers servers) {
        long began = System.nanoTime();
        Polling.untilNothing(
                "resilient clusters",
                PATIENCE,
                () -> verdictAgainst().or(() -> risks(servers).stream().findFirst()));
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private static List<String> risks(ScaleServers servers) {
        return servers.clusters().stream()
                .flatMap(cluster -> (cluster.pods().stream().allMatch(ScaleServers::ready)
                                        && !cluster.pods().isEmpty()
                                ? new ServerPlacement(cluster).risk()
                                : Optional.of("a pod is not ready"))
                        .stream())
                .toList();
    }

    private Optional<String> verdictAgainst() {
        List<ProtectedClusterStatus.ClusterCondition> verdicts = reports().stream()
                .flatMap(report -> Stream.ofNullable(report.getStatus()))
                .flatMap(status -> status.conditions().stream())
                .filter(condition -> condition.type().equals("Resilient"))
                .toList();
        return verdicts.size() < of.layout().clusterNames().size()
                ? Optional.of("a verdict is missing")
                : verdicts.stream()
                        .filter(one -> one.status() != ConditionStatus.True)
                        .map(one -> one.reason() + ": " + one.message())
                        .findFirst();
    }

    private List<ProtectedCluster> reports() {
        return client.resources(ProtectedCluster.class)
                .inNamespace(Kube.NAMESPACE)
                .list()
                .getItems();
    }

    private List<String> steps() {
        return client.v1().events().inNamespace(Kube.NAMESPACE).list().getItems().stream()
                .filter(event -> event.getReason().startsWith("RepairStep"))
                .sorted(Comparator.comparing(Event::getFirstTimestamp))
                .map(event ->
                        event.getReason().equals("RepairStep") ? event.getMessage() : "Failed: " + event.getMessage())
                .toList();
    }
}
