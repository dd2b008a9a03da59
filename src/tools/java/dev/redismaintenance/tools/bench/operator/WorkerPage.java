package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.bench.operator.WorkerFindings.Run;
import dev.redismaintenance.tools.bench.operator.WorkerMaintenance.Cost;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the section of {@code docs/benchmarks/operator.md} on the maintenance of a worker with many pods. */
final class WorkerPage {
    private static final String METHOD = """

            - Date: %s; commit: %s
            - Command: `BENCH_PARTS=worker BENCH_SERVERS=%d BENCH_WORKER_PODS=%d BENCH_CLUSTERS=%d make bench-operator`; took %d s
            - Measured: %s
            - Machine: %s; %s

            A `NodeMaintenance` names one of %d workers. Half of its pods are primaries, and each belongs to another shard. The servers
            (%s) share one namespace, hold no data, and have a node timeout of %d s. Each row is the first maintenance of a new
            operator process. The run fails if the worker still has a primary at `Ready=True`, or if roles or slots differ afterwards.

            """;
    private static final String RESULTS = """
            *In* lasts from creating the resource to `Ready=True`, and *back* from deleting it until it is gone. Nothing is drained in
            between. *Requests* are all of the operator's in the API server's audit log. *Connections* are those that the servers
            accepted, without those of readiness probes, replicas and the benchmark.

            | servers | pods on the worker | in, s | back, s | requests | per pod | connections | peak resident, MiB | load |
            |---|---|---|---|---|---|---|---|---|
            %s
            With %d servers, a pod needs %.2f times the requests that it needs with %d. `BENCH_CHECK=true` fails above %.1f.

            %s

            | requests | %s |
            |---|---|---|---|
            %s""";
    private static final String ENFORCED = """
            A cgroup enforces the chart's memory limit of %d MiB. It was charged at most %d MiB, which leaves out files that the
            kernel had already cached.""";
    private static final String NOT_ENFORCED = """
            Java is told the chart's memory limit of %d MiB. No cgroup enforced it, which takes root and cgroup v1.""";

    private WorkerPage() {}

    /** Returns the one-line summary for the top of {@code docs/benchmarks/operator.md}. */
    static String result(WorkerFindings f) {
        Cost large = f.large().cost();
        Cost many = f.many().cost();
        return Text.of(
                "With %d pods of a cluster of %d servers, it is ready after %.1f s and back after %.1f s. With one pod each of"
                        + " %d clusters, that takes %.1f s and %.1f s. Resident memory peaks at %d MiB.",
                large.layout().pods(),
                large.layout().servers(),
                large.secondsIn(),
                large.secondsBack(),
                many.layout().clusters(),
                many.secondsIn(),
                many.secondsBack(),
                f.peakResident());
    }

    static String text(WorkerFindings f) {
        WorkerLayout large = f.large().cost().layout();
        return Text.of(
                        METHOD,
                        LocalDate.now(ZoneOffset.UTC),
                        Machine.commit(),
                        large.servers(),
                        large.pods(),
                        f.many().cost().layout().clusters(),
                        f.took().toSeconds(),
                        f.large().operator(),
                        Machine.description(),
                        f.large().api(),
                        WorkerLayout.WORKERS,
                        Population.IMAGE,
                        WorkerServers.NODE_TIMEOUT_SECONDS)
                + Text.of(
                        RESULTS,
                        f.runs().stream().map(WorkerPage::row).collect(Collectors.joining()),
                        large.servers(),
                        f.requestsRatio(),
                        f.small().cost().layout().servers(),
                        WorkerFindings.REQUESTS_RATIO,
                        limit(f),
                        f.runs().stream()
                                .map(run -> run.cost().layout().description())
                                .collect(Collectors.joining(" | ")),
                        requests(f));
    }

    static String row(Run run) {
        Cost cost = run.cost();
        return Text.of(
                "| %s | %d | %.1f | %.1f | %,d | %.0f | %,d | %d | %.1f |\n",
                cost.layout().description(),
                cost.layout().maintainedPods(),
                cost.secondsIn(),
                cost.secondsBack(),
                cost.requests().all().size(),
                cost.requestsPerPod(),
                cost.connections(),
                run.peakResident(),
                run.load());
    }

    private static String limit(WorkerFindings f) {
        return f.runs().stream()
                .flatMap(run -> run.peakCharged().stream().boxed())
                .max(Long::compare)
                .map(charged -> Text.of(ENFORCED, f.limit().mebibytes(), charged))
                .orElseGet(() -> Text.of(NOT_ENFORCED, f.limit().mebibytes()));
    }

    private static String requests(WorkerFindings f) {
        List<Map<String, Long>> counts =
                f.runs().stream().map(run -> run.cost().requests().counted()).toList();
        return counts.stream()
                .flatMap(count -> count.keySet().stream())
                .distinct()
                .sorted()
                .map(kind -> counts.stream()
                        .map(count -> Text.of("%,d", count.getOrDefault(kind, 0L)))
                        .collect(Collectors.joining(" | ", "| " + kind + " | ", " |\n")))
                .collect(Collectors.joining());
    }
}
