package dev.redismaintenance.kubernetes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.kubernetes.KubernetesException;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ApiReadCacheTest {
    private final EmbeddedApiServer api = EmbeddedApiServer.start();
    private final KubernetesClient client = api.client();
    private final Informers informers = new Informers(client, List.of(), false);
    private final ApiReadCache reads = new ApiReadCache(Optional.of(informers));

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

    private String read(ApiRequest<String> reader) throws KubernetesException {
        return reads.of(Informers.Kind.MAINTENANCES, "all", "cache", reader);
    }

    private void write() {
        reads.forget("cache", Set.of(Informers.Kind.MAINTENANCES));
    }

    @Test
    void a_read_is_kept_until_the_informer_reports_a_change() throws Exception {
        read(() -> "first");
        assertEquals("first", read(() -> "second"));
        informers.maintenanceChanged("cache", Optional.empty());
        assertEquals("third", read(() -> "third"));
    }

    @Test
    void a_read_that_was_under_way_during_a_write_is_not_kept() throws Exception {
        read(() -> {
            write();
            return "before the write";
        });
        assertEquals("after the write", read(() -> "after the write"));
    }

    @Test
    void a_slow_read_does_not_replace_the_result_of_one_that_began_after_a_write() throws Exception {
        read(() -> {
            write();
            read(() -> "after the write");
            return "before the write";
        });
        assertEquals("after the write", read(() -> "another request"));
    }
}
