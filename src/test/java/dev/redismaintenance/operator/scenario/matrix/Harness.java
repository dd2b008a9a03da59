package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.support.Ground;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs cells with their controls. Any number of threads may use it at a time. */
final class Harness implements AutoCloseable {
    private final Ground ground = new Ground(Trial.MACHINES);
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

    /** Returns the directory that has the servers' logs and a timeline for each cell and control. */
    Path logs() {
        return logs;
    }

    int controlRuns() {
        return controlRuns.get();
    }

    Comparison run(Cell cell) {
        String name = cell.toString().replaceAll("[ :]", "_");
        CellRun.Result result;
        try (Trial trial = new Trial(ground, cell.setup(), cell.failure(), logs.resolve(name));
                CellRun maintained = new CellRun(ground, cell, trial)) {
            result = maintained.run();
        }
        return new Comparison(cell, result, control(result.control(), logs.resolve(name + "_control")));
    }

    private Control.Result control(Control control, Path directory) {
        CompletableFuture<Control.Result> own = new CompletableFuture<>();
        CompletableFuture<Control.Result> shared = controls.computeIfAbsent(control, c -> own);
        if (shared == own) {
            controlRuns.incrementAndGet();
            own.completeAsync(
                    () -> {
                        try (Trial trial = new Trial(ground, control.setup(), control.failure(), directory)) {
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
