package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the gates are asked about: one change of the cluster.
 *
 * @param now     the cluster as it is
 * @param after   the cluster as it will be after the change
 * @param away    the nodes that are not counted on, co-located ones included
 * @param touched the nodes whose shards the change touches
 * @param denied  by node, the commands that its account may not run
 * @param others  what others do in the cluster
 * @param begun   whether this maintenance has already changed something
  * @param moving  slots on their way
 * @param excused failed primaries that do not prevent this change
 */
public record Question(ClusterView now, ClusterView after, UnavailableNodes away, Set<NodeId> touched, Map<NodeId, List<String>> denied, OtherOperations others,
                       boolean begun, Moving moving, Set<NodeId> excused) {
    public Question {
        touched = Set.copyOf(touched);
        denied = Map.copyOf(denied);
    }
}
