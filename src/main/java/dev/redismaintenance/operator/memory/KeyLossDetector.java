package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.RememberedFacts.LostKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Remembers how many keys each server had, to detect a primary that has restarted without its keys. The cluster does
 * not detect this loss. A primary that is back before a failover keeps its slots, and its replicas then copy the empty
 * data set.
 */
public final class KeyLossDetector {
    private final Map<NodeId, Count> counts = new HashMap<>();
    private final Map<String, LostKeys> lostByPod = new TreeMap<>();

    private record Count(String runId, long keys, int slots) {
        /**
         * Returns whether the server has restarted and lost most of its keys. The server need not be empty, because
         * clients may have written since the restart. If the server has fewer slots than before, keys may have moved
         * with the slots, so only an empty server counts.
         */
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
        // A primary that a replica has replaced still claims its old slots for a moment after its restart. It reports a
        // failed cluster until it learns of the failover, and its keys are not counted meanwhile.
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
