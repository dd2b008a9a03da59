package dev.redismaintenance.cluster.pod;

import dev.redismaintenance.cluster.text.TimeText;
import java.util.Optional;

/**
 * The closed mark on a pod: who closed the node, why, since when, and where it was recorded how it was before.
 *
 * @param owner    name of the NodeMaintenance that closed it; empty when somebody has removed a part of the mark
 * @param snapshot name of the snapshot ConfigMap
 * @param since    RFC 3339 time, unless somebody has written something else there
 * @param open     true once the node is being given its shards back: still marked, no longer closed
 * @param drainable it serves nothing and may be evicted, which is said on the pod for PodDisruptionBudgets
 */
public record Mark(String owner, String reason, String since, String snapshot, boolean open, boolean drainable) {
    /** Of a pod that may not be evicted. */
    public Mark(String owner, String reason, String since, String snapshot, boolean open) {
        this(owner, reason, since, snapshot, open, false);
    }

    /** The same; the pod may be evicted, or not any more. */
    public Mark drainable(boolean may) {
        return new Mark(owner, reason, since, snapshot, open, may);
    }


    /** Nothing of it is missing or garbled. */
    public boolean whole() {
        return !owner.isEmpty() && time().isPresent();
    }

    /** Since when, where it says so. */
    public Optional<String> time() {
        return Optional.of(since).filter(TimeText::isTime);
    }
}
