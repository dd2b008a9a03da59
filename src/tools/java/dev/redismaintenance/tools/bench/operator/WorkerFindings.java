package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.operator.WorkerMaintenance.Cost;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;

/** The measurements of {@link WorkerBench}, and the limits that they must meet. */
record WorkerFindings(Run small, Run large, Run many, MemoryLimit limit, Duration took) {
    /**
     * The maintenance of a pod in a large cluster may need at most this many times the API requests of a pod in a small
     * cluster.
     */
    static final double REQUESTS_RATIO = 1.5;

    /**
     * The measurements of one run.
     *
     * @param peakResident the operator's peak resident memory in MiB
     * @param peakCharged the peak memory of the operator's cgroup in MiB; empty if no cgroup enforced the limit
     */
    record Run(Cost cost, long peakResident, OptionalLong peakCharged, double load, String operator, String api) {}

    List<Run> runs() {
        return List.of(small, large, many);
    }

    double requestsRatio() {
        return large.cost().requestsPerPod() / small.cost().requestsPerPod();
    }

    long peakResident() {
        return runs().stream().mapToLong(Run::peakResident).max().orElseThrow();
    }

    List<Bar> bars() {
        String requests =
                "requests per maintained pod with " + large.cost().layout().servers() + " servers, times those with "
                        + small.cost().layout().servers();
        return List.of(
                new Bar("operator", requests, OptionalDouble.of(requestsRatio()), REQUESTS_RATIO, false),
                limit.bar("in the maintenance of a worker", OptionalDouble.of((double) peakResident())));
    }
}
