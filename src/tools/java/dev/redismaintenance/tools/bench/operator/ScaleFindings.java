package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.operator.KubernetesCluster.Maintenance;
import java.time.Duration;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Holds the measurements with unrelated pods, and the limits that the measurements must meet.
 *
 * @param few a start of the operator with a tenth of the unrelated pods
 * @param many a start with all unrelated pods of other namespaces
 * @param most a start with the pods of {@code many}, and with more pods in the servers' namespace
 * @param peakResident the peak resident memory in MiB of the process of {@code most}, after its maintenances
 * @param anonymous the memory in MiB that is not backed by files, of the same process at the end
 */
record ScaleFindings(
        Setup setup,
        Start alone,
        Start few,
        Start many,
        Start most,
        List<Round> rounds,
        long peakResident,
        long anonymous) {
    /** Kubernetes supports no more pods in one cluster. */
    static final int LARGEST = 150_000;

    private static final double READY_SECONDS = 90;
    private static final double RATIO = 1.5;

    record Setup(String operator, String api, int podBytes, int nodeBytes, Duration took) {}

    /**
     * The measurements of one start of the operator.
     *
     * @param ready seconds until the readiness probe passes
     * @param answered seconds until a new NodeMaintenance has its status
     * @param cpu seconds of processor time until the heap is measured
     * @param heap MiB that survive a full collection
     */
    record Start(
            int pods,
            int nodes,
            double ready,
            double answered,
            double cpu,
            long listedBytes,
            double heap,
            long peakResident,
            double load) {}

    /**
     * One maintenance without unrelated pods ({@code alone}), and one with them ({@code beside}).
     *
     * @param changes the changes of unrelated pods per second during {@code beside}
     */
    record Round(Maintenance alone, Maintenance beside, double changes, double load) {}

    List<Start> starts() {
        return List.of(alone, few, many, most);
    }

    double median(ToDoubleFunction<Round> what) {
        double[] sorted = rounds.stream().mapToDouble(what).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    double ratio() {
        return median(round -> round.beside().seconds())
                / median(round -> round.alone().seconds());
    }

    /**
     * Returns the MiB of operator heap that each additional unrelated pod costs. A negative result can only be noise,
     * so 0 is returned for it.
     */
    double heapPerPod() {
        return Math.max(0, (many.heap() - few.heap()) / (many.pods() - few.pods()));
    }

    double heapAt(int pods) {
        return many.heap() + heapPerPod() * (pods - many.pods());
    }

    double readyAt(int pods) {
        return many.ready()
                + Math.max(0, many.ready() - few.ready()) / (many.pods() - few.pods()) * (pods - many.pods());
    }

    List<Bar> bars(MemoryLimit limit) {
        long peak =
                Stream.of(many.peakResident(), peakResident).max(Long::compare).orElseThrow();
        return List.of(
                bar("ready beside " + many.pods() + " pods, s", many.ready(), READY_SECONDS),
                bar("a maintenance beside " + most.pods() + " pods, times as long as alone", ratio(), RATIO),
                limit.bar("beside these pods", OptionalDouble.of((double) peak)));
    }

    private static Bar bar(String what, double measured, double most) {
        return new Bar("operator", what, OptionalDouble.of(measured), most, false);
    }
}
