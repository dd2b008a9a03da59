package dev.redismaintenance.tools.e2e;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A running test program from {@code hack/clients}, which sends traffic through one Redis client library. */
record ClientProgram(String library, boolean recommended, String key, Path log, Process process) {
    static final List<String> WORKLOADS = List.of("write", "script", "message");

    /** @param line the name of the library and its command, separated by tabs */
    static ClientProgram start(String line, boolean recommended, String key, Map<String, String> settings, Path log)
            throws IOException {
        List<String> words = List.of(line.split("\t"));
        ProcessBuilder builder = new ProcessBuilder(words.subList(1, words.size()))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().putAll(settings);
        // Each program has its own Lua script, so that no program loads a script that another program needs.
        builder.environment()
                .putAll(Map.of(
                        "KEY",
                        key,
                        "RECOMMENDED",
                        String.valueOf(recommended),
                        "SCRIPT",
                        "return redis.call('llen', KEYS[1]) -- " + key));
        return new ClientProgram(words.get(0), recommended, key, log, builder.start());
    }

    List<String> lines() {
        try {
            return Files.readAllLines(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns what the program has not yet done successfully, or empty if all its workloads run. */
    Optional<String> missing() {
        String text = String.join("\n", lines());
        return WORKLOADS.stream()
                .filter(workload -> !text.contains(" " + workload + " ok "))
                .findFirst()
                .map(workload -> library + " has no success of " + workload + ", see " + log);
    }
}
