package dev.redismaintenance.operator.rladmin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the plugin with a given kubectl and environment. */
final class Rladmin {
    private static final Path PROGRAM = Path.of("k8s/rladmin/kubectl-rladmin").toAbsolutePath();
    private final Path kubectl;
    private final Map<String, String> environment;

    /** @param out the standard output */
    record Result(int status, String out, String err) {
        List<String> lines() {
            return out.lines().toList();
        }

        String lastLine() {
            return lines().isEmpty() ? "" : lines().get(lines().size() - 1);
        }
    }

    /** A command that is still running. */
    record Running(Process process, Path out, Path err) {
        /**
         * Sends SIGTERM, because a shell between the test and the plugin may have disabled SIGINT. The plugin handles
         * SIGTERM and Ctrl-C in the same way.
         */
        void interrupt() {
            process.destroy();
        }

        Result end() throws IOException, InterruptedException {
            if (!process.waitFor(5, TimeUnit.MINUTES)) {
                process.destroyForcibly();
                throw new IllegalStateException("it does not end: " + Files.readString(out) + Files.readString(err));
            }
            Result result = new Result(process.exitValue(), Files.readString(out), Files.readString(err));
            Files.delete(out);
            Files.delete(err);
            return result;
        }
    }

    Rladmin(Path kubectl, Map<String, String> environment) {
        this.kubectl = kubectl;
        this.environment = environment;
    }

    Result run(String... arguments) throws IOException, InterruptedException {
        return start(arguments).end();
    }

    Running start(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", PROGRAM.toString()));
        command.addAll(List.of(arguments));
        return launch(command);
    }

    /** Runs a line of a script that calls the plugin {@code rladmin}. */
    Result shell(String line) throws IOException, InterruptedException {
        return launch(List.of("bash", "-c", "rladmin() { bash '" + PROGRAM + "' \"$@\"; }; " + line))
                .end();
    }

    private Running launch(List<String> command) throws IOException {
        Path out = Files.createTempFile("rladmin-", ".out");
        Path err = Files.createTempFile("rladmin-", ".err");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
        builder.environment().put("PATH", kubectl.getParent() + ":" + System.getenv("PATH"));
        builder.environment().putAll(environment);
        return new Running(builder.start(), out, err);
    }
}
