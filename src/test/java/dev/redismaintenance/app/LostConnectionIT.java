package dev.redismaintenance.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Wire;
import dev.redismaintenance.tools.image.OperatorRun;
import dev.redismaintenance.tools.image.PodAccess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the packaged operator when its connection to the API server is lost. Only the packaged jar shows that Quarkus
 * and the Java Operator SDK really use our Kubernetes client and our readiness check. No Redis server runs.
 */
class LostConnectionIT {
    private static final Path JAR = Path.of(System.getProperty("operator.jar", "target/quarkus-app/quarkus-run.jar"));
    /**
     * The Kubernetes client replaces a watch by itself after five minutes. The test waits less than that, so it passes
     * only if the operator notices the lost connection.
     */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final ConditionFactory patiently = Awaitility.await().atMost(PATIENCE);

    @Test
    void the_operator_sees_a_new_maintenance_after_its_connections_died_silently_and_stays_ready_in_an_outage(
            @TempDir Path directory) throws Exception {
        try (Ground ground = new Ground(1);
                Wire wire =
                        new Wire(URI.create(ground.api.config().getMasterUrl()).getPort());
                OperatorRun operator = start(ground, wire, directory)) {
            operator.awaitReady(PATIENCE);

            wire.silence();
            new Maintenances(ground.client, ground.namespace).on("late", "cache-0");
            var late = ground.client
                    .resources(NodeMaintenance.class)
                    .inNamespace(ground.namespace)
                    .withName("late");
            patiently.until(() -> !late.get().getFinalizers().isEmpty());

            wire.down();
            HttpResponse<String> readiness = patiently.until(
                    () -> operator.get("/q/health/ready"),
                    answer -> answer.body().contains("CONNECTING"));
            assertEquals(200, readiness.statusCode());
            wire.up();
            patiently.until(() -> !operator.get("/q/health/ready").body().contains("CONNECTING"));
        }
    }

    private static OperatorRun start(Ground ground, Wire wire, Path directory) throws IOException {
        Map<String, String> environment =
                new HashMap<>(PodAccess.admin(ground.api).elsewhere(directory));
        environment.put("KUBERNETES_SERVICE_PORT", String.valueOf(wire.port()));
        environment.put("QUARKUS_OPERATOR_SDK_NAMESPACES", ground.namespace);
        return OperatorRun.startJar(JAR, directory, environment);
    }
}
