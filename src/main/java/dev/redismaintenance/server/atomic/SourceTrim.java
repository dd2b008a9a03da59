package dev.redismaintenance.server.atomic;

import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork.Listener;
import dev.redismaintenance.server.reply.InfoText;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;

/**
 * Waits until a Redis server has deleted the keys of the slots that it has migrated. It does so gradually if a client
 * tracks keys or a module listens for deletions ({@code asmTrimSlots}). Until then, those keys look like writes that were left behind.
 */
public final class SourceTrim {
    private static final String RUNNING = "cluster_slot_migration_active_trim_running";

    private SourceTrim() {}

    public static void await(Line source, Listener listener) throws ServerException {
        while (isRunning(source) && !listener.stopped()) {
            AtomicMove.sleep(AtomicMove.LOOK_EVERY);
        }
    }

    private static boolean isRunning(Line source) throws ServerException {
        InfoText cluster = InfoText.parse(Answers.text(source, "CLUSTER INFO", source.ask("CLUSTER", "INFO")));
        return cluster.number(RUNNING).orElse(0L) > 0;
    }
}
