package dev.redismaintenance.cluster.node;

import java.util.Optional;

/**
 * Can a server write to its disk?
 *
 * @param trouble by what it shows that it cannot: then it refuses the writes of its clients, or would as a primary. Empty while nothing is
 * wrong
 * @param ended   it went away when it was told a setting: what a server does that cannot write its {@code nodes.conf}
 */
public record Persistence(Optional<String> trouble, boolean ended) {
    public static final Persistence SOUND = new Persistence(Optional.empty(), false);
    private static final String FAILED = "err";

    /**
     * As the servers decide about it ({@code writeCommandsDeniedByDiskError} in their code). One that saves nothing by itself, or was told
     * to go on, writes on after a save that failed.
     *
     * @param lastSave    {@code rdb_last_bgsave_status}
     * @param lastAppend  {@code aof_last_write_status}, where it keeps an append-only file
     * @param stopsWrites the settings say that a save which failed stops the writes
     */
    public static Persistence of(Optional<String> lastSave, Optional<String> lastAppend, boolean stopsWrites) {
        if (lastAppend.filter(FAILED::equals).isPresent()) {
            return failed("aof_last_write_status:");
        }
        return stopsWrites && lastSave.filter(FAILED::equals).isPresent() ? failed("rdb_last_bgsave_status:") : SOUND;
    }

    private static Persistence failed(String field) {
        return new Persistence(Optional.of(field + FAILED), false);
    }

    public Persistence thatEnded() {
        return new Persistence(trouble, true);
    }
}
