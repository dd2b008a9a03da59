package dev.redismaintenance.kubernetes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.KubernetesException;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MaintenanceCacheTest {
    private final MaintenanceCache cache = new MaintenanceCache();
    private final AtomicInteger lists = new AtomicInteger();

    private static NodeMaintenance resource(String uid, int version) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder()
                .withNamespace("cache")
                .withName("patch")
                .withUid(uid)
                .withResourceVersion("" + version)
                .build());
        return m;
    }

    private List<String> versions(NodeMaintenance... listed) throws KubernetesException {
        return cache
                .in("cache", () -> {
                    lists.incrementAndGet();
                    return List.of(listed);
                })
                .stream()
                .map(m -> m.getMetadata().getResourceVersion())
                .toList();
    }

    @Test
    void a_namespace_is_listed_once_and_again_when_it_is_outdated() throws KubernetesException {
        assertEquals(List.of("1"), versions(resource("a", 1)));
        assertEquals(List.of("1"), versions());
        cache.outdate("cache");
        assertEquals(List.of(), versions());
        assertEquals(2, lists.get());
    }

    @Test
    void a_new_spec_is_a_later_generation_but_a_new_status_or_a_successor_is_not() {
        NodeMaintenance read = ofGeneration("a", 1, 1);
        assertFalse(cache.hasLaterGeneration(read));
        cache.put(ofGeneration("a", 2, 1));
        assertFalse(cache.hasLaterGeneration(read));
        cache.put(ofGeneration("a", 3, 2));
        assertTrue(cache.hasLaterGeneration(read));
        cache.put(ofGeneration("b", 4, 2));
        assertFalse(cache.hasLaterGeneration(read));
    }

    private static NodeMaintenance ofGeneration(String uid, int version, long generation) {
        NodeMaintenance m = resource(uid, version);
        m.getMetadata().setGeneration(generation);
        return m;
    }

    @Test
    void a_late_event_does_not_hide_a_write_of_this_process() throws KubernetesException {
        versions();
        cache.put(resource("a", 10));
        cache.put(resource("a", 9));
        assertEquals(List.of("10"), versions());
    }

    @Test
    void a_late_answer_does_not_bring_a_deleted_resource_back_but_its_successor_is_kept() throws KubernetesException {
        versions();
        cache.remove(resource("a", 5));
        cache.put(resource("a", 4));
        assertEquals(List.of(), versions());

        cache.put(resource("b", 6));
        cache.remove(resource("a", 5));
        assertEquals(List.of("6"), versions());
    }

    @Test
    void a_list_that_was_under_way_does_not_answer_a_later_doubt() throws KubernetesException {
        cache.in("cache", () -> {
            cache.outdate("cache");
            return List.of();
        });
        assertEquals(List.of("3"), versions(resource("a", 3)));
    }
}
