package dev.redismaintenance.kubernetes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.EmbeddedApiServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the change counter that the informers keep for each namespace. While it stays the same, the operator reuses an
 * earlier read of that namespace. The test uses fabric8's mock of the API server.
 */
class InformersTest {
    private final EmbeddedApiServer api = EmbeddedApiServer.start();
    private final KubernetesClient client = api.client();
    private final Informers informers = new Informers(client, List.of(), false);

    @BeforeEach
    void start() throws InterruptedException {
        InformerState watching =
                new InformerState("nodemaintenances", Optional.empty(), false, InformerState.Phase.WATCHING);
        informers.start(() -> List.of(watching), (namespace, pod) -> {}, Duration.ofSeconds(60));
    }

    @AfterEach
    void stop() {
        informers.stop();
        client.close();
        api.close();
    }

    private long version(String namespace) {
        return informers.version(Informers.Kind.MAINTENANCES, namespace).orElseThrow();
    }

    @Test
    void a_version_that_is_in_use_changes_only_with_its_own_namespace() {
        long before = version("cache");
        for (int i = 0; i < 3; i++) {
            informers.maintenanceChanged("other", Optional.empty());
            informers.expire();
            assertEquals(before, version("cache"));
        }
        informers.maintenanceChanged("cache", Optional.empty());
        assertNotEquals(before, version("cache"));
    }

    @Test
    void the_version_of_a_cluster_changes_with_its_own_pods_and_with_workers_but_not_with_its_neighbour() {
        Set<String> pods = Set.of("cache-0", "cache-1");
        List<Long> first = informers.versions("cache", pods);
        informers.maintenanceChanged("cache", Optional.of("queue-0"));
        informers.maintenanceChanged("cache", Optional.empty());
        assertEquals(first, informers.versions("cache", pods));
        informers.maintenanceChanged("cache", Optional.of("cache-1"));
        List<Long> second = informers.versions("cache", pods);
        assertNotEquals(first, second);
        informers.maintenanceChanged("cache", Optional.of(""));
        assertNotEquals(second, informers.versions("cache", pods));
    }

    @Test
    void the_versions_of_a_thousand_unused_namespaces_are_forgotten_and_never_come_back() {
        List<String> namespaces =
                IntStream.range(0, 1000).mapToObj(i -> "deleted-" + i).toList();
        Set<Long> before = namespaces.stream().map(this::version).collect(Collectors.toSet());
        informers.expire();
        informers.expire();
        assertTrue(namespaces.stream().map(this::version).noneMatch(before::contains));
    }
}
