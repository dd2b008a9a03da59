package dev.redismaintenance.ground;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.opentest4j.TestAbortedException;

/** Where are the programs and files of other projects that tests need? The scripts of {@code hack/} put most of them into a cache. */
public final class ToolCache {
    private ToolCache() {
    }

    /** {@code REDIS_MAINTENANCE_CACHE}, else {@code ~/.cache/redis-maintenance}. */
    public static Path directory() {
        return setting("REDIS_MAINTENANCE_CACHE").orElseGet(() -> home().resolve(".cache").resolve("redis-maintenance"));
    }

    /**
     * One that the machine may have of its own, else as {@link #optional}.
     *
     * @param name as it is found on the PATH
     */
    public static Path program(String name, String otherwise, String target) {
        return onPath(name).orElseGet(() -> optional(otherwise, target));
    }

    /**
     * A program in the cache. Where it is missing the calling test is skipped, or fails with {@code REQUIRE_SERVERS=true}.
     *
     * @param target what gets it: {@code make TARGET}
     */
    public static Path optional(String program, String target) {
        Path path = directory().resolve(program);
        if (!Files.isExecutable(path)) {
            throw missing(program + " is missing: make " + target + " gets it, or says how to");
        }
        return path;
    }

    /** A program that no script gets; the calling test is skipped where it is not on the PATH. */
    public static Path installed(String name) {
        return onPath(name).orElseThrow(() -> new TestAbortedException(name + " is missing: put it on the PATH"));
    }

    /**
     * A folder that no script fills; the calling test is skipped where the environment does not name it.
     *
     * @param contents what it holds, in the plural
     */
    public static Path given(String variable, String contents) {
        Path folder = setting(variable).orElseThrow(
                () -> new TestAbortedException(contents + " are missing: set " + variable + " to a folder that has them"));
        if (!Files.isDirectory(folder)) {
            throw new IllegalStateException(variable + "=" + folder + " is no folder");
        }
        return folder;
    }

    /** The exception skips a test, or fails it with {@code REQUIRE_SERVERS=true}. */
    static RuntimeException missing(String sentence) {
        boolean required = Boolean.parseBoolean(System.getenv("REQUIRE_SERVERS"));
        return required ? new IllegalStateException(sentence) : new TestAbortedException(sentence);
    }

    /** An empty variable counts as unset, as it does for the scripts. */
    static Optional<Path> setting(String variable) {
        return Optional.ofNullable(System.getenv(variable)).filter(value -> !value.isEmpty()).map(Path::of);
    }

    /** The scripts go by {@code HOME}, which in a container may differ from what Java takes for it. */
    static Path home() {
        return setting("HOME").orElseGet(() -> Path.of(System.getProperty("user.home")));
    }

    private static Optional<Path> onPath(String name) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable).findFirst();
    }
}
