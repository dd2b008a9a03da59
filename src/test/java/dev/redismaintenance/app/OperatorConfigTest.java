package dev.redismaintenance.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.drains.DrainSettings.Trigger;
import dev.redismaintenance.operator.drains.FailClosedMode;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.webhook.WebhookSettings;
import dev.redismaintenance.webhook.WebhookSettings.Timing;
import io.smallrye.config.ConfigValidationException;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The environment variables are an interface for users, so this test spells each of them out. */
class OperatorConfigTest {
    private static OperatorConfig read(Map<String, String> environment) throws IOException {
        Path properties = Path.of("src/main/resources/application.properties");
        return new SmallRyeConfigBuilder()
                .addDiscoveredConverters()
                .withSources(new EnvConfigSource(environment, EnvConfigSource.ORDINAL))
                .withSources(new PropertiesConfigSource(properties.toUri().toURL()))
                .withMapping(OperatorConfig.class)
                .build()
                .getConfigMapping(OperatorConfig.class);
    }

    @Test
    void without_variables_nothing_starts_by_itself_and_no_check_can_be_overridden() throws IOException {
        OperatorConfig config = read(Map.of());
        assertFalse(config.automatic());
        assertFalse(config.overrideGates());
        assertTrue(config.healRestartedClusters());
        assertEquals(Optional.empty(), config.rest().clusters());
        assertEquals(Set.of(Trigger.Cordon, Trigger.Removal), config.automaticTriggers());
        assertEquals(5, config.automaticCordonSeconds());
        assertEquals(Duration.ofHours(4), config.overdueAfter());
        assertEquals(Duration.ofSeconds(15), config.leaseDuration());
        assertEquals(0, config.snapshotsKept());
    }

    @Test
    void the_variables_of_maintenances_replace_the_defaults() throws IOException {
        OperatorConfig config = read(Map.of(
                "REDIS_MAINTENANCE_OVERRIDE_GATES", "true",
                "REDIS_MAINTENANCE_HEAL_RESTARTED_CLUSTERS", "false",
                "REDIS_MAINTENANCE_OVERDUE_AFTER", "90m",
                "REDIS_MAINTENANCE_LEASE_DURATION", "6s",
                "REDIS_MAINTENANCE_SNAPSHOTS_KEPT", "3"));
        assertTrue(config.overrideGates());
        assertFalse(config.healRestartedClusters());
        assertEquals(Duration.ofMinutes(90), config.overdueAfter());
        assertEquals(Duration.ofSeconds(6), config.leaseDuration());
        assertEquals(3, config.snapshotsKept());
    }

    @Test
    void automatic_drains_can_be_limited_to_removals() throws IOException {
        OperatorConfig config = read(Map.of(
                "REDIS_MAINTENANCE_AUTOMATIC", "true",
                "REDIS_MAINTENANCE_AUTOMATIC_TRIGGERS", "Removal",
                "REDIS_MAINTENANCE_AUTOMATIC_CORDON_SECONDS", "0"));
        assertTrue(config.automatic());
        assertEquals(Set.of(Trigger.Removal), config.automaticTriggers());
        assertEquals(0, config.automaticCordonSeconds());
    }

    @Test
    void labels_and_annotations_for_created_objects_are_read_as_whole_texts() throws IOException {
        OperatorConfig config = read(Map.of(
                "REDIS_MAINTENANCE_CREATED_LABELS", "{team: caches, tier: gold}",
                "REDIS_MAINTENANCE_CREATED_ANNOTATIONS", ""));

        assertEquals(Optional.of("{team: caches, tier: gold}"), config.createdLabels());
        assertEquals(Optional.empty(), config.createdAnnotations());
    }

    @Test
    void the_variables_of_the_rest_api_are_read() throws IOException {
        OperatorConfig.Rest rest = read(Map.of(
                        "REDIS_MAINTENANCE_REST_CLUSTERS", "clusters",
                        "REDIS_MAINTENANCE_REST_CERTIFICATE", "/certificate",
                        "REDIS_MAINTENANCE_REST_HOST", "127.0.0.1",
                        "REDIS_MAINTENANCE_REST_PORT", "9444"))
                .rest();
        assertEquals(Optional.of("clusters"), rest.clusters());
        assertEquals(Optional.of("/certificate"), rest.certificate());
        assertEquals(Optional.of("127.0.0.1"), rest.host());
        assertEquals(Optional.of("9444"), rest.port());
    }

    private static WebhookSettings webhook(String name, String value) throws IOException {
        Map<String, String> environment = new HashMap<>(Map.of(
                "REDIS_MAINTENANCE_WEBHOOK_NAMESPACE", "home",
                "REDIS_MAINTENANCE_WEBHOOK_CONFIGURATION", "configuration",
                "REDIS_MAINTENANCE_WEBHOOK_SERVICE", "service",
                "REDIS_MAINTENANCE_WEBHOOK_SECRET", "secret",
                "REDIS_MAINTENANCE_WEBHOOK_HOST", "127.0.0.1",
                "REDIS_MAINTENANCE_WEBHOOK_SERVICE_HOST", "10.96.0.9"));
        environment.put(name, value);
        return WebhookStarter.settings(read(environment).webhook());
    }

    @Test
    void the_variables_of_the_webhook_are_read_and_the_port_that_a_kubelet_sets_is_ignored() throws IOException {
        assertFalse(read(Map.of()).webhook().enabled());
        assertEquals(
                new WebhookSettings(
                        "home",
                        "configuration",
                        "service",
                        "secret",
                        Optional.of(Path.of("/tls")),
                        "127.0.0.1",
                        8443,
                        Timing.DEFAULT),
                webhook("REDIS_MAINTENANCE_WEBHOOK_CERTIFICATE", "/tls"));
        assertEquals(8444, webhook("REDIS_MAINTENANCE_WEBHOOK_PORT", "8444").port());
        assertEquals(
                8443,
                webhook("REDIS_MAINTENANCE_WEBHOOK_PORT", "tcp://10.96.0.9:443").port());
        OperatorConfig.Webhook changed = read(Map.of(
                        "REDIS_MAINTENANCE_WEBHOOK_ENABLED", "true",
                        "REDIS_MAINTENANCE_WEBHOOK_REQUEST_SECONDS", "30",
                        "REDIS_MAINTENANCE_WEBHOOK_FAIL_CLOSED", "Held",
                        "REDIS_MAINTENANCE_WEBHOOK_SHUTDOWN_DELAY", "9s"))
                .webhook();
        assertTrue(changed.enabled());
        assertEquals(30, changed.requestSeconds());
        assertEquals(FailClosedMode.Held, changed.failClosed());
        assertEquals(FailClosedMode.Protected, read(Map.of()).webhook().failClosed());
        assertEquals(Duration.ofSeconds(9), changed.shutdownDelay());
    }

    @ParameterizedTest
    @CsvSource({"SECRET, ''", "NAMESPACE, ''", "PORT, https", "PORT, 65536", "PORT, 0"})
    void a_missing_or_wrong_variable_of_the_webhook_is_refused_by_its_name(String name, String value) {
        String variable = "REDIS_MAINTENANCE_WEBHOOK_" + name;
        String message = assertThrows(IllegalArgumentException.class, () -> webhook(variable, value))
                .getMessage();
        assertTrue(message.contains(variable), message);
    }

    @Test
    void the_variables_of_evictions_by_the_operator_replace_the_defaults() throws IOException {
        OperatorConfig config = read(Map.of(
                "REDIS_MAINTENANCE_AUTOMATIC_REMOVAL_TAINTS", "example.com/a,b",
                "REDIS_MAINTENANCE_RESCHEDULE_TIMEOUT", "0s",
                "REDIS_MAINTENANCE_DELETE_AFTER_REFUSED_EVICTION", "false"));
        assertEquals(Optional.of(List.of("example.com/a", "b")), config.automaticRemovalTaints());
        assertEquals(Duration.ZERO, config.rescheduleTimeout());
        assertFalse(config.deleteAfterRefusedEviction());
    }

    @Test
    void the_wait_for_clients_is_read_and_one_out_of_range_is_refused() throws IOException {
        assertEquals(
                30,
                read(Map.of("REDIS_MAINTENANCE_WAIT_FOR_CLIENTS_SECONDS", "30")).waitForClientsSeconds());
        assertEquals(
                Duration.ofSeconds(30),
                new OperatorSettings(false, false, 0, Duration.ZERO, true, 30).waitForClients());
        Exception e = assertThrows(
                IllegalArgumentException.class, () -> new OperatorSettings(false, false, 0, Duration.ZERO, true, -1));
        assertTrue(e.getMessage().contains("operator.waitForClientsSeconds"), e.getMessage());
    }

    @Test
    void an_unknown_trigger_is_refused_by_its_name() {
        ConfigValidationException refusal = assertThrows(
                ConfigValidationException.class,
                () -> read(Map.of("REDIS_MAINTENANCE_AUTOMATIC_TRIGGERS", "Cordon,Reboot")));
        assertTrue(refusal.getMessage().contains("Reboot"), refusal.getMessage());
    }

    @Test
    void variables_that_the_kubelet_sets_for_a_service_do_not_prevent_the_start() throws IOException {
        OperatorConfig config = read(Map.of(
                "REDIS_MAINTENANCE_SERVICE_HOST", "10.96.0.7",
                "REDIS_MAINTENANCE_REST_PORT", "tcp://10.96.0.8:9443",
                "REDIS_MAINTENANCE_REST_PORT_9443_TCP_PROTO", "tcp"));
        assertEquals(Optional.empty(), config.rest().clusters());
    }
}
