package dev.redismaintenance.plan.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SettingsTextTest {
    private static final ClusterView NOBODY = new ClusterView(Map.of(), List.of(), List.of());

    private static Step.SetSetting set(int node, String name, String value) {
        return new Step.SetSetting(new NodeId(String.format("%08x%032x", node, 0)), name, value);
    }

    @Test
    void settings_of_the_same_servers_are_told_together() {
        assertEquals("hz back to 10 and loglevel back to notice on node 00000001 and node 00000002, and save back to 3600 1 on node 00000001", SettingsText.of(List.of(
                set(1, "hz", "10"), set(2, "hz", "10"), set(1, "loglevel", "notice"), set(2, "loglevel", "notice"), set(1, "save", "3600 1")), " back to ", NOBODY));
    }

    @Test
    void servers_that_had_other_values_are_told_by_themselves() {
        assertEquals("hz 10 on node 00000001, and hz 100 on node 00000002", SettingsText.of(List.of(set(1, "hz", "10"), set(2, "hz", "100")), " ", NOBODY));
    }

    @Test
    void many_servers_are_counted() {
        assertEquals("hz 499 on 6 servers", SettingsText.of(IntStream.range(0, 6).mapToObj(node -> set(node, "hz", "499")).toList(), " ", NOBODY));
    }
}
