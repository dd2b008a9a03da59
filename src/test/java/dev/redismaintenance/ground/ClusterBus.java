package dev.redismaintenance.ground;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Redis 8.12 and later refuse to start with a cluster bus without TLS, unless an option allows that bus. Valkey and most earlier versions
 * of Redis refuse to start with the option, because they do not know it.
 */
final class ClusterBus {
    private static final Pattern REDIS = Pattern.compile("^Redis server v=(\\d+)\\.(\\d+)\\.");
    private static final Map<Path, List<String>> ARGUMENTS = new ConcurrentHashMap<>();

    private ClusterBus() {}

    /** Returns the arguments that let this server program start without TLS. */
    static List<String> argumentsOf(Path program) {
        return ARGUMENTS.computeIfAbsent(program, _ -> argumentsFor(version(program)));
    }

    /** @param version what the server prints for {@code --version} */
    static List<String> argumentsFor(String version) {
        Matcher redis = REDIS.matcher(version);
        boolean protectsBus =
                redis.find() && protectsByDefault(Integer.parseInt(redis.group(1)), Integer.parseInt(redis.group(2)));
        return protectsBus ? List.of("--cluster-bus-port-protected-mode", "no") : List.of();
    }

    private static boolean protectsByDefault(int major, int minor) {
        return major > 8 || (major == 8 && minor >= 12);
    }

    private static String version(Path program) {
        try {
            return Program.run("", List.of(program.toString(), "--version"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
