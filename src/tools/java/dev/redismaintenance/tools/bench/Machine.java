package dev.redismaintenance.tools.bench;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** What is measured on? */
public final class Machine {
    private Machine() {
    }

    /** Runnable processes, averaged over the last minute; the measurement itself is among them. */
    public static double load() {
        return Math.max(0, ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    /**
     * Processor time since the start, in ticks of all cores, and how much of it the host gave to other virtual machines; zero where nobody counts it.
     */
    record Ticks(long all, long stolen) {
        /** After the name of the line: user, nice, system, idle, iowait, irq, softirq, steal; what follows is part of the first two. */
        private static final int STOLEN = 8;

        static Ticks now() {
            return of(first("/proc/stat", "cpu ", ""));
        }

        static Ticks of(String line) {
            String[] parts = line.split("\\s+");
            return parts.length <= STOLEN ? new Ticks(0, 0)
                    : new Ticks(Arrays.stream(parts, 1, STOLEN + 1).mapToLong(Long::parseLong).sum(), Long.parseLong(parts[STOLEN]));
        }

        /** In percent, of what has passed since. */
        double stolenSince(Ticks before) {
            return all == before.all ? 0 : 100.0 * (stolen - before.stolen) / (all - before.all);
        }
    }

    public static String description() {
        return Text.of("%d cores (%s), %s GB, Linux %s, Java %s, loopback addresses, files in the system's temporary directory", Runtime.getRuntime().availableProcessors(),
                first("/proc/cpuinfo", "model name", "unknown"), memory(), System.getProperty("os.version"), System.getProperty("java.version"));
    }

    /** The commit that is checked out, and whether files differ from it. The results of an earlier benchmark do not count. */
    public static String commit() {
        try {
            String commit = git("describe", "--always", "--exclude", "*");
            boolean dirty = !git("status", "--porcelain", "--untracked-files=no", "--", ".", ":!docs/benchmarks").isEmpty();
            return (commit.isEmpty() ? "unknown" : commit) + (dirty ? "-dirty" : "");
        } catch (IOException noGit) {
            return "unknown";
        }
    }

    private static String git(String... arguments) throws IOException {
        Process git = new ProcessBuilder(Stream.concat(Stream.of("git"), Stream.of(arguments)).toList()).start();
        return new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
    }

    private static String memory() {
        String kilobytes = first("/proc/meminfo", "MemTotal", "").replaceAll("\\D", "");
        return kilobytes.isEmpty() ? "?" : String.valueOf(Math.round(Long.parseLong(kilobytes) / 1048576.0));
    }

    private static String first(String file, String name, String otherwise) {
        try {
            return Files.readAllLines(Path.of(file)).stream().filter(line -> line.startsWith(name)).findFirst()
                    .map(line -> line.substring(line.indexOf(':') + 1).trim()).orElse(otherwise);
        } catch (IOException notLinux) {
            return otherwise;
        }
    }
}
