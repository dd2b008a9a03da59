package dev.redismaintenance.operator.scenario.matrix;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.tier.Core;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Runs a few of the test cases ("cells") that cause a failure during a maintenance. They run in parallel, because they
 * mostly wait. {@link FailureMatrix} runs all cells.
 */
class FailureMatrixIT {
    /**
     * The test cases, chosen to be fast: in each of them a replica takes over, so the test never has to wait for a
     * failover that does not come.
     */
    static final List<Cell> CELLS = Stream.of(
                    "handover      replica source     frozen         running none 1 3 valkey:9.1 1",
                    "ready         replica target     back-empty     stopped none 1 3 redis:7.0  1",
                    "atomic-valkey slots   target     back-with-data stopped aof  1 3 valkey:9.1 1",
                    "return        spare   other-copy back-empty     running none 1 3 valkey:9.1 1")
            .map(Cell::parse)
            .toList();

    @Core
    @TestFactory
    List<DynamicTest> a_failure_during_a_maintenance_costs_no_more_than_without_one() {
        CELLS.forEach(cell -> Servers.installed(cell.setup().image()));
        try (Harness harness = new Harness()) {
            List<CompletableFuture<Comparison>> runs = CELLS.stream()
                    .map(cell ->
                            CompletableFuture.supplyAsync(() -> harness.run(cell), task -> new Thread(task).start()))
                    .toList();
            // Errors are ignored here, because each dynamic test below reports the error of its own cell.
            runs.forEach(run -> run.handle((result, error) -> result).join());
            return CELLS.stream()
                    .map(cell -> dynamicTest(cell.toString(), () -> {
                        Comparison result = runs.get(CELLS.indexOf(cell)).join();
                        assertTrue(result.passes(), result + "; logs are in " + harness.logs());
                    }))
                    .toList();
        }
    }
}
