package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which servers have to save their data to disk during one slot migration, so that each server saves only once.
 * A target saves after its last transfer. The sources save at the end, because a Redis server that restarts with keys
 * of slots that it has given away marks these slots as importing. This class is thread-safe.
 */
final class MigrationSaveTracker {
    private final List<Transfer> pending;
    private final Set<NodeId> unsaved = new TreeSet<>();
    private final Set<NodeId> sources = new TreeSet<>();

    MigrationSaveTracker(List<Transfer> transfers) {
        this.pending = new ArrayList<>(transfers);
    }

    synchronized void ended(Transfer transfer, long keys) {
        pending.remove(transfer);
        if (keys > 0) {
            unsaved.add(transfer.to());
            sources.add(transfer.from());
        }
    }

    /**
     * Returns the servers that have to save now, in the order in which they save. A later call does not return them
     * again.
     *
     * @param stopped whether the remaining transfers have been cancelled
     */
    synchronized List<NodeId> takeDue(boolean stopped) {
        List<NodeId> due = unsaved.stream()
                .filter(target -> stopped || pending.stream().noneMatch(t -> t.to().equals(target)))
                .toList();
        due.forEach(unsaved::remove);
        if (!stopped && !pending.isEmpty()) {
            return due;
        }
        List<NodeId> all =
                Stream.concat(due.stream(), sources.stream()).distinct().toList();
        sources.clear();
        return all;
    }
}
