package dev.redismaintenance.tools.bench.operator;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Enforces a memory limit as a container runtime does: the kernel kills a process that exceeds the limit. The new
 * cgroup is a child of the benchmark's own cgroup, so all limits of the parent still apply. This needs cgroup version
 * 1, because version 2 allows no such child in a cgroup that has processes.
 */
final class MemoryCgroup implements AutoCloseable {
    private static final String ROOT = "/sys/fs/cgroup/memory";

    private final Path directory;

    private MemoryCgroup(Path directory) {
        this.directory = directory;
    }

    /** Returns the benchmark's own memory cgroup, if children may be created in it. That usually takes root. */
    static Optional<Path> parent() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/cgroup")).stream()
                .map(line -> line.split(":", 3))
                .filter(fields -> fields[1].equals("memory"))
                .map(fields -> Path.of(ROOT, fields[2]))
                .filter(Files::isWritable)
                .findFirst();
    }

    static MemoryCgroup create(Path parent) throws IOException {
        return new MemoryCgroup(Files.createDirectory(
                parent.resolve("bench-operator-" + ProcessHandle.current().pid())));
    }

    /**
     * Moves the process into this cgroup, without swap, as in a pod. The process should be new, because the kernel does
     * not charge the cgroup for memory that the process has allocated earlier.
     */
    void confine(long pid, MemoryLimit limit) throws IOException {
        Files.writeString(directory.resolve("memory.limit_in_bytes"), String.valueOf(limit.bytes()));
        Files.writeString(directory.resolve("memory.swappiness"), "0");
        Files.writeString(directory.resolve("cgroup.procs"), String.valueOf(pid));
    }

    /** Returns the peak memory that the kernel has charged to this cgroup, in MiB. */
    long peak() throws IOException {
        return Long.parseLong(Files.readAllLines(directory.resolve("memory.max_usage_in_bytes"))
                        .get(0))
                / MemoryLimit.MEBIBYTE;
    }

    /** Deletes the cgroup. The confined process must have ended before. */
    @Override
    public void close() throws IOException {
        Files.delete(directory);
    }
}
