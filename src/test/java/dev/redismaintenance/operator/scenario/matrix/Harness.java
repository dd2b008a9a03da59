package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.support.Ground;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs each failure test ({@link Cell}) twice: during a maintenance, and without the operator as a baseline. This class
 * is thread-safe.
 */
final class Harness implements AutoCloseable {
    private final Ground ground = new Ground(ClusterUnderTraffic.MACHINES + 2 * Cells.OF_WORKERS.size());
    private final Map<Control, CompletableFuture<Control.Result>> controls = new ConcurrentHashMap<>();
    private final AtomicInteger controlRuns = new AtomicInteger();
    private final Path logs;

    Harness() {
        try {
            logs = Files.createTempDirectory(Files.createDirectories(Path.of("target", "failure-matrix")), "run-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the directory that has the servers' logs and a timeline of each test run. */
    Path logs() {
        return logs;
    }

    int controlRuns() {
        return controlRuns.get();
    }

    Comparison run(Cell cell) {
        String name = cell.toString().replaceAll("[ :]", "_");
        CellRun.Result result = cell.moment().maintainsWorkers()
                ? maintainWorkers(cell, logs.resolve(name))
                : maintainPod(cell, logs.resolve(name));
        return new Comparison(cell, result, control(result.control(), logs.resolve(name + "_control")));
    }

    private CellRun.Result maintainPod(Cell cell, Path directory) {
        try (ClusterUnderTraffic trial = new ClusterUnderTraffic(ground, cell.setup(), cell.failure(), directory);
                CellRun maintained = new CellRun(ground, cell, trial)) {
            return maintained.run();
        }
    }

    /**
     * Runs a test case that puts whole workers into maintenance. Each such case has its own workers, because their
     * cordon would affect the pods of cases that run in parallel.
     */
    private CellRun.Result maintainWorkers(Cell cell, Path directory) {
        List<String> layout = new ArrayList<>(ground.kubelet.nodes());
        int own = ClusterUnderTraffic.MACHINES + 2 * Cells.OF_WORKERS.indexOf(cell);
        List<String> workers =
                List.copyOf(layout.subList(own, own + (cell.moment() == Cell.Moment.BETWEEN_FAILOVERS ? 1 : 2)));
        // Put the primaries cache-1 and cache-2 (WorkerCellRun.SOURCES) on the workers that go into maintenance.
        layout.set(1, workers.get(0));
        layout.set(2, workers.get(workers.size() - 1));
        try (ClusterUnderTraffic trial =
                        new ClusterUnderTraffic(ground, cell.setup(), cell.failure(), directory, layout);
                WorkerCellRun maintained = new WorkerCellRun(ground, cell, trial, workers)) {
            return maintained.run();
        }
    }

    @SuppressWarnings("ReferenceEquality") // The identity tells whether this call has to run the control.
    private Control.Result control(Control control, Path directory) {
        CompletableFuture<Control.Result> own = new CompletableFuture<>();
        CompletableFuture<Control.Result> shared = controls.computeIfAbsent(control, c -> own);
        if (shared == own) {
            controlRuns.incrementAndGet();
            own.completeAsync(
                    () -> {
                        try (ClusterUnderTraffic trial =
                                new ClusterUnderTraffic(ground, control.setup(), control.failure(), directory)) {
                            return control.run(trial);
                        }
                    },
                    Runnable::run);
        }
        return shared.join();
    }

    @Override
    public void close() {
        ground.close();
    }
}
