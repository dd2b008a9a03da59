package dev.redismaintenance.cluster.node;

import java.util.Optional;

/**
 * Whether a server can write to its disk.
 *
 * @param trouble the {@code INFO} field that shows a failed write; the server then refuses client writes, or would as a primary
 * @param ended the server exited on {@code CONFIG SET}, as it does when it cannot write its {@code nodes.conf}
 * @param lastSaveFailed its last background save has failed, whether or not that stops writes
 */
public record Persistence(Optional<String> trouble, boolean ended, boolean lastSaveFailed) {
    public static final Persistence SOUND = new Persistence(Optional.empty(), false, false);
    private static final String FAILED = "err";
    private static final String LAST_SAVE = "rdb_last_bgsave_status:";

    /**
     * Follows {@code writeCommandsDeniedByDiskError} in the servers' code. A server accepts writes after a failed save if it has no save
     * points, or if {@code stop-writes-on-bgsave-error} is off.
     *
     * @param lastSave {@code rdb_last_bgsave_status}
     * @param lastAppend {@code aof_last_write_status}, if the server has an append-only file
     * @param stopsWrites whether the settings make a failed save stop writes
     */
    public static Persistence of(Optional<String> lastSave, Optional<String> lastAppend, boolean stopsWrites) {
        if (lastAppend.filter(FAILED::equals).isPresent()) {
            return failed("aof_last_write_status:");
        }
        boolean unsaved = lastSave.filter(FAILED::equals).isPresent();
        return stopsWrites && unsaved ? failed(LAST_SAVE) : new Persistence(Optional.empty(), false, unsaved);
    }

    private static Persistence failed(String field) {
        return new Persistence(Optional.of(field + FAILED), false, field.equals(LAST_SAVE));
    }

    /** The status is also {@code err} if the child process was killed, as for lack of memory ({@code backgroundSaveDoneHandlerDisk}). */
    public boolean saveFailed() {
        return trouble.filter(field -> field.startsWith(LAST_SAVE)).isPresent();
    }

    public Persistence thatEnded() {
        return new Persistence(trouble, true, lastSaveFailed);
    }
}
