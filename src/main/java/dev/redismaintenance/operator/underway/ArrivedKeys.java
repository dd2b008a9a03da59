package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Tracks which targets of one move have received keys, so that each saves once, however many sources it has. For several threads. */
final class ArrivedKeys {
    private final List<Transfer> pending;
    private final Set<NodeId> unsaved = new TreeSet<>();

    ArrivedKeys(List<Transfer> transfers) {
        this.pending = new ArrayList<>(transfers);
    }

    synchronized void ended(Transfer transfer, long keys) {
        pending.remove(transfer);
        if (keys > 0) {
            unsaved.add(transfer.to());
        }
    }

    /**
     * Returns the targets that are to save now, and forgets them.
     *
     * @param stopped the remaining transfers will not run
     */
    synchronized List<NodeId> takeDue(boolean stopped) {
        List<NodeId> due = unsaved.stream()
                .filter(target -> stopped || pending.stream().noneMatch(t -> t.to().equals(target)))
                .toList();
        due.forEach(unsaved::remove);
        return due;
    }
}
