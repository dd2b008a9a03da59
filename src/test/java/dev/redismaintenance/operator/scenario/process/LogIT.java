package dev.redismaintenance.operator.scenario.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.PrintableTextIT;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.demo.OperatorProcess;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the packaged operator escapes control characters in a user's text, so that nobody can forge log lines.
 * Other Unicode characters must survive even in an ASCII locale.
 */
class LogIT {
    private static final String CONTROLS = new String(new int[] {0x1b, 0x7f, 0x9b, 0x2028, 0x202e}, 0, 5);
    private static final String REASON = "カーネル更新\r\nforged" + CONTROLS;
    /**
     * The expected text in the log. The log line repeats the message of a condition. In that message, the operator has
     * replaced the three characters that the API server refuses.
     */
    private static final String LOGGED = "カーネル更新\\r\\nforged\\u001b" + "\ufffd".repeat(3) + "\\u202e";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_reason_is_logged_in_utf8_on_one_line_with_its_control_characters_escaped(boolean json) throws Exception {
        assertTrue(OperatorProcess.available(), "the operator is not packaged: mvn package");
        // At level DEBUG, the operator SDK logs whole resources, including the user's text.
        Map<String, String> environment = Map.of(
                "LC_ALL",
                "C",
                "QUARKUS_LOG_CONSOLE_JSON_ENABLED",
                String.valueOf(json),
                "QUARKUS_LOG_CATEGORY__IO_JAVAOPERATORSDK__LEVEL",
                "DEBUG");
        try (Ground ground = new Ground(1);
                OperatorProcess operator =
                        OperatorProcess.start(ground.accountKubeconfig(), ground.namespace, environment)) {
            assertTrue(operator.awaitStarted(), () -> "it has ended, see " + operator.log());
            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            storeAsEarlierVersion(ground);
            maintenances.awaitReady("patch", Reason.InMaintenance);
            maintenances.delete("patch");
            maintenances.awaitGone("patch");
            assertTrue(operator.end(), "SIGTERM has to end it");
            String log = Files.readString(operator.log());
            assertEquals(
                    List.of(),
                    log.lines()
                            .filter(line -> line.startsWith("forged") || hasControl(line))
                            .toList());
            assertTrue(
                    log.contains(
                            json ? new ObjectMapper().writeValueAsString(LOGGED).replace("\"", "") : LOGGED),
                    log);
        }
    }

    /** The CRD refuses such a reason in a new resource, but an upgrade keeps those that are stored. */
    private static void storeAsEarlierVersion(Ground ground) throws IOException {
        PrintableTextIT.install(ground.client, false);
        try {
            Awaitility.await("the CRD without the rule")
                    .atMost(Duration.ofSeconds(60))
                    .ignoreException(KubernetesClientException.class)
                    .until(() -> ground.client.resource(request(ground)).create() != null);
        } finally {
            PrintableTextIT.install(ground.client, true);
        }
    }

    private static boolean hasControl(String line) {
        return line.chars().anyMatch(c -> CONTROLS.indexOf(c) >= 0);
    }

    private static NodeMaintenance request(Ground ground) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder()
                .withNamespace(ground.namespace)
                .withName("patch")
                .build());
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setNodeName("worker-1");
        m.getSpec().setReason(REASON);
        return m;
    }
}
