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
 * Counts the full copies that a primary begins while one of its replicas is out of sync. The primary's own counter is used, because a
 * replica answers little or nothing while it loads, and a whole copy can fall between two observations.
 */
public final class FullCopies {
    /** One further copy can have a harmless cause, such as a restart of the replica. */
    private static final int REPETITIONS = 2;

    private Map<Run, Long> atFirstSight = Map.of();

    /** The counter starts at zero when the server restarts. */
    private record Run(NodeId primary, String runId) {}

    /** Updates the counts, and returns the primaries that have begun clearly more copies than they have replicas. */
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
