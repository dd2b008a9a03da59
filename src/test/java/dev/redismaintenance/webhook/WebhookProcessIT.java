package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LonePod;
import dev.redismaintenance.tools.image.OperatorRun;
import io.fabric8.kubernetes.api.model.Secret;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The packaged operator serves the webhook. No Redis server runs. */
class WebhookProcessIT {
    private static final String PREFIX = PackagedOperator.PREFIX;

    private final int port = InstalledWebhook.freePort();
    private final ConditionFactory patiently =
            Awaitility.await().atMost(Duration.ofMinutes(3)).pollInterval(Duration.ofMillis(200));

    @Test
    void it_names_a_missing_secret_then_serves_and_still_answers_after_sigterm(@TempDir Path directory)
            throws Exception {
        try (Ground ground = new Ground(1);
                InstalledWebhook installed = new InstalledWebhook(ground.api, ground.namespace, "Fail")) {
            LonePod.pending(ground.client, ground.namespace, "web-0");
            installed.secret().delete();
            try (OperatorRun operator = start(ground, installed, directory, Map.of())) {
                patiently
                        .ignoreExceptions()
                        .until(() -> operator.get("/q/health/ready").body(), body -> body.contains("does not exist"));
                assertEquals(503, operator.get("/q/health/ready").statusCode());

                installed.replace(Secret.class);
                patiently.until(() -> operator.get("/q/health/ready").statusCode() == 200);
                installed.addEndpoint(port);
                patiently.until(
                        () -> installed.evict("web-0", true).getMessage(), message -> message.startsWith("no error"));
                String metrics = operator.get("/q/metrics").body();
                assertTrue(
                        metrics.contains("redis_maintenance_webhook_answers_total{outcome=\"Allowed\"} 1.0"), metrics);

                ProcessHandle.of(operator.pid()).orElseThrow().destroy();
                patiently.until(operator::log, log -> log.contains("until this pod has left its Service"));
                String answer = installed.evict("web-0", true).getMessage();
                assertTrue(answer.startsWith("no error"), answer);
                operator.end();

                assertTrue(operator.log().contains("does not exist"));
                assertFalse(operator.log()
                        .contains(
                                installed.clientConfig().getService().getPath().substring(1)));
                assertFalse(operator.log().contains("ERROR"), operator.log());
            }
        }
    }

    @Test
    void by_default_a_protected_statefulset_fails_closed_from_its_annotation_to_its_deletion(@TempDir Path directory)
            throws Exception {
        try (Ground ground = new Ground(1);
                InstalledWebhook installed = new InstalledWebhook(ground.api, ground.namespace);
                OperatorRun operator = start(ground, installed, directory, Map.of())) {
            var set = ground.client.resource("""
                    apiVersion: apps/v1
                    kind: StatefulSet
                    metadata: {name: cache, annotations: {redis-maintenance.dev/automatic: "true"}}
                    spec:
                      selector: {matchLabels: {app: cache}}
                      template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: server, image: valkey}]}}
                    """).inNamespace(ground.namespace);
            set.create();
            patiently.until(() -> installed.evict("cache-0", true).getMessage().contains("held.redis-maintenance.dev"));

            set.delete();

            patiently.until(() -> installed.second().get().getWebhooks().isEmpty());
            assertFalse(operator.log().contains("ERROR"), operator.log());
        }
    }

    private OperatorRun start(Ground ground, InstalledWebhook installed, Path directory, Map<String, String> more)
            throws IOException {
        Map<String, String> environment = new HashMap<>(more);
        environment.putAll(Map.of("QUARKUS_LOG_LEVEL", "DEBUG", PREFIX + "PORT", String.valueOf(port)));
        return PackagedOperator.start(ground, installed, directory, environment);
    }
}
