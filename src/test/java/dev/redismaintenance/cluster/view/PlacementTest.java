package dev.redismaintenance.cluster.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlacementTest {
    private static final NodeId OWN = new NodeId("a".repeat(40));
    private static final NodeId OTHER = new NodeId("b".repeat(40));

    @Test
    void a_node_was_down_if_only_its_settings_are_missing() {
        assertTrue(withSettings(Map.of(OWN, Map.of())).wasDown(OTHER));
        assertFalse(withSettings(Map.of(OWN, Map.of(), OTHER, Map.of())).wasDown(OTHER));
    }

    @Test
    void a_snapshot_without_settings_counts_no_node_as_down() {
        assertFalse(withSettings(Map.of()).wasDown(OWN));
        assertFalse(withSettings(Map.of()).wasDown(OTHER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "b", "c", "d", "e", "f"})
    void a_successor_with_the_id_of_a_dead_node_gets_the_position_of_its_predecessor(String digit) {
        NodeId earlier = new NodeId(digit.repeat(40));
        SlotRanges shard = SlotRanges.of(0, 99);
        Placement recorded =
                placement(Map.of(OWN, primary(OWN, shard), earlier, primary(earlier, SlotRanges.NONE)), Map.of());

        assertEquals(
                Map.of(earlier, primary(earlier, shard)),
                recorded.succeededBy(earlier).positions());
    }

    private static Position primary(NodeId id, SlotRanges slots) {
        return new Position(
                id,
                "cache-1",
                Optional.empty(),
                new Address("10.0.0.1", 6379),
                Role.PRIMARY,
                Optional.empty(),
                slots,
                1);
    }

    private static Placement withSettings(Map<NodeId, Map<String, String>> settings) {
        return placement(Map.of(), settings);
    }

    private static Placement placement(Map<NodeId, Position> positions, Map<NodeId, Map<String, String>> settings) {
        return Values.placement(
                OWN,
                "cache-1",
                "uid",
                "patch",
                "2026-01-31T08:00:00Z",
                "",
                "valkey 9.1.2",
                1,
                0,
                List.of(),
                positions,
                settings);
    }
}
