package dev.redismaintenance.cluster.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.memory.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the view of a cluster in which one of two primaries has received {@code CLUSTER MEET} for an address. */
class HandshakeTest {

    @ParameterizedTest
    @CsvSource({"10.0.0.9, 6379, true", "10.0.0.2, 7000, true", "10.0.0.2, 6379, false"})
    void a_handshake_is_waited_for_only_if_a_server_answers_at_its_address(String host, int port, boolean agreed) {
        NodeRow handshake = Values.nodeRow(
                id(9),
                new Address(host, port),
                Set.of("handshake"),
                Optional.empty(),
                0,
                false,
                SlotRanges.NONE,
                Set.of());

        ClusterView view = ViewBuilder.build(
                List.of(
                        probe(1, primary(1, "myself", "master"), primary(2, "master"), handshake),
                        probe(2, primary(2, "myself", "master"), primary(1, "master"))),
                Map.of());

        assertEquals(agreed, view.agreed(), view.disagreements()::toString);
        assertEquals(Set.of(id(1), id(2)), view.members().keySet());
    }

    private static Probe probe(int node, NodeRow... rows) {
        return probe(node, new Replication(Role.PRIMARY, true, false, 0, 0, 0, 0, List.of()), rows);
    }

    static Probe probe(int node, Replication replication, NodeRow... rows) {
        return Probe.answered(
                Values.podFacts(
                        "cache-" + node,
                        "uid",
                        Optional.of("10.0.0." + node),
                        Optional.of("worker-" + node),
                        Optional.empty(),
                        false,
                        true,
                        true,
                        false,
                        List.of(),
                        Optional.empty()),
                Values.nodeReport(
                        "valkey",
                        "9.1.2",
                        "run",
                        true,
                        1,
                        0,
                        false,
                        replication,
                        Values.memory(0, 0, 0),
                        Map.of(),
                        List.of(rows)));
    }

    static NodeRow primary(int node, String... flags) {
        return Values.nodeRow(
                id(node),
                new Address("10.0.0." + node, 6379),
                Set.of(flags),
                Optional.empty(),
                node,
                true,
                SlotRanges.of(node, node),
                Set.of());
    }

    static NodeId id(int node) {
        return new NodeId("%040d".formatted(node));
    }
}
