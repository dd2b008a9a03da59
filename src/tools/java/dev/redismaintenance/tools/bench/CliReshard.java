package dev.redismaintenance.tools.bench;

import dev.redismaintenance.server.atomic.JobSize;
import dev.redismaintenance.tools.bench.Stage.Seat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The servers' own command line tool, {@code --cluster reshard}. It has one target for each call and refuses a cluster with open
 * slots, so its two calls come one after the other.
 */
record CliReshard(String name, List<String> options, int slotsPerCall) implements Contender {
    private static final long BOUND_SECONDS = 300;
    private static final List<String> ATOMIC = List.of("--cluster-use-atomic-slot-migration");

    static CliReshard pipelined() {
        return new CliReshard(Ratio.PIPELINED, List.of("--cluster-pipeline", "1000"), Stage.ALL_OF_X.count());
    }

    static CliReshard atomic() {
        return new CliReshard(Ratio.ATOMIC, ATOMIC, Stage.ALL_OF_X.count());
    }

    /** Each call moves as many keys as a job of the operator. The keys are spread evenly over the slots. */
    static CliReshard atomicInSmallJobs(long keys) {
        return new CliReshard(Ratio.SMALL_JOBS, ATOMIC, (int) Math.max(1, Stage.ALL_OF_X.count() * JobSize.KEYS / keys));
    }

    @Override
    public Duration out(Stage stage) throws Exception {
        reshard(stage, stage.x(), stage.a(), Stage.TO_A.count());
        reshard(stage, stage.x(), stage.b(), Stage.TO_B.count());
        return Duration.ZERO;
    }

    @Override
    public Duration back(Stage stage) throws Exception {
        reshard(stage, stage.a(), stage.x(), Stage.TO_A.count());
        reshard(stage, stage.b(), stage.x(), Stage.TO_B.count());
        return Duration.ZERO;
    }

    private void reshard(Stage stage, Seat from, Seat to, int slots) throws IOException, InterruptedException {
        for (int left = slots; left > 0; left -= slotsPerCall) {
            call(stage, from, to, Math.min(left, slotsPerCall));
        }
    }

    private void call(Stage stage, Seat from, Seat to, int slots) throws IOException, InterruptedException {
        Path log = Files.createTempFile("redis-maintenance-reshard-", ".log");
        List<String> command = new ArrayList<>(List.of(stage.tool().toString(), "--cluster", "reshard", stage.x().endpoint().toString(),
                "--cluster-from", from.id().value(), "--cluster-to", to.id().value(), "--cluster-slots", String.valueOf(slots), "--cluster-yes"));
        command.addAll(options);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            if (!process.waitFor(BOUND_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                List<String> lines = Files.readAllLines(log);
                List<String> last = lines.subList(Math.max(0, lines.size() - 5), lines.size());
                throw new IOException(String.join(" ", command) + " failed: " + String.join("\n", last));
            }
        } finally {
            process.destroyForcibly();
            Files.deleteIfExists(log);
        }
    }
}
