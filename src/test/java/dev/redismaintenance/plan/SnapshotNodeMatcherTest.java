package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.memory.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests how the operator recognises the node that has replaced a replica, when that replica's node ID from before the
 * maintenance no longer exists.
 */
class SnapshotNodeMatcherTest {
    private static final Member PRIMARY = node(0, "cache-0", "StatefulSet", Optional.empty(), SlotRanges.of(0, 99));
    private static final Member OTHER_PRIMARY =
            node(1, "cache-1", "StatefulSet", Optional.empty(), SlotRanges.of(100, 199));
    private static final Member GONE = replica(2, "cache-2", "StatefulSet", PRIMARY);

    @Test
    void a_new_node_in_the_same_pod_replaces_it() {
        assertEquals(Optional.of("cache-2"), replacement(replica(3, "cache-2", "StatefulSet", PRIMARY)));
    }

    @Test
    void a_new_pod_of_a_deployment_replaces_it_in_the_same_shard_only() {
        assertEquals(Optional.of("cache-x7k2p"), replacement(replica(3, "cache-x7k2p", "Deployment", PRIMARY)));
        assertEquals(Optional.empty(), replacement(replica(3, "cache-x7k2p", "Deployment", OTHER_PRIMARY)));
    }

    @Test
    void another_pod_of_a_stateful_set_does_not_replace_it() {
        assertEquals(Optional.empty(), replacement(replica(3, "cache-3", "StatefulSet", PRIMARY)));
    }

    private static Optional<String> replacement(Member newcomer) {
        Map<NodeId, Position> positions =
                WorkerLoss.positions(view(GONE)).stream().collect(Collectors.toMap(Position::id, p -> p));
        Placement recorded = new Placement(
                PRIMARY.id(), "cache-0", "", "", "", "", "", 0, 0, List.of(), positions, Map.of(), false, Map.of());
        return new SnapshotNodeMatcher(recorded, view(newcomer))
                .member(GONE.id())
                .map(Member::name);
    }

    private static ClusterView view(Member replica) {
        return new ClusterView(
                Stream.of(PRIMARY, OTHER_PRIMARY, replica).collect(Collectors.toMap(Member::id, m -> m)),
                List.of(),
                List.of());
    }

    private static Member replica(int number, String pod, String kind, Member primary) {
        return node(number, pod, kind, Optional.of(primary.id()), SlotRanges.NONE);
    }

    private static Member node(int number, String pod, String kind, Optional<NodeId> primary, SlotRanges slots) {
        Reach reach = new Reach(
                List.of(),
                Optional.of(new Reach.Controller(kind, "cache", kind.equals("StatefulSet"))),
                Listening.UNSAID);
        return Values.member(number, pod, Optional.empty(), reach, primary, slots);
    }
}
