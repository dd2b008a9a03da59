package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Round;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Setup;
import dev.redismaintenance.tools.bench.operator.ScaleFindings.Start;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Writes the section of {@code docs/benchmarks/operator.md} on what the pods of other applications cost the operator.
 */
final class ScalePage {
    private static final String METHOD = """

            - Date: %s; commit: %s
            - Command: `BENCH_PARTS=unrelated BENCH_PODS=%d BENCH_ROUNDS=%d make bench-operator`; took %d s
            - Measured: %s
            - Machine: %s; %s

            The operator watches all namespaces, with the chart's values `%s`.
            Its six servers (%s) have the readiness gate and the annotation for automatic maintenance.

            An unrelated pod has %.1f KB of JSON, with environment, annotations, status and managed fields; a worker has %.1f KB. The
            pods are spread over all workers, including those of the servers. Each of the other namespaces has %d of them. The first
            of each namespace is created through the API, and the others are copies of it in etcd. Each second, up to %d workers report
            their status, and up to %d pods get a new label or annotation, restart or are replaced.

            Java is told the chart's limit of %d MiB and sizes its heap by it. No cgroup enforces the limit here.
            The run fails if the process ends, runs out of heap, or fails its liveness
            probe after a start or after the maintenances.
            """;
    private static final String STARTS = """

            ### Start and heap

            Each row is one start. Times count from the start of the process; *first status* is that of a new `NodeMaintenance`. The other
            columns are read %d s later. *Heap* is what survives a full collection. *Load* is the machine's average over a minute.

            | unrelated pods | workers | ready, s | first status, s | CPU, s | listed, MB | heap, MiB | peak resident, MiB | load |
            |---|---|---|---|---|---|---|---|---|
            %s
            The last row has %,d of its pods in the servers' namespace.

            From %,d to %,d pods, the heap grows by %.0f bytes for each pod. Extrapolated, **%,d pods would need %.0f MiB of heap** and
            %.0f s to be ready on this machine.
            """;
    private static final String MAINTENANCES = """

            ### A maintenance of a worker

            A `NodeMaintenance` names a worker with one primary and one replica. The time runs from its creation to `Ready=True`, and from
            its deletion until it is gone. Nothing is drained in between. Two Kubernetes clusters, each with its own operator, take turns
            for %d rounds after one to warm up. Nothing changes during the turn of the empty one. In the other, half of the changed pods
            are in the servers' namespace, and the median rate was %.1f pods a second. The load was %.1f.

            | | alone | beside %,d pods, %,d of them in the servers' namespace |
            |---|---|---|
            | seconds, median | %.2f | %.2f |
            | seconds, each round | %s | %s |
            | requests to the API server, median | %.0f | %.0f |
            | listed, KB, median | %.0f | %.0f |

            The peak of resident memory after these rounds was %d MiB. That includes pages of files, which the kernel can drop;
            %d MiB were anonymous.
            """;

    private ScalePage() {}

    /** Returns the one-line summary for the top of {@code docs/benchmarks/operator.md}. */
    static String result(ScaleFindings f) {
        return Text.of(
                "With %,d pods on %,d workers, the operator is ready after %.0f s. With %,d pods, a maintenance takes %.1f times as long"
                        + " as without them, and resident memory peaks at %d MiB.",
                f.many().pods(), f.many().nodes(), f.many().ready(), f.most().pods(), f.ratio(), f.peakResident());
    }

    static String text(ScaleFindings findings) {
        return method(findings) + starts(findings) + maintenances(findings);
    }

    private static String method(ScaleFindings f) {
        Setup setup = f.setup();
        return Text.of(
                METHOD,
                LocalDate.now(ZoneOffset.UTC),
                Machine.commit(),
                f.many().pods(),
                f.rounds().size(),
                setup.took().toSeconds(),
                setup.operator(),
                Machine.description(),
                setup.api(),
                KubernetesCluster.VALUES,
                Population.IMAGE,
                setup.podBytes() / 1e3,
                setup.nodeBytes() / 1e3,
                UnrelatedPods.IN_A_NAMESPACE,
                UnrelatedChanges.NODES_A_SECOND,
                UnrelatedChanges.PODS_A_SECOND,
                MemoryLimit.ofChart().mebibytes());
    }

    private static String starts(ScaleFindings f) {
        return Text.of(
                STARTS,
                ScaleBench.SETTLE_SECONDS,
                f.starts().stream().map(ScalePage::row).collect(Collectors.joining()),
                f.most().pods() - f.many().pods(),
                f.few().pods(),
                f.many().pods(),
                f.heapPerPod() * 1048576,
                ScaleFindings.LARGEST,
                f.heapAt(ScaleFindings.LARGEST),
                f.readyAt(ScaleFindings.LARGEST));
    }

    private static String row(Start s) {
        return Text.of(
                "| %,d | %,d | %.1f | %.1f | %.1f | %.0f | %.1f | %d | %.1f |\n",
                s.pods(),
                s.nodes(),
                s.ready(),
                s.answered(),
                s.cpu(),
                s.listedBytes() / 1e6,
                s.heap(),
                s.peakResident(),
                s.load());
    }

    private static String maintenances(ScaleFindings f) {
        return Text.of(
                MAINTENANCES,
                f.rounds().size(),
                f.median(Round::changes),
                f.median(Round::load),
                f.most().pods(),
                f.most().pods() - f.many().pods(),
                f.median(r -> r.alone().seconds()),
                f.median(r -> r.beside().seconds()),
                each(f, r -> r.alone().seconds()),
                each(f, r -> r.beside().seconds()),
                f.median(r -> r.alone().requests()),
                f.median(r -> r.beside().requests()),
                f.median(r -> r.alone().bytes() / 1e3),
                f.median(r -> r.beside().bytes() / 1e3),
                f.peakResident(),
                f.anonymous());
    }

    private static String each(ScaleFindings f, ToDoubleFunction<Round> what) {
        return f.rounds().stream()
                .map(round -> Text.of("%.1f", what.applyAsDouble(round)))
                .collect(Collectors.joining(", "));
    }
}
