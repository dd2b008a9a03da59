package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.operator.KubernetesCluster.Maintenance;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Round;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Setup;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Start;
import dev.redismaintenance.tools.image.OperatorRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the operator in a Kubernetes cluster with a growing number of unrelated pods. A second Kubernetes cluster
 * has no unrelated pods. The maintenances alternate between the two clusters, so that both are measured under the same
 * load of the machine.
 */
final class ScaleBench {
    static final int PODS = 30_000;
    static final int ROUNDS = 7;
    static final int SETTLE_SECONDS = 5;
    private static final int FEWEST_PODS = 30;
    /** The timeout is far above the required start time, so that a slow start is still measured. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private final int pods;
    private final int rounds;
    private final Instant begin = Instant.now();

    /**
     * Prepares the benchmark.
     *
     * @param pods the number of unrelated pods in other namespaces. The number of workers, and the number of unrelated
     *     pods in the servers' namespace, are derived from this number.
     */
    ScaleBench(int pods, int rounds) {
        if (pods < FEWEST_PODS || pods > ScaleFindings.LARGEST || rounds < 1) {
            throw new IllegalArgumentException("BENCH_PODS must be " + FEWEST_PODS + " to " + ScaleFindings.LARGEST
                    + ", and BENCH_ROUNDS at least 1");
        }
        this.pods = pods;
        this.rounds = rounds;
    }

    ScaleFindings run() throws Exception {
        try (KubernetesCluster empty =
                        KubernetesCluster.start(OperatorUnderTest.image(), Path.of("target/image/bench-empty"));
                KubernetesCluster large =
                        KubernetesCluster.start(OperatorUnderTest.image(), Path.of("target/image/bench-large"))) {
            UnrelatedNodes nodes = UnrelatedNodes.create(large.client(), large.etcd(), pods / 15);
            UnrelatedPods unrelated = new UnrelatedPods(large.client(), large.etcd(), nodes.withWorkers());
            unrelated.growTo(pods / 10);
            int podBytes = unrelated.bytes();
            Start few = startAndEnd(large, unrelated, nodes);
            unrelated.growTo(pods);
            Start many = startAndEnd(large, unrelated, nodes);
            unrelated.add(KubernetesCluster.NAMESPACE, pods / 6);
            try (OperatorRun inEmpty = empty.operator().start()) {
                Start alone = started(empty, inEmpty, empty.listedBytes(), 0, UnrelatedNodes.WORKERS);
                long listed = large.listedBytes();
                try (OperatorRun inLarge = large.operator().start()) {
                    Start most = startedAmidChanges(large, inLarge, listed, unrelated, nodes);
                    List<Round> measured = rounds(empty, large, unrelated, nodes);
                    inLarge.requireLive();
                    Setup setup = new Setup(
                            large.operator().description(),
                            large.api().description(),
                            podBytes,
                            nodes.bytes(),
                            Duration.between(begin, Instant.now()));
                    return new ScaleFindings(
                            setup, alone, few, many, most, measured, inLarge.peakResident(), inLarge.anonymous());
                }
            }
        }
    }

    private Start startAndEnd(KubernetesCluster cluster, UnrelatedPods unrelated, UnrelatedNodes nodes)
            throws Exception {
        log(unrelated.count() + " pods are there");
        long listed = cluster.listedBytes();
        try (OperatorRun run = cluster.operator().start()) {
            Start start = startedAmidChanges(cluster, run, listed, unrelated, nodes);
            run.end();
            return start;
        }
    }

    private Start startedAmidChanges(
            KubernetesCluster cluster, OperatorRun run, long listed, UnrelatedPods unrelated, UnrelatedNodes nodes)
            throws Exception {
        try (UnrelatedChanges changes = changes(unrelated, nodes)) {
            Start start = started(cluster, run, listed, unrelated.count(), nodes.withWorkers());
            log(changes.pods() + " pods were changed meanwhile");
            return start;
        }
    }

    /**
     * Measures the start of the operator.
     *
     * @param listed the bytes that the API server had sent for lists before the operator's process began
     */
    private Start started(KubernetesCluster cluster, OperatorRun run, long listed, int unrelated, int nodes)
            throws Exception {
        double ready = run.awaitReady(START_TIMEOUT).toNanos() / 1e9;
        double load = Machine.load();
        cluster.maintenances().on("fresh", "nobody-0");
        cluster.maintenances().awaitStalled("fresh", Reason.PodNotFound);
        double answered = Duration.between(run.begun(), Instant.now()).toNanos() / 1e9;
        cluster.maintenances().delete("fresh");
        cluster.maintenances().awaitGone("fresh");
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        run.requireLive();
        Start start = new Start(
                unrelated,
                nodes,
                ready,
                answered,
                Usage.of(run.pid()).cpuSeconds(),
                cluster.listedBytes() - listed,
                Heap.live(run),
                run.peakResident(),
                load);
        log(start);
        return start;
    }

    /**
     * Times a maintenance without and with unrelated pods in each round. An extra first round is discarded, because the
     * JVMs still load their classes in it.
     */
    private List<Round> rounds(
            KubernetesCluster empty, KubernetesCluster large, UnrelatedPods unrelated, UnrelatedNodes nodes)
            throws Exception {
        List<Round> all = new ArrayList<>();
        for (int i = 0; i <= rounds; i++) {
            Maintenance alone = empty.maintain();
            long began = System.nanoTime();
            try (UnrelatedChanges changes = changes(unrelated, nodes)) {
                Maintenance withUnrelated = large.maintain();
                all.add(new Round(
                        alone, withUnrelated, changes.pods() * 1e9 / (System.nanoTime() - began), Machine.load()));
            }
            log(all.get(i));
        }
        return all.subList(1, all.size());
    }

    private UnrelatedChanges changes(UnrelatedPods unrelated, UnrelatedNodes nodes) {
        return new UnrelatedChanges(unrelated, unrelated.count() > pods ? pods : 0, nodes);
    }

    private void log(Object what) {
        System.out.println(Duration.between(begin, Instant.now()).toSeconds() + " s: " + what);
    }
}
