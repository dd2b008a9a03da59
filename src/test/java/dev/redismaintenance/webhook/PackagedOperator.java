package dev.redismaintenance.webhook;

import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.tools.image.OperatorRun;
import dev.redismaintenance.tools.image.PodAccess;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Runs the packaged operator with the webhook. */
final class PackagedOperator {

    static final String PREFIX = "REDIS_MAINTENANCE_WEBHOOK_";

    private static final Path JAR = Path.of(System.getProperty("operator.jar", "target/quarkus-app/quarkus-run.jar"));

    private PackagedOperator() {}

    /**
     * Starts the operator, and does not wait for it. The API server calls the webhook once the operator has registered
     * itself.
     */
    static OperatorRun serving(Ground ground, InstalledWebhook installed, Path directory) throws IOException {
        int port = InstalledWebhook.freePort();
        installed.addEndpoint(port);
        return start(ground, installed, directory, Map.of(PREFIX + "PORT", String.valueOf(port)));
    }

    static OperatorRun start(Ground ground, InstalledWebhook installed, Path directory, Map<String, String> more)
            throws IOException {
        Map<String, String> environment =
                new HashMap<>(PodAccess.admin(ground.api).elsewhere(directory));
        environment.put("QUARKUS_OPERATOR_SDK_NAMESPACES", ground.namespace);
        environment.put("REDIS_MAINTENANCE_AUTOMATIC", "true");
        environment.putAll(Map.of(
                PREFIX + "ENABLED",
                "true",
                PREFIX + "NAMESPACE",
                installed.home,
                PREFIX + "CONFIGURATION",
                installed.name(ValidatingWebhookConfiguration.class),
                PREFIX + "SERVICE",
                installed.name(Service.class),
                PREFIX + "SECRET",
                installed.name(Secret.class),
                PREFIX + "HOST",
                ServiceProxy.HOST));
        environment.putAll(more);
        return OperatorRun.startJar(JAR, directory, environment);
    }
}
