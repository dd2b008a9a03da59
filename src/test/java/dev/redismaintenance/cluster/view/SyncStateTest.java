package dev.redismaintenance.cluster.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.memory.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the view of a replica that reports a running copy, as Valkey 9.1 also does while its login is refused. */
class SyncStateTest {
    private static final Address REPLICA = new Address("10.0.0.2", 6379);

    @ParameterizedTest
    @CsvSource({"0, false, true", "0, true, false", "512, false, false"})
    void a_copy_counts_only_if_bytes_have_arrived_or_the_primary_makes_one(long bytes, boolean made, boolean cutOff) {
        List<ReplicaLink> links = made ? List.of(new ReplicaLink(REPLICA, false)) : List.of();
        Replication primary = new Replication(Role.PRIMARY, true, false, 0, 0, 0, 0, links);
        Replication replica = new Replication(Role.REPLICA, false, true, 0, bytes, 0, 0, List.of());

        ClusterView view = ViewBuilder.build(
                List.of(
                        HandshakeTest.probe(1, primary, HandshakeTest.primary(1, "myself", "master"), replica("slave")),
                        HandshakeTest.probe(
                                2, replica, replica("myself", "slave"), HandshakeTest.primary(1, "master"))),
                Map.of());

        assertEquals(cutOff, view.member(HandshakeTest.id(2)).orElseThrow().cutOffFromPrimary());
    }

    private static NodeRow replica(String... flags) {
        Optional<NodeId> primary = Optional.of(HandshakeTest.id(1));
        return Values.nodeRow(HandshakeTest.id(2), REPLICA, Set.of(flags), primary, 1, true, SlotRanges.NONE, Set.of());
    }
}
