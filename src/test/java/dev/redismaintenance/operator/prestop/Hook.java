package dev.redismaintenance.operator.prestop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.ground.ToolCache;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Runs the preStop hook as a kubelet would. The hook gets only the programs that its documentation lists as required.
 */
final class Hook {
    static final Path SCRIPT = Path.of("k8s/prestop/prestop.sh");
    private static final int GRACE_SECONDS = 30;

    private final Path directory;
    private final Path bin;
    private final Map<String, String> variables = new HashMap<>();

    /** @param log what {@code kubectl logs} would show */
    record Result(int status, String log) {
        void assertIs(int expectedStatus, String text) {
            assertEquals(expectedStatus, status, log);
            assertTrue(log.contains(text), log);
        }

        void assertHandedOver() {
            assertIs(0, "has handed over its slots");
        }
    }

    private Hook(Path parent, String image, Map<String, Path> programs) throws IOException {
        directory = Files.createTempDirectory(parent, "hook");
        bin = Files.createDirectory(directory.resolve("bin"));
        for (Map.Entry<String, Path> program : programs.entrySet()) {
            Files.createSymbolicLink(bin.resolve(program.getKey()), program.getValue());
        }
        // A symbolic link would not work, because the installed client finds its libraries relative to its own path.
        Path cli = bin.resolve(image.substring(0, image.indexOf(':')) + "-cli");
        Files.writeString(
                cli, "#!/bin/sh\necho \"$*\" >>'%s'\nexec '%s' \"$@\"\n".formatted(calls(), Servers.tool(image)));
        assertTrue(cli.toFile().setExecutable(true));
        Files.createFile(calls());
    }

    /** Returns a hook that uses the shell and the utilities of this machine. */
    static Hook in(Path parent, String image) throws IOException {
        return new Hook(
                parent,
                image,
                Map.of(
                        "sh",
                        ToolCache.installed("sh"),
                        "timeout",
                        ToolCache.installed("timeout"),
                        "sleep",
                        ToolCache.installed("sleep")));
    }

    /**
     * Returns a hook that uses busybox, as in an Alpine image. The test is skipped unless busybox is on the PATH, or
     * the end-to-end tests have downloaded busybox.
     */
    static Hook withBusybox(Path parent, String image) throws IOException {
        Path cached = ToolCache.directory().resolve("cluster/bin/busybox");
        Path busybox = Files.isExecutable(cached) ? cached : ToolCache.installed("busybox");
        return new Hook(parent, image, Map.of("sh", busybox, "timeout", busybox, "sleep", busybox));
    }

    Hook with(String variable, Object value) {
        variables.put(variable, value.toString());
        return this;
    }

    /** The arguments of each call of the client so far. */
    List<String> commandLines() throws IOException {
        return Files.readAllLines(calls());
    }

    Result run(RedisCluster cluster, String pod) {
        return start(cluster, pod).join();
    }

    /** Starts the hook for the pod. The result fails if the hook runs longer than the usual grace period. */
    CompletableFuture<Result> start(RedisCluster cluster, String pod) {
        try {
            Path log = Files.createTempFile(directory, pod, ".log");
            Path output = Files.createTempFile(directory, pod, ".out");
            ProcessBuilder builder = new ProcessBuilder(bin.resolve("sh").toString(), SCRIPT.toString());
            builder.environment().clear();
            builder.environment()
                    .putAll(Map.of(
                            "PATH", bin.toString(), "PRESTOP_HOST", cluster.ip(pod), "PRESTOP_LOG", log.toString()));
            builder.environment().putAll(variables);
            Process process = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            return process.onExit()
                    .orTimeout(GRACE_SECONDS, TimeUnit.SECONDS)
                    .whenComplete((ended, failure) -> process.destroyForcibly())
                    .thenApply(ended -> result(ended.exitValue(), log, output));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Result result(int status, Path log, Path output) {
        try {
            String printed = Files.readString(output);
            if (!variables.containsKey("PRESTOP_LOG")) {
                assertEquals(Files.readString(log), printed, "the hook prints only what it logs");
            }
            return new Result(status, printed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path calls() {
        return directory.resolve("calls");
    }
}
