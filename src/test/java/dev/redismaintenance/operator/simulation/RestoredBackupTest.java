package dev.redismaintenance.operator.simulation;

import static dev.redismaintenance.operator.simulation.world.InMemoryKubernetes.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the restore of a Kubernetes backup that was taken while the pods of worker-0 were in maintenance. The
 * maintenance has long ended when the backup is restored.
 */
class RestoredBackupTest {
    private final SimulatedNamespace namespace = new SimulatedNamespace(SimulatedNamespace.pairs(0, 1, 1, 2, 2, 0));
    private final Activities activities = new Activities(namespace);
    private final WatchedCluster cache = namespace.cluster("cache");

    /**
     * The kinds of Kubernetes objects that the backup restores. Each constant includes the objects of those before it.
     */
    enum Contents {
        PODS_RESOURCES,
        ALL_RESOURCES,
        SNAPSHOTS,
        LABELS_AND_REQUESTS
    }

    private record Backup(
            List<NodeMaintenance> resources,
            List<ConfigMap> snapshots,
            Map<String, Mark> marks,
            Map<String, StopRequest> requests) {}

    private Backup backUp() {
        Map<String, StopRequest> requests = new HashMap<>();
        namespace
                .pods
                .all()
                .forEach(pod -> pod.leave().request().ifPresent(request -> requests.put(pod.name(), request)));
        return new Backup(
                namespace.kubernetes.maintenances(NAMESPACE).stream()
                        .map(Serialization::clone)
                        .toList(),
                namespace.kubernetes.snapshotNames().stream()
                        .map(name -> Serialization.clone(namespace.kubernetes.map(name)))
                        .toList(),
                namespace.pods.marks(),
                requests);
    }

    private void restore(Backup backup, Contents contents) {
        if (contents.compareTo(Contents.SNAPSHOTS) >= 0) {
            backup.snapshots().forEach(namespace.kubernetes::put);
        }
        if (contents == Contents.LABELS_AND_REQUESTS) {
            backup.marks().forEach((pod, mark) -> namespace.pods.mark(pod, mark.drainable(false)));
            backup.requests().forEach((pod, request) -> namespace.pods.request(pod, Optional.of(request)));
        }
        for (NodeMaintenance m : backup.resources()) {
            m.setStatus(null);
            m.getMetadata().setOwnerReferences(List.of());
            if (contents != Contents.PODS_RESOURCES || !MaintenanceIntent.hasNodeName(m)) {
                namespace.kubernetes.createMaintenance(m);
            }
        }
    }

    private Backup backUpDrain() {
        namespace.start(activities.drain("worker-0"));
        namespace.within(30, "the release", () -> namespace.isDrainable("cache-0"));
        Backup backup = backUp();
        namespace.finishActivities(30);
        namespace.seconds(10);
        namespace.pods.uncordon("worker-0");
        namespace.finish(100);
        namespace.seconds(400);
        return backup;
    }

    private void assertEndsWithoutChange(Backup backup, Contents contents) {
        int changes = cache.servers.changeCount();
        int evictions = namespace.pods.scheduler().evictions().size();

        restore(backup, contents);
        namespace.within(20, "the end", () -> namespace.kubernetes.names().isEmpty());

        assertEquals(List.of(), cache.servers.changes().stream().skip(changes).toList());
        assertEquals(evictions, namespace.pods.scheduler().evictions().size());
        assertEquals(Map.of(), namespace.pods.marks());
        assertEquals(List.of(), namespace.kubernetes.snapshotNames());
    }

    @ParameterizedTest
    @EnumSource(Contents.class)
    void the_maintenances_of_a_drain_end_and_change_no_server(Contents contents) {
        assertEndsWithoutChange(backUpDrain(), contents);
    }

    @Test
    void a_role_that_has_changed_since_the_backup_stays() {
        Backup backup = backUpDrain();
        assertTrue(cache.servers.personFailsOver("cache-3"));
        namespace.seconds(30);

        assertEndsWithoutChange(backup, Contents.LABELS_AND_REQUESTS);

        assertTrue(cache.ownsSlots("cache-3"));
    }

    @Test
    void a_cordon_is_no_reason_for_them() {
        Backup backup = backUpDrain();
        namespace.pods.cordon("worker-0");

        assertEndsWithoutChange(backup, Contents.LABELS_AND_REQUESTS);
    }

    @ParameterizedTest
    @CsvSource({
        "ALL_RESOURCES,EVICTION",
        "SNAPSHOTS,EVICTION",
        "LABELS_AND_REQUESTS,EVICTION",
        "LABELS_AND_REQUESTS,CONTROLLER_DELETION"
    })
    void the_maintenance_of_a_single_pod_ends_too(Contents contents, Disruption.Kind kind) {
        namespace.start(
                kind == Disruption.Kind.EVICTION
                        ? activities.evict(List.of("cache-0"), Activities.RETRY)
                        : activities.update(cache));
        namespace.within(
                300, "the handover", () -> namespace.pods.closed().contains("cache-0") && !cache.ownsSlots("cache-0"));
        Backup backup = backUp();
        namespace.finish(200);
        assertTrue(cache.servers.personFailsOver("cache-3"));
        namespace.seconds(400);

        assertEndsWithoutChange(backup, contents);
    }

    @Test
    void a_persons_maintenance_goes_on_and_leaves_nothing_behind() {
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-0"));
        namespace.within(30, "the release", () -> namespace.isReleased("patch"));
        Backup backup = backUp();
        namespace.kubernetes.names().forEach(namespace.kubernetes::released);

        restore(backup, Contents.LABELS_AND_REQUESTS);
        namespace.within(30, "the release", () -> namespace.isReleased("patch"));
        assertEquals(1, cache.handovers().size());
        namespace.kubernetes.delete("patch");

        namespace.finish(100);
        assertTrue(cache.ownsSlots("cache-0"));
    }

    @Test
    void the_pods_of_a_worker_whose_maintenance_was_removed_by_force_get_their_roles_back() {
        namespace.kubernetes.apply("patch", null, spec -> spec.setNodeName("worker-0"));
        namespace.within(30, "the release", () -> namespace.isReleased("patch"));

        namespace.kubernetes.released("patch");
        namespace.kubernetes.names().forEach(namespace.kubernetes::orphan);

        namespace.within(60, "the end", () -> namespace.kubernetes.names().isEmpty());
        assertTrue(cache.ownsSlots("cache-0"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void a_lagging_cache_ends_no_maintenance_that_has_its_reason(int lag) {
        namespace.operators.replicas(2);
        namespace.operators.get(1).lag(lag);

        namespace.start(activities.drain("worker-0"));
        namespace.finishActivities(60);
        namespace.seconds(20);

        assertEquals(
                List.of("worker-0", "worker-0-cache-0", "worker-0-cache-5"),
                namespace.kubernetes.names().stream().sorted().toList());
        assertEquals(1, cache.handovers().size());
        assertFalse(cache.ownsSlots("cache-0"));
    }
}
