package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.simulation.world.SingleCluster;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator continues and ends maintenances that the webhook of an earlier version began in a real
 * cluster. The simulated cluster has the same layout as that real cluster.
 */
class ReleasedWebhookTest {
    private static final String WORKER = "n1";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_drain_goes_on_and_ends_with_the_cordon(boolean seenBeforeTheUncordon) throws IOException {
        SingleCluster k = withFirstShard("cache-0", "cache-5");
        World world = k.world;
        String before = world.state();
        EarlierVersionFiles files =
                new EarlierVersionFiles(world, "e41ebef5-drain", Instant.parse("2026-12-29T15:03:05Z"));
        world.pods.cordon(WORKER);
        failOver(world, "cache-5");
        putBack(files);
        // The recording of the real cluster lacks the servers' settings. So set by hand the one setting that the
        // earlier operator version had changed for the pods in maintenance.
        world.pods.closed().forEach(pod -> world.cluster.personSets(pod, Setting.ALLOW_REPLICA_MIGRATION, "no"));
        if (seenBeforeTheUncordon) {
            k.seconds(30);
            assertKept(files, world);
            for (String name : List.of(WORKER, "n1-cache-0", "n1-cache-3")) {
                assertEquals("True " + Reason.InMaintenance, world.ready(name), world.message(name));
            }
            assertEquals(List.of(), world.pods.closed(), "both pods run on other workers");
            assertEquals(Set.of("cache-1", "cache-2", "cache-5"), k.primaries());
        }

        world.pods.uncordon(WORKER);

        k.untilRestored();
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_rolling_update_goes_on_and_the_roles_return(boolean seenBeforeThePodStarts) throws IOException {
        SingleCluster k = withFirstShard("cache-5", "cache-0");
        World world = k.world;
        String before = world.state();
        EarlierVersionFiles files =
                new EarlierVersionFiles(world, "e41ebef5-update", Instant.parse("2026-12-29T15:04:00Z"));
        files.rename(
                files.resources().get(0).getMetadata().getAnnotations().get(AutomaticMaintenance.POD_UID),
                world.pods.find("cache-5").orElseThrow().uid());
        failOver(world, "cache-0");
        world.pods.template("v2");
        world.pods.delete("cache-5");
        world.pods.recreate("cache-5");
        world.cluster.kill("cache-5");
        world.cluster.tick(20);
        putBack(files);
        if (seenBeforeThePodStarts) {
            k.seconds(30);
            assertKept(files, world);
            assertEquals(List.of("cache-5"), world.pods.closed());
            assertEquals(Set.of("cache-0", "cache-1", "cache-2"), k.primaries());
        }

        world.cluster.restartOnNewIp("cache-5");

        k.until("updated", k::updateStep);
        k.untilRestored();
        assertEquals(before, world.state());
        assertEquals(
                List.of("cache-4", "cache-3", "cache-2", "cache-1", "cache-0"),
                world.pods.scheduler().evictions());
    }

    @Test
    void a_drain_of_76956e47_ends_with_the_cordon() throws IOException {
        SingleCluster k = new SingleCluster(layoutOf76956e47(List.of("cache-2", "cache-5")));
        String before = k.world.state();
        EarlierVersionFiles files =
                new EarlierVersionFiles(k.world, "76956e47-drain", Instant.parse("2026-12-30T11:12:15Z"));
        k.world.pods.cordon(WORKER);
        failOver(k.world, "cache-3");
        putBack(files);
        k.seconds(30);
        assertKept(files, k.world);

        k.world.pods.uncordon(WORKER);
        k.untilRestored();
        assertEquals(before, k.world.state());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_release_of_76956e47_lets_its_pod_go_or_ends_by_itself(boolean evicted) throws IOException {
        SingleCluster k = new SingleCluster(layoutOf76956e47(List.of("cache-5", "cache-2")));
        World world = k.world;
        EarlierVersionFiles files =
                new EarlierVersionFiles(world, "76956e47-update", Instant.parse("2026-12-30T11:13:00Z"));
        failOver(world, "cache-2");
        putBack(files);
        assertTrue(world.pods.find("cache-5").orElseThrow().leave().released());

        if (evicted) {
            assertEquals(Optional.empty(), k.evict("cache-5"));
        }
        k.untilRestored();
        assertEquals(Set.of("cache-0", "cache-1", "cache-5"), k.primaries());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_drain_of_ba9cb2e7_ends_with_the_cordon(boolean seenBeforeTheUncordon) throws IOException {
        SingleCluster k = new SingleCluster(layoutOfBa9cb2e7(List.of("cache-2", "cache-5")));
        String before = k.world.state();
        EarlierVersionFiles files =
                new EarlierVersionFiles(k.world, "ba9cb2e7-drain", Instant.parse("2027-01-04T12:25:06Z"));
        k.world.pods.cordon(WORKER);
        failOver(k.world, "cache-4");
        putBack(files);
        if (seenBeforeTheUncordon) {
            k.seconds(30);
            assertKept(files, k.world);
        }

        k.world.pods.uncordon(WORKER);
        k.untilRestored();
        assertEquals(before, k.world.state());
    }

    @Test
    void an_update_of_ba9cb2e7_gives_the_successor_its_role_back() throws IOException {
        SingleCluster k = new SingleCluster(layoutOfBa9cb2e7(List.of("cache-5", "cache-2")));
        EarlierVersionFiles files =
                new EarlierVersionFiles(k.world, "ba9cb2e7-update", Instant.parse("2027-01-04T12:25:55Z"));
        failOver(k.world, "cache-2");
        putBack(files);

        k.untilRestored();
        assertEquals(Set.of("cache-0", "cache-1", "cache-5"), k.primaries());
    }

    private static Topology layoutOfBa9cb2e7(List<String> lastShard) {
        return new Topology(
                List.of(List.of("cache-0", "cache-3"), List.of("cache-1", "cache-4"), lastShard),
                List.of(),
                Map.of(
                        "cache-1", WORKER, "cache-3", WORKER, "cache-2", "n2", "cache-4", "n2", "cache-0", "n3",
                        "cache-5", "n3"),
                Map.of());
    }

    private static Topology layoutOf76956e47(List<String> lastShard) {
        return new Topology(
                List.of(List.of("cache-0", "cache-3"), List.of("cache-1", "cache-4"), lastShard),
                List.of(),
                Map.of(
                        "cache-0", WORKER, "cache-5", WORKER, "cache-1", "n2", "cache-3", "n2", "cache-2", "n3",
                        "cache-4", "n3"),
                Map.of());
    }

    private static SingleCluster withFirstShard(String primary, String replica) {
        return new SingleCluster(new Topology(
                List.of(List.of(primary, replica), List.of("cache-1", "cache-4"), List.of("cache-2", "cache-3")),
                List.of(),
                Map.of(
                        "cache-0", WORKER, "cache-3", WORKER, "cache-2", "n2", "cache-4", "n2", "cache-1", "n3",
                        "cache-5", "n3"),
                Map.of()));
    }

    private static void failOver(World world, String replica) {
        assertTrue(world.cluster.personFailsOver(replica));
        world.cluster.tick(20);
    }

    private static void putBack(EarlierVersionFiles files) throws IOException {
        for (JsonNode pod : files.pods()) {
            files.putBackPod(pod.path("metadata"), pod.path("worker").asText());
        }
        files.putBackObjects();
    }

    /** Checks that the same resources exist, each with its conditions and its snapshot, and that no snapshot was replaced or added. */
    private static void assertKept(EarlierVersionFiles files, World world) throws IOException {
        assertEquals(
                files.resources().stream().map(m -> m.getMetadata().getName()).toList(), world.kubernetes.names());
        for (NodeMaintenance stored : files.resources()) {
            NodeMaintenance now =
                    world.kubernetes.get(stored.getMetadata().getName()).orElseThrow();
            assertEquals(stored.getMetadata().getUid(), now.getMetadata().getUid());
            assertEquals(stored.getStatus().getSnapshot(), now.getStatus().getSnapshot());
            assertTrue(
                    conditions(now).containsAll(conditions(stored)), conditions(stored) + " became " + conditions(now));
        }
        assertEquals(
                files.snapshots().stream()
                        .map(map -> map.getMetadata().getName())
                        .toList(),
                world.kubernetes.snapshotNames());
        for (ConfigMap stored : files.snapshots()) {
            assertEquals(
                    stored.getData(),
                    world.kubernetes.map(stored.getMetadata().getName()).getData());
        }
    }

    private static List<String> conditions(NodeMaintenance resource) {
        return resource.getStatus().getConditions().stream()
                .map(Condition::getType)
                // ReducedRedundancy is ignored, because that condition ends when a pod has moved off its worker.
                .filter(type -> !type.equals(ConditionType.ReducedRedundancy.name()))
                .toList();
    }
}
