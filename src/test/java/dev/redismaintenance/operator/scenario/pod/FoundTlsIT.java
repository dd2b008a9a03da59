package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.TestCertificates;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Tests that the operator finds the TLS certificates by itself when a maintenance has no connection settings. The
 * servers are real, and require a client certificate.
 */
class FoundTlsIT {
    private static void replaceCertificates(Scene scene) {
        // The certificates are created before the edit. keytool starts two JVMs, which can exceed the time limit of an
        // edit on a busy machine.
        Map<String, String> other = TestCertificates.forNames("other.test").secretData();
        Ground.edit(
                scene.ground
                        .client
                        .secrets()
                        .inNamespace(scene.ground.namespace)
                        .withName("cache-tls"),
                secret -> new SecretBuilder(secret).withData(other).build());
    }

    @Core
    @Test
    void the_files_of_the_pod_are_found_and_those_that_last_worked_outlast_a_new_authority() {
        try (Scene scene = new Scene("valkey/valkey:9.1", ClusterSpec::tls).withLedger()) {
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);

            replaceCertificates(scene);
            scene.maintenances.delete("patch");

            scene.maintenances.awaitGone("patch");
            scene.assertRestored();
        }
    }

    @Test
    void a_server_that_the_mounted_authority_does_not_vouch_for_is_refused() {
        try (Scene scene =
                new Scene("redis:8.0", spec -> spec.replicasPerPrimary(0).tls())) {
            replaceCertificates(scene);

            scene.maintenances.on("patch", "cache-1");

            scene.maintenances.awaitStalled("patch", Reason.TlsMismatch);
            String message = scene.maintenances
                    .condition("patch", ConditionType.Ready)
                    .orElseThrow()
                    .getMessage();
            assertTrue(message.contains("not signed by a trusted authority"), message);
            assertTrue(
                    message.contains("from the Secret cache-tls. A server keeps those with which it was started"),
                    message);
            assertEquals(List.of(), scene.steps());
        }
    }
}
