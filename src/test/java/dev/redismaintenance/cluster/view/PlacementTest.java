package dev.redismaintenance.cluster.view;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.memory.Values;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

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

    private static Placement withSettings(Map<NodeId, Map<String, String>> settings) {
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
                Map.of(),
                settings);
    }
}
