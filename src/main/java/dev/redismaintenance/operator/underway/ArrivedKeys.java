package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which servers of one move have to save, so that each does so once. A target saves after its last transfer. The sources follow at
 * the end: a Redis that restarts with keys of slots that it has given away marks these slots as importing. For several threads.
 */
final class ArrivedKeys {
    private final List<Transfer> pending;
    private final Set<NodeId> unsaved = new TreeSet<>();
    private final Set<NodeId> sources = new TreeSet<>();

    ArrivedKeys(List<Transfer> transfers) {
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
     * Returns the servers that are to save now, in that order, and forgets them.
     *
     * @param stopped the remaining transfers will not run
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
