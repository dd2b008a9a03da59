package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.ground.OwnNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Runs the failure matrix for {@code make failure-matrix}. Each cell of the matrix is a test case that causes one
 * failure at one moment of a maintenance.
 *
 * <p>{@code CELLS} is a regular expression that chooses lines of {@link Cells}, and {@code AT_ONCE} is the number of
 * cells that run at a time. A run of all cells writes the page with the results. With {@code UPDATE_PAGE=true}, a run
 * of some cells rewrites only their rows of that page.
 */
public final class FailureMatrix {
    static final String OWN_NETWORK = "matrix.own-network";
    private static final String DEFAULT_AT_ONCE = "4";

    private FailureMatrix() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Pattern chosen = Pattern.compile(setting("CELLS").orElse(""));
        List<Cell> cells = Cells.ALL.stream()
                .filter(cell -> chosen.matcher(cell.toString()).find())
                .toList();
        if (cells.isEmpty()) {
            System.err.println("No cell matches CELLS=" + chosen + ". A cell reads like this: " + Cells.ALL.get(0));
            System.exit(2);
        }
        boolean needsNetwork = cells.stream().anyMatch(cell -> cell.failure().needsOwnNetwork());
        // The threads of closed clients would keep the process alive.
        System.exit(needsNetwork && !Boolean.getBoolean(OWN_NETWORK) ? runInOwnNetwork() : run(cells));
    }

    private static Optional<String> setting(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isBlank());
    }

    private static int runInOwnNetwork() throws IOException, InterruptedException {
        List<String> lacking = new ArrayList<>(OwnNetwork.lacking());
        if (!OwnNetwork.onPath("iptables")) {
            lacking.add("iptables");
        }
        if (!lacking.isEmpty()) {
            System.err.println("Cells that cut a server off need a network of their own, and this is missing: "
                    + lacking + ". CELLS='^(?!.*(cut-off|replicas-behind))' runs the others.");
            return 2;
        }
        List<String> command = new ArrayList<>(OwnNetwork.COMMAND);
        command.addAll(List.of("sh", "-c", "ip link set lo up && iptables -S >/dev/null && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g", "-D" + OWN_NETWORK + "=true"));
        command.add("-Djava.util.logging.manager=org.jboss.logmanager.LogManager");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FailureMatrix.class.getName()));
        Process process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        return process.waitFor();
    }

    private static int run(List<Cell> cells) throws IOException {
        int atOnce = Integer.parseInt(setting("AT_ONCE").orElse(DEFAULT_AT_ONCE));
        Instant began = Instant.now();
        ExecutorService threads = Executors.newFixedThreadPool(atOnce);
        try (Harness harness = new Harness()) {
            System.out.println(cells.size() + " cells, with logs in " + harness.logs());
            List<CompletableFuture<Optional<Comparison>>> running = cells.stream()
                    .map(cell -> CompletableFuture.supplyAsync(() -> run(harness, cell), threads))
                    .toList();
            List<Comparison> results =
                    running.stream().flatMap(cell -> cell.join().stream()).toList();
            boolean update = setting("UPDATE_PAGE").filter("true"::equals).isPresent();
            if (results.size() == Cells.ALL.size() || (update && results.size() == cells.size())) {
                String run = MatrixPage.describe(harness.controlRuns(), atOnce, Duration.between(began, Instant.now()));
                String page = Files.readString(MatrixPage.FILE);
                Files.writeString(
                        MatrixPage.FILE,
                        MatrixPage.with(page, results, setting("CELLS").orElse(""), run));
            }
            long passed = results.stream().filter(Comparison::passes).count();
            System.out.println(passed + " of " + cells.size() + " cells pass, and " + (cells.size() - results.size())
                    + " did not run.");
            return passed == cells.size() ? 0 : 1;
        } finally {
            threads.shutdownNow();
        }
    }

    private static Optional<Comparison> run(Harness harness, Cell cell) {
        try {
            Comparison result = harness.run(cell);
            System.out.println((result.passes() ? "pass  " : "FAIL  ") + result);
            return Optional.of(result);
        } catch (RuntimeException | AssertionError e) {
            System.out.println("ERROR " + cell + ": " + e);
            e.printStackTrace();
            return Optional.empty();
        }
    }
}
