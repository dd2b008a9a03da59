package dev.redismaintenance.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.api.RawApi.Answer;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.Definitions;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests the rule against control characters on a real API server, which first has the definition without that rule. */
public class PrintableTextIT {
    private static final String REFUSAL = "write it in one line";

    @Test
    void a_new_reason_with_control_characters_is_refused_and_a_stored_one_hinders_nothing() throws IOException {
        try (ControlPlane server = ControlPlane.start();
                Installed installed = new Installed(server.client(), new RawApi(server.client(), "default"))) {
            RawApi api = installed.api();
            install(installed.client(), false);
            api.create(maintenance("stored", "two\nlines\033[2J")
                            .replace("name: stored", "name: stored, finalizers: [a.dev/test]"))
                    .expect(201);
            install(installed.client(), true);
            Awaitility.await("the rule")
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> api.tryCreate(maintenance("new", "\n")).code() == 422);

            for (int c : new int[] {
                0, '\t', '\r', 0x1b, 0x7f, 0x85, 0x9b, 0x61c, 0x200e, 0x200f, 0x2028, 0x2029, 0x202e, 0x2066, 0x2069
            }) {
                Answer answer = api.tryCreate(maintenance("new", "a" + (char) c + "b"));
                answer.refusedWith(REFUSAL);
                assertFalse(answer.message().contains(Character.toString(c)), answer::message);
            }
            api.tryCreate(maintenance("new", "Größe, 内核, שלום, a\u200db\u00a0\u202f"))
                    .expect(201);
            String everything = IntStream.concat(IntStream.range(0, 0x100), IntStream.range(0x2000, 0x2400))
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining());
            api.tryCreate(maintenance("new", PrintableText.of(everything))).expect(201);

            api.merge("stored", "{\"spec\": {\"mode\": \"Off\"}}").expect(200);
            NodeMaintenanceStatus status = new NodeMaintenanceStatus();
            status.setTarget("pod/cache-2");
            installed.applyStatus("stored", status);
            assertEquals("two\nlines\033[2J", installed.read("stored").getSpec().getReason());
            api.merge("stored", "{\"spec\": {\"reason\": \"another\\nline\"}}").refusedWith(REFUSAL);
            api.delete("stored").expect(200);
            api.merge("stored", "{\"metadata\": {\"finalizers\": null}}").expect(200);
            api.get("stored").expect(404);
        }
    }

    private static String maintenance(String name, String reason) {
        String escaped = reason.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining());
        return Installed.maintenance(name, "{podName: cache-2, reason: \"" + escaped + "\"}");
    }

    /** Installs the CRD. Without the rule, it stores a reason as earlier versions did. */
    public static void install(KubernetesClient client, boolean withRule) throws IOException {
        CustomResourceDefinition crd =
                Serialization.unmarshal(Files.readString(Crd.FILE), CustomResourceDefinition.class);
        if (!withRule) {
            crd.getSpec()
                    .getVersions()
                    .getFirst()
                    .getSchema()
                    .getOpenAPIV3Schema()
                    .getProperties()
                    .get("spec")
                    .getProperties()
                    .get("reason")
                    .getXKubernetesValidations()
                    .clear();
        }
        client.resource(crd).forceConflicts().serverSideApply();
        client.resource(crd).waitUntilCondition(Definitions::established, 60, TimeUnit.SECONDS);
    }
}
