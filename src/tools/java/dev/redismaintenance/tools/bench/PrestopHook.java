package dev.redismaintenance.tools.bench;

import dev.redismaintenance.tools.bench.Stage.Seat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs the project's {@code preStop} hook with its default times, as a kubelet does before it sends SIGTERM. */
final class PrestopHook {
    private static final String SCRIPT = "k8s/prestop/prestop.sh";
    private static final int GRACE_SECONDS = 30;

    private PrestopHook() {}

    static void run(Path cli, Seat server) throws IOException, InterruptedException {
        Path log = Files.createTempFile("redis-maintenance-prestop-", ".log");
        ProcessBuilder builder =
                new ProcessBuilder("sh", SCRIPT).redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment()
                .putAll(Map.of(
                        "PRESTOP_CLI", cli.toString(),
                        "PRESTOP_HOST", server.endpoint().host(),
                        "PRESTOP_PORT", String.valueOf(server.endpoint().port()),
                        "PRESTOP_LOG", "/dev/null"));
        Process process = builder.start();
        try {
            if (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0) {
                throw new IllegalStateException("the hook has not handed over: " + Files.readString(log));
            }
        } finally {
            process.destroyForcibly();
            Files.deleteIfExists(log);
        }
    }
}
