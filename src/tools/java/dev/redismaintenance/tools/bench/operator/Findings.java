package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Bar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

/**
 * Everything that was measured, and the demands on it.
 *
 * @param before an earlier version, idle beside the same resources, where there is one to compare with
 */
record Findings(List<Load> loads, Optional<Load> before) {
    /** Of the CPU time that the earlier version needs. */
    private static final double CPU_SHARE = 0.2;
    static final int OF_THE_MEMORY_BAR = 100;
    private static final double START_SECONDS = 5;

    Findings(List<Load> loads) {
        this(loads, Optional.empty());
    }

    /** One way into maintenance and back: what it asked of the API server in its namespace. */
    record Way(String what, double inSeconds, Map<String, Long> in, double backSeconds, Map<String, Long> back) {
    }

    /**
     * One start, in seconds since the process was begun.
     *
     * @param ready       Kubernetes would call the pod ready
     * @param firstLook   the first reconciliation looks at the pods of a resource
     * @param firstAnswer the first status is written
     */
    record Start(double ready, double firstLook, double firstAnswer) {
    }

    /**
     * @param state    in which state they are
     * @param ways     maintenances beside them
     * @param resident MiB, each second of the window
     * @param peakResident MiB, since the start of the process
     * @param cpu      percent of one core
     * @param requests of the window
     * @param load     runnable processes of the whole machine in the last minute of it: far above its cores it was not alone, and times mean little
     */
    record Load(int resources, String state, List<Way> ways, List<Start> starts, List<Long> resident, long peakResident,
            double cpu, long threads, double windowSeconds, Requests requests, double load) {
        double median(ToDoubleFunction<Start> what) {
            double[] sorted = starts.stream().mapToDouble(what).sorted().toArray();
            return sorted[sorted.length / 2];
        }

        long medianResident() {
            return resident.stream().sorted().toList().get(resident.size() / 2);
        }

        long lists() {
            return requests.counted().entrySet().stream().filter(e -> e.getKey().startsWith("list ")).mapToLong(Map.Entry::getValue).sum();
        }

        double perMinute(long count) {
            return count * 60 / windowSeconds;
        }
    }

    List<Bar> bars(MemoryLimit limit) {
        List<Bar> bars = new ArrayList<>();
        OptionalDouble memory = loads.stream().filter(l -> l.resources() == OF_THE_MEMORY_BAR).mapToDouble(Load::peakResident).max();
        bars.add(limit.bar("with " + OF_THE_MEMORY_BAR + " resources", memory));
        for (Load load : loads) {
            bars.add(new Bar("operator", "start to first reconciliation with " + load.resources() + " resources, s, median", OptionalDouble.of(load.median(Start::firstLook)), START_SECONDS, false));
        }
        for (Load load : loads) {
            bars.add(new Bar("operator", "writes to the API server, idle with " + load.resources() + " resources", OptionalDouble.of(load.requests().writes().all().size()), 0, false));
        }
        for (Load load : loads) {
            bars.add(new Bar("operator", "lists asked of the API server, idle with " + load.resources() + " resources",
                    OptionalDouble.of(load.lists()), 0, false));
        }
        before.ifPresent(b -> loads.stream().filter(l -> l.resources() == b.resources()).forEach(l -> bars.add(new Bar("operator",
                "CPU time, idle with " + l.resources() + " resources, of what the earlier version needs",
                OptionalDouble.of(l.cpu() / b.cpu()), CPU_SHARE, false))));
        return bars;
    }
}
