package dev.redismaintenance.tools.bench.operator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Provides the options of the measured JVM. The options are read from the files that users get, so the benchmark
 * follows every change of these files.
 */
final class JavaOptions {
    private static final Path DOCKERFILE = Path.of("src/main/docker/Dockerfile");
    private static final Pattern OPTIONS = Pattern.compile("(?m)^ENV JDK_JAVA_OPTIONS=\"([^\"]+)\"$");

    private JavaOptions() {}

    static String ofImage() {
        try {
            return OPTIONS.matcher(Files.readString(DOCKERFILE))
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException(DOCKERFILE + " does not set JDK_JAVA_OPTIONS"))
                    .group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the image's options with {@code -XX:MaxRAM}. The benchmark runs the JVM outside a container, so the JVM
     * needs that option to size its heap by the memory limit.
     */
    static String within(MemoryLimit limit) {
        return ofImage() + " -XX:MaxRAM=" + limit.mebibytes() + "m";
    }
}
