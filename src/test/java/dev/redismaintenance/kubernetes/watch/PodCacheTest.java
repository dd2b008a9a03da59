package dev.redismaintenance.kubernetes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PodCacheTest {
    private final List<String> changes = new ArrayList<>();
    private final PodCache cache = new PodCache(
            (namespace, name, pod) -> changes.add(pod.map(PodFacts::name).orElse("gone")));
    private final ItemStore<Pod> store = cache.cache().store(Optional.empty(), () -> true);

    private static PodBuilder pod(String name, String image, String... args) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("cache")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("main")
                .withImage(image)
                .withArgs(args)
                .endContainer()
                .endSpec();
    }

    private static PodBuilder ownedBy(String kind, String name, PodBuilder pod) {
        return pod.editMetadata()
                .addNewOwnerReference()
                .withApiVersion("apps/v1")
                .withKind(kind)
                .withName(name)
                .withController(true)
                .endOwnerReference()
                .endMetadata();
    }

    private void put(PodBuilder builder) {
        Pod pod = builder.build();
        store.put(store.getKey(pod), pod);
    }

    @Test
    void a_pod_that_was_written_lags_until_a_direct_read_finds_the_cache_up_to_date() {
        PodBuilder server = pod("cache-0", "valkey/valkey:9.1");
        put(server);
        cache.written("cache", "cache-0", Optional.empty());
        server.editMetadata()
                .addToLabels("written", "yes")
                .endMetadata()
                .editSpec()
                .withNodeName("worker-1")
                .endSpec();
        cache.read("cache", "cache-0", () -> Optional.of(server.build()));
        assertEquals(Set.of("cache-0"), cache.lagging("cache"));
        put(server);
        cache.read("cache", "cache-0", () -> Optional.of(server.build()));
        assertEquals(Set.of(), cache.lagging("cache"));
    }

    @Test
    void a_pod_that_was_written_lags_until_the_cache_has_the_version_of_the_last_write() {
        PodBuilder server = pod("cache-0", "valkey/valkey:9.1");
        cache.written("cache", "cache-0", Optional.of("100"));
        cache.written("cache", "cache-0", Optional.of("99"));

        put(server.editMetadata().withResourceVersion("99").endMetadata());
        assertEquals(Set.of("cache-0"), cache.lagging("cache"));

        put(server.editMetadata().withResourceVersion("101").endMetadata());
        assertEquals(Set.of(), cache.lagging("cache"));
    }

    @Test
    void nothing_is_kept_of_an_unrelated_pod_and_its_changes_do_not_count() {
        put(pod("web", "registry.example/redis-team/shop:1", "--redis-url=redis://cache:6379"));
        put(pod("web", "shop:2"));
        assertEquals(0, store.size());
        store.remove("cache/web");
        assertEquals(List.of(), changes);
    }

    @Test
    void a_pod_is_kept_for_its_image_its_command_its_port_or_anything_of_this_operator() {
        put(pod("image", "bitnami/redis-cluster:8"));
        put(pod("command", "own:1", "exec /bin/valkey-server /conf"));
        put(pod("port", "own:1")
                .editSpec()
                .editFirstContainer()
                .addNewPort()
                .withContainerPort(6379)
                .endPort()
                .endContainer()
                .endSpec());
        put(pod("gate", "own:1")
                .editSpec()
                .addNewReadinessGate(PodReader.IN_SERVICE)
                .endSpec());
        put(pod("annotation", "own:1")
                .editMetadata()
                .addToAnnotations(AutomaticOptIn.ANNOTATION, "true")
                .endMetadata());
        put(pod("label", "own:1")
                .editMetadata()
                .addToLabels(MarkText.LABEL, "true")
                .endMetadata());
        assertEquals(List.of("image", "command", "port", "gate", "annotation", "label"), changes);
    }

    @Test
    void a_change_of_a_server_pod_counts_only_if_a_maintenance_reads_the_field() {
        put(pod("cache-0", "valkey:9"));
        put(pod("cache-0", "valkey:9")
                .editMetadata()
                .addToAnnotations("scraped", "now")
                .endMetadata());
        assertEquals(List.of("cache-0"), changes);
        put(pod("cache-0", "valkey:9").withNewStatus().withPodIP("127.0.0.2").endStatus());
        store.remove("cache/cache-0");
        assertEquals(List.of("cache-0", "cache-0", "gone"), changes);
    }

    @Test
    void a_pod_that_shows_no_sign_is_kept_once_its_name_or_its_controller_is_followed() {
        cache.follow("cache", "bare");
        cache.follow("cache", new Reach.Controller("StatefulSet", "shard-1", true));
        put(pod("bare", "own:1"));
        put(ownedBy("StatefulSet", "shard-2", pod("shard-2-0", "own:1")));
        put(pod("web", "own:1"));
        assertEquals(List.of("bare", "shard-2-0"), changes);
    }

    @Test
    void a_thousand_names_and_controllers_without_a_pod_are_forgotten_and_each_counts_as_a_change() {
        for (int i = 0; i < 1000; i++) {
            cache.follow("cache", "gone-" + i);
            cache.follow("cache", new Reach.Controller("Deployment", "gone-" + i, false));
        }
        cache.expire();
        assertEquals(List.of(), changes);
        cache.expire();
        assertEquals(2000, changes.size());
        put(pod("gone-7", "own:1"));
        put(ownedBy("Deployment", "gone-7", pod("other", "own:1")));
        assertEquals(List.of(), cache.in("cache"));
    }

    @Test
    void a_name_or_a_controller_stays_followed_while_it_has_a_pod_or_is_asked_for() {
        Reach.Controller set = new Reach.Controller("StatefulSet", "shard", true);
        cache.follow("cache", set).set(true);
        cache.follow("cache", "bare");
        put(pod("bare", "own:1"));
        put(ownedBy("StatefulSet", "shard", pod("shard-0", "own:1")));
        for (int i = 0; i < 3; i++) {
            cache.follow("cache", "awaited");
            cache.expire();
        }
        put(pod("awaited", "own:1"));
        assertEquals(List.of("bare", "shard-0", "awaited"), changes);
        assertTrue(cache.follow("cache", set).get());
    }

    @Test
    void the_informer_of_one_namespace_does_not_see_the_pods_of_another() {
        put(pod("cache-0", "valkey:9"));
        assertEquals(
                List.of(),
                cache.cache().store(Optional.of("other"), () -> true).values().toList());
        assertEquals(
                List.of("cache/cache-0"),
                cache.cache()
                        .store(Optional.of("cache"), () -> true)
                        .values()
                        .map(store::getKey)
                        .toList());
    }

    @Test
    void an_informer_that_was_replaced_changes_nothing() {
        put(pod("cache-0", "valkey:9"));
        ItemStore<Pod> replaced = cache.cache().store(Optional.empty(), () -> false);
        replaced.remove("cache/cache-0");
        replaced.put("cache/cache-1", pod("cache-1", "valkey:9").build());
        assertEquals(List.of("cache-0"), changes);
    }

    @Test
    void a_pod_that_was_read_before_the_informer_reports_it_counts_as_a_change_once() {
        cache.follow("cache", "cache-0");
        cache.offer(pod("cache-0", "valkey:9").build());
        put(pod("cache-0", "valkey:9"));
        assertEquals(List.of("cache-0"), changes);
    }

    @Test
    void a_read_that_ends_after_the_deletion_does_not_bring_the_pod_back() {
        cache.follow("cache", "cache-0");
        put(pod("cache-0", "valkey:9"));
        store.remove("cache/cache-0");
        cache.offer(pod("cache-0", "valkey:9").build());
        assertEquals(List.of(), cache.in("cache"));
    }
}
