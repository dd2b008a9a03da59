package dev.redismaintenance.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.kubernetes.scheduling.NodeReducer;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RemovalTaintsTest {
    @ParameterizedTest
    @CsvSource({"spot, true", "on-demand, false"})
    void karpenter_has_a_deadline_only_on_a_spot_instance(String capacity, boolean deadline) {
        Node node = tainted("karpenter.sh/disrupted", "", "NoSchedule");
        node.getMetadata().setLabels(Map.of("karpenter.sh/capacity-type", capacity));
        assertEquals(deadline, RemovalTaints.hasDeadline(node, Set.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "aws-node-termination-handler/spot-itn, true",
        "example.com/retiring, true",
        "ToBeDeletedByClusterAutoscaler, false",
        "karpenter.sh/disrupted, false"
    })
    void a_node_goes_down_regardless_unless_its_autoscaler_waits_or_gives_up(String key, boolean forced) {
        assertEquals(forced, RemovalTaints.isForced(tainted(key, "", "NoSchedule"), Set.of("example.com/retiring")));
    }

    private static Node tainted(String key, String value, String effect) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName("worker-0")
                .endMetadata()
                .withNewSpec()
                .addNewTaint()
                .withKey("example.com/team")
                .withValue("cache")
                .withEffect("NoSchedule")
                .endTaint()
                .addNewTaint()
                .withKey(key)
                .withValue(value)
                .withEffect(effect)
                .endTaint()
                .endSpec()
                .build();
    }

    @ParameterizedTest
    @CsvSource({
        "ToBeDeletedByClusterAutoscaler, 1798100000, NoSchedule",
        "karpenter.sh/disrupted, , NoSchedule",
        "karpenter.sh/disruption, disrupting, NoSchedule",
        "aws-node-termination-handler/spot-itn, event-1, NoExecute"
    })
    void a_taint_that_a_program_sets_when_pods_are_to_leave_announces_the_removal(
            String key, String value, String effect) {
        assertEquals(Optional.of("has the taint " + key), RemovalTaints.of(tainted(key, value, effect)));
    }

    @ParameterizedTest
    @CsvSource({
        "DeletionCandidateOfClusterAutoscaler, 1798100000, PreferNoSchedule",
        "karpenter.sh/unregistered, , NoExecute",
        "weave.works/kured-node-reboot, , PreferNoSchedule",
        "node.kubernetes.io/unschedulable, , NoSchedule",
        "node.kubernetes.io/unreachable, , NoExecute",
        "aws-node-termination-handler/rebalance-recommendation, event-1, NoSchedule"
    })
    void candidates_machines_that_wait_and_new_or_lost_ones_are_not_about_to_be_removed(
            String key, String value, String effect) {
        assertEquals(Optional.empty(), RemovalTaints.of(tainted(key, value, effect)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"example.com/retiring", "karpenter.sh/disrupted"})
    void further_taints_count_beside_the_known_ones_also_on_a_cached_node(String key) {
        Set<String> further = Set.of("example.com/retiring");
        Node cached = NodeReducer.of(tainted(key, "soon", "PreferNoSchedule"));
        assertEquals(Optional.of("has the taint " + key), RemovalTaints.of(cached, further));
        assertEquals(Optional.empty(), RemovalTaints.of(tainted("example.com/retired", "", "NoSchedule"), further));
    }

    @Test
    void a_node_that_is_being_deleted_is_about_to_be_removed_whatever_its_taints() {
        Node node = new NodeBuilder()
                .withNewMetadata()
                .withName("worker-0")
                .withDeletionTimestamp("2026-12-24T08:00:00Z")
                .addToFinalizers("karpenter.sh/termination")
                .endMetadata()
                .build();
        assertEquals(Optional.of("is being deleted"), RemovalTaints.of(node));
    }

    @Test
    void the_reference_lists_the_same_taints() throws IOException {
        String page = Files.readString(Path.of("docs/reference/other-software.md"));
        String table = page.substring(page.indexOf("| taint | set by |"));
        Set<String> listed = table.substring(0, table.indexOf("\n\n"))
                .lines()
                .skip(2)
                .map(row -> row.split("\\|")[1])
                .flatMap(cell -> Pattern.compile("`([^`]+)`").matcher(cell).results())
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
        assertEquals(RemovalTaints.TAINTS, listed);
    }
}
