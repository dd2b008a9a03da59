package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the full synchronizations that a primary starts while one of its replicas is out of sync, to detect a replica
 * that copies again and again. The count comes from the primary's own counter. A replica answers little or nothing
 * while it loads data, and a whole synchronization can happen between two observations.
 */
public final class FullSyncCounter {
    /**
     * A primary is reported after this many synchronizations beyond one per replica. A single extra synchronization can
     * have a harmless cause, such as a restart of the replica.
     */
    private static final int REPETITIONS = 2;

    private Map<Run, Long> atFirstSight = Map.of();

    /** Identifies one process of a primary, because the server's counter starts at zero after a restart. */
    private record Run(NodeId primary, String runId) {}

    /**
     * Updates the counts, and returns the primaries that have started clearly more full synchronizations than they have
     * replicas.
     */
    public Set<NodeId> repeated(ClusterView view) {
        Map<Run, Long> counted = new HashMap<>(atFirstSight);
        counted.keySet()
                .removeIf(run ->
                        view.member(run.primary()).filter(Member::reachable).isPresent());
        Set<NodeId> repeated = new HashSet<>();
        for (Member primary : view.voters().filter(Member::reachable).toList()) {
            List<Member> replicas = view.replicasOf(primary.id());
            if (replicas.stream().allMatch(Member::inSync)) {
                continue;
            }
            NodeReport report = primary.report().orElseThrow();
            Run run = new Run(primary.id(), report.runId());
            long copies = report.replication().fullCopies();
            long first = atFirstSight.getOrDefault(run, copies);
            counted.put(run, first);
            if (copies - first >= replicas.size() + REPETITIONS) {
                repeated.add(primary.id());
            }
        }
        atFirstSight = counted;
        return repeated;
    }
}
