package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.operator.WorkerFindings.Run;
import dev.redismaintenance.tools.bench.operator.WorkerMaintenance.Cost;
import dev.redismaintenance.tools.image.OperatorRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Measures the maintenance of a worker with a small cluster, with a large one, and with many clusters. */
final class WorkerBench {
    static final int SERVERS = 120;
    static final int PODS = 10;
    static final int CLUSTERS = 20;
    /** The bound is far above the expected times, so that a slow maintenance is still measured. */
    private static final Duration BOUND = Duration.ofMinutes(15);

    private final WorkerLayout large;
    private final WorkerLayout many;
    private final MemoryLimit limit = MemoryLimit.ofChart();
    private final Instant begin = Instant.now();

    /**
     * Prepares the benchmark.
     *
     * @param pods the number of pods that the large cluster has on the maintained worker
     */
    WorkerBench(int servers, int pods, int clusters) {
        this.large = new WorkerLayout(1, servers, pods);
        this.many = new WorkerLayout(clusters, WorkerLayout.SMALL.servers(), 1);
    }

    WorkerFindings run() throws IOException, InterruptedException {
        return new WorkerFindings(measure(WorkerLayout.SMALL), measure(large), measure(many), limit, elapsed());
    }

    private Run measure(WorkerLayout layout) throws IOException, InterruptedException {
        try (WorkerMaintenance maintenance =
                new WorkerMaintenance(layout, OperatorUnderTest.image(), Path.of("target/image/bench-worker"))) {
            log(layout, "formed");
            Optional<Path> parent = MemoryCgroup.parent();
            Run run = parent.isPresent()
                    ? measureInCgroup(maintenance, parent.get())
                    : measure(maintenance, Optional.empty());
            log(layout, WorkerPage.row(run).strip());
            return run;
        }
    }

    private Run measureInCgroup(WorkerMaintenance maintenance, Path parent) throws IOException, InterruptedException {
        try (MemoryCgroup cgroup = MemoryCgroup.create(parent)) {
            return measure(maintenance, Optional.of(cgroup));
        }
    }

    private Run measure(WorkerMaintenance maintenance, Optional<MemoryCgroup> cgroup)
            throws IOException, InterruptedException {
        try (OperatorRun process = maintenance.operator().start()) {
            if (cgroup.isPresent()) {
                cgroup.get().confine(process.pid(), limit);
            }
            Cost cost = maintenance.inAndBack(process, BOUND);
            OptionalLong charged =
                    cgroup.isPresent() ? OptionalLong.of(cgroup.get().peak()) : OptionalLong.empty();
            return new Run(
                    cost,
                    process.peakResident(),
                    charged,
                    Machine.load(),
                    maintenance.operator().description(),
                    maintenance.apiDescription());
        }
    }

    private Duration elapsed() {
        return Duration.between(begin, Instant.now());
    }

    private void log(WorkerLayout layout, String what) {
        System.out.println(elapsed().toSeconds() + " s: " + layout.description() + ": " + what);
    }
}
