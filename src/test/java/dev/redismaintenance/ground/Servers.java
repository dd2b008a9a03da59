package dev.redismaintenance.ground;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Which program on this machine stands for a container image? {@code make servers} puts them there. */
public final class Servers {
    /** What the image of a container beside the server begins with that cannot be had. */
    public static final String MISSING = "missing/";
    /** What the image of one begins with that ends at once. */
    public static final String CRASHING = "crashing/";

    /** One image of each server that the operator supports. */
    public static final List<String> ALL = List.of("redis:7.0", "redis:8.0", "redis:8.8", "valkey:8.1", "valkey:9.1");

    private static final String GIVEN = "REDIS_MAINTENANCE_SERVERS";
    private static final Pattern IMAGE = Pattern.compile("(?:.*/)?(redis|valkey):(\\d+)\\.(\\d+)(?:[.@-].*)?");

    private Servers() {
    }

    /**
     * The program of an image, to be run. Where it is missing or of another version the calling test is skipped, or fails when the
     * environment says {@code REQUIRE_SERVERS=true}.
     */
    public static Path installed(String image) {
        Matcher m = IMAGE.matcher(image);
        if (!m.matches()) {
            throw new IllegalArgumentException("not a server: " + image);
        }
        Path program = program(image).orElseThrow();
        String version = m.group(2) + "." + m.group(3);
        if (runs(program, m.group(1), version) && Files.isExecutable(tool(image))) {
            return program;
        }
        String advice = ToolCache.setting(GIVEN).isPresent()
                ? "put " + program.getFileName() + " and its cli, of that version, into bin/ of " + GIVEN
                : "make servers gets it, or says how to";
        throw ToolCache.missing(m.group(1) + ":" + version + " is missing: " + advice);
    }

    private static boolean runs(Path program, String product, String version) {
        if (!Files.isExecutable(program)) {
            return false;
        }
        try {
            String said = Program.run("", List.of(program.toString(), "--version"));
            return said.toLowerCase(Locale.ROOT).startsWith(product + " server v=" + version + ".");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** The program of an image; empty for an image that is no server. */
    static Optional<Path> program(String image) {
        Matcher m = IMAGE.matcher(image);
        return m.matches()
                ? Optional.of(directory().resolve("bin").resolve(m.group(1) + m.group(2) + m.group(3) + "-server"))
                : Optional.empty();
    }

    /** The command line tool of the same package as the server of an image. */
    public static Path tool(String image) {
        Path server = program(image).orElseThrow(() -> new IllegalArgumentException("not a server: " + image));
        return server.resolveSibling(server.getFileName().toString().replace("-server", "-cli"));
    }

    private static Path directory() {
        return ToolCache.setting(GIVEN).orElseGet(() -> ToolCache.directory().resolve("servers"));
    }
}
