package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Remembered.LostKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers how many keys each server had, to notice a primary that restarts without them. The cluster itself does not notice: such a
 * primary keeps its slots if it is back before a failover, and its replicas copy it.
 */
public final class KeyCounts {
    private final Map<NodeId, Count> counts = new HashMap<>();
    private final Map<String, LostKeys> lostByPod = new TreeMap<>();

    private record Count(String runId, long keys, int slots) {
        /** Clients may have written since the restart, so it need not be empty. Keys of slots that it has given away are not lost. */
        boolean hasLostMostOf(Count before) {
            boolean mostAreGone = slots < before.slots ? keys == 0 && before.keys > 0 : keys * 2 < before.keys;
            return !runId.equals(before.runId) && mostAreGone;
        }
    }

    /** Updates the counts, and returns the losses since the maintenance began. */
    public List<LostKeys> lost(ClusterView view, boolean begun) {
        if (!begun) {
            counts.clear();
            lostByPod.clear();
        }
        for (Member member : view.all()) {
            member.report().filter(report -> !report.loading()).ifPresent(report -> observe(member, report));
        }
        return List.copyOf(lostByPod.values());
    }

    private void observe(Member member, NodeReport report) {
        Count now = new Count(report.runId(), report.keys(), member.slots().count());
        // a replaced primary claims its old slots for a moment after its restart, but reports a failed cluster until it
        // knows better
        boolean undecided = !report.own().slots().isEmpty() && !member.goodVoter();
        if (undecided) {
            return;
        }
        Optional.ofNullable(counts.put(member.id(), now))
                .filter(before -> member.voter() && now.hasLostMostOf(before))
                .ifPresent(before ->
                        lostByPod.putIfAbsent(member.name(), new LostKeys(member.name(), before.keys(), now.keys())));
    }
}
