package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A maintenance proceeds although a sidecar is not ready, and names that container. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SideCarsIT {
    private static final String FINE = "example/exporter:1";

    private Scene scene;

    @BeforeAll
    void start() {
        scene = new Scene(
                "valkey:9.1",
                spec -> spec.pods(pod -> new PodBuilder(pod)
                        .editSpec()
                        .addNewContainer()
                        .withName("metrics")
                        .withImage(FINE)
                        .endContainer()
                        .endSpec()
                        .build()));
    }

    @AfterAll
    void stop() {
        scene.close();
    }

    @ParameterizedTest(name = "{1} has an image that is {0}")
    @CsvSource({
        Servers.MISSING + ", cache-0",
        Servers.CRASHING + ", cache-4",
        Servers.MISSING + ", cache-4",
        Servers.MISSING + ", cache-1",
        Servers.CRASHING + ", cache"
    })
    void a_side_car_that_is_not_up_is_no_obstacle_to_a_handover(String registry, String where) {
        List<String> pods = scene.cluster.pods().stream()
                .filter(pod -> pod.startsWith(where))
                .toList();
        pods.forEach(pod -> image(pod, registry + "exporter:1"));
        scene.awaitThat("not ready", () -> pods.stream().noneMatch(scene.cluster::isReady));
        int before = scene.steps().size();

        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        assertTrue(scene.servesSlots("cache-4"));
        List<String> steps = scene.steps().subList(before, scene.steps().size());
        assertFalse(steps.contains("MoveSlots"), steps::toString);
        assertTrue(events().stream().anyMatch(e -> e.contains(pods.get(0) + " (metrics)")), () -> "" + events());

        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
        pods.forEach(pod -> image(pod, FINE));
        scene.awaitThat("ready", () -> pods.stream().allMatch(scene.cluster::isReady));
        assertEquals(6, scene.cluster.pods().size());
    }

    private void image(String pod, String image) {
        Ground.edit(
                scene.ground.client.pods().inNamespace(scene.ground.namespace).withName(pod),
                (Pod p) -> new PodBuilder(p)
                        .editSpec()
                        .editMatchingContainer(c -> c.getName().equals("metrics"))
                        .withImage(image)
                        .endContainer()
                        .endSpec()
                        .build());
    }

    private List<String> events() {
        return scene.ground.client.v1().events().inNamespace(scene.ground.namespace).list().getItems().stream()
                .map(e -> e.getMessage())
                .toList();
    }
}
