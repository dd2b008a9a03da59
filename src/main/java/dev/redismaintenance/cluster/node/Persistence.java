package dev.redismaintenance.cluster.node;

import java.util.Optional;

/**
 * Tells whether a server can write to its disk.
 *
 * @param trouble the {@code INFO} field that shows a failed write. The server then refuses client writes, or would
 *     refuse them as a primary
 * @param ended whether the server exited on {@code CONFIG SET}, as it does when it cannot write its {@code nodes.conf}
 * @param lastSaveFailed whether the server's last background save has failed, even if the server still accepts writes
 */
public record Persistence(Optional<String> trouble, boolean ended, boolean lastSaveFailed, Saves saves) {
    public static final Persistence SOUND = new Persistence(Optional.empty(), false, false);
    private static final String FAILED = "err";
    private static final String LAST_SAVE = "rdb_last_bgsave_status:";

    public Persistence(Optional<String> trouble, boolean ended, boolean lastSaveFailed) {
        this(trouble, ended, lastSaveFailed, Saves.NONE);
    }

    /**
     * Decides whether a disk error stops writes, by the same rule as {@code writeCommandsDeniedByDiskError} in the
     * servers' code. A server accepts writes after a failed save if it has no save points, or if
     * {@code stop-writes-on-bgsave-error} is off.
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

    /**
     * Returns whether a failed background save stops writes. The disk need not be the cause: the server also reports
     * {@code err} if its child process was killed, for example for lack of memory
     * ({@code backgroundSaveDoneHandlerDisk}).
     */
    public boolean saveFailed() {
        return trouble.filter(field -> field.startsWith(LAST_SAVE)).isPresent();
    }

    public Persistence thatEnded() {
        return new Persistence(trouble, true, lastSaveFailed, saves);
    }

    public Persistence with(Saves counted) {
        return new Persistence(trouble, ended, lastSaveFailed, counted);
    }
}
