package dev.redismaintenance.tools.bench.operator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The options of the measured JVM. They are read from the files that users get, so that a run follows each change of those. */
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

    /** Java sees no container here, so it is told the limit by which to size its heap. */
    static String within(MemoryLimit limit) {
        return ofImage() + " -XX:MaxRAM=" + limit.mebibytes() + "m";
    }
}
