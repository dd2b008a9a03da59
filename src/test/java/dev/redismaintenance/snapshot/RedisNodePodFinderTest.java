package dev.redismaintenance.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a maintenance finds its node's pod under every kind of controller. */
class RedisNodePodFinderTest {
    private static final NodeId NODE = id('a');
    private static final NodeId OTHER = id('b');

    private final List<PodFacts> pods = new ArrayList<>();
    private final Map<String, NodeId> answers = new HashMap<>();

    @Test
    void the_node_is_in_the_pod_of_the_recorded_name_even_while_that_is_down() {
        pods.addAll(List.of(
                pod("cache-1", "StatefulSet cache").build(),
                pod("cache-2", "StatefulSet cache").build()));
        assertEquals("cache-1", found(recorded("cache-1", "StatefulSet cache", "data-cache-1")));
        pods.set(0, pod("cache-1", "StatefulSet cache").down().build());
        assertEquals("cache-1", found(recorded("cache-1", "StatefulSet cache", "data-cache-1")));
        pods.remove(0);
        assertEquals("", found(recorded("cache-1", "StatefulSet cache", "data-cache-1")));
    }

    @Test
    void the_pod_with_the_recorded_node_id_comes_first() {
        pods.addAll(List.of(
                pod("node-1", "Deployment node").build(),
                pod("node-x", "Deployment node").build()));
        answers.putAll(Map.of("node-1", OTHER, "node-x", NODE));
        assertEquals("node-x", found(recorded("node-1", "Deployment node")));
    }

    @Test
    void the_pod_with_the_volume_comes_before_an_ended_pod_of_the_recorded_name() {
        pods.addAll(List.of(
                pod("node-1-abcde", "Deployment node-1").with("data-1").ending().build(),
                pod("node-1-fghij", "Deployment node-1").with("data-1").down().build(),
                pod("node-2-abcde", "Deployment node-2").with("data-2").build()));
        assertEquals("node-1-fghij", found(recorded("node-1-abcde", "Deployment node-1", "data-1")));
    }

    @Test
    void a_volume_that_all_share_says_nothing_of_the_others() {
        pods.addAll(List.of(
                pod("other", "Deployment node").with("backup").build(),
                pod("node-1-fghij", "Deployment node").with("backup").build()));
        assertEquals("node-1-fghij", found(recorded("node-1-abcde", "Deployment node", "backup")));
    }

    @Test
    void a_node_without_a_volume_is_in_an_unused_pod_of_the_same_controller() {
        pods.addAll(List.of(
                pod("other", "Deployment node").build(),
                pod("node-renamed", "Deployment node").build(),
                pod("web-abcde", "Deployment web").build(),
                pod("node-new", "Deployment node").build()));
        answers.put("node-renamed", OTHER);
        assertEquals("node-new", found(recorded("node-old", "Deployment node")));
    }

    @Test
    void a_pod_marked_for_this_maintenance_is_chosen_and_one_marked_for_another_is_not() {
        pods.addAll(List.of(
                pod("node-a", "SomeCluster cache").marked("another").build(),
                pod("node-b", "SomeCluster cache").build(),
                pod("node-c", "SomeCluster cache").marked("snapshot").build()));
        assertEquals("node-c", found(recorded("node-old", "SomeCluster cache")));
        pods.remove(2);
        assertEquals("node-b", found(recorded("node-old", "SomeCluster cache")));
    }

    @Test
    void numbered_pods_have_stable_names_under_any_controller() {
        pods.add(pod("cache-6", "SomeCluster cache").build());
        assertEquals("", found(recorded("cache-1", "SomeCluster cache")));
    }

    @Test
    void a_pod_alone_tells_whether_it_may_be_the_one() {
        Snapshot snapshot = recorded("node-old", "Deployment node");
        assertTrue(RedisNodePodFinder.mayBeIn(
                snapshot, pod("node-new", "Deployment node").build()));
        assertFalse(RedisNodePodFinder.mayBeIn(
                snapshot, pod("web", "Deployment web").build()));
        assertFalse(RedisNodePodFinder.mayBeIn(
                snapshot, pod("other", "Deployment node").build()));
    }

    private String found(Snapshot snapshot) {
        return RedisNodePodFinder.of(snapshot, pods, name -> Optional.ofNullable(answers.get(name)))
                .map(PodFacts::name)
                .orElse("");
    }

    private static Snapshot recorded(String pod, String controller, String... volumes) {
        Placement placement = new Placement(
                NODE,
                pod,
                "uid",
                "patch",
                "2026-01-31T08:00:00Z",
                "",
                "valkey 9.1.2",
                6,
                100,
                List.of(volumes),
                Map.of(NODE, position(NODE, pod), OTHER, position(OTHER, "other")),
                Map.of(),
                false,
                Map.of(),
                Optional.of(controller));
        return new Snapshot(
                "snapshot",
                Optional.of(SnapshotMap.MAINTENANCE),
                pod,
                NODE.value(),
                Optional.of(placement),
                List.of(),
                List.of(),
                List.of(),
                SnapshotRequestList.NONE,
                Optional.empty());
    }

    private static Position position(NodeId id, String pod) {
        return new Position(
                id,
                pod,
                Optional.empty(),
                new Address("10.0.0.1", 6379),
                Role.PRIMARY,
                Optional.empty(),
                SlotRanges.NONE,
                1);
    }

    private static NodeId id(char digit) {
        return new NodeId(String.valueOf(digit).repeat(40));
    }

    private static Some pod(String name, String controller) {
        return new Some(name, controller, List.of(), true, false, Optional.empty());
    }

    private record Some(
            String name,
            String controller,
            List<String> volumes,
            boolean running,
            boolean terminating,
            Optional<Mark> mark) {
        Some with(String volume) {
            return new Some(name, controller, List.of(volume), running, terminating, mark);
        }

        Some down() {
            return new Some(name, controller, volumes, false, terminating, mark);
        }

        Some ending() {
            return new Some(name, controller, volumes, running, true, mark);
        }

        Some marked(String snapshot) {
            return new Some(
                    name,
                    controller,
                    volumes,
                    running,
                    terminating,
                    Optional.of(new Mark("patch", "", "2026-01-31T08:00:00Z", snapshot, false)));
        }

        PodFacts build() {
            String[] words = controller.split(" ");
            Reach.Controller keeper = new Reach.Controller(words[0], words[1], words[0].equals("StatefulSet"));
            return new PodFacts(
                    name,
                    "uid",
                    Optional.of("10.0.0.1"),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    running,
                    running,
                    terminating,
                    volumes,
                    mark,
                    0,
                    Optional.empty(),
                    InServiceGate.NOT_DECLARED,
                    new Reach(List.of(), Optional.of(keeper), Listening.UNSAID),
                    Optional.empty());
        }
    }
}
