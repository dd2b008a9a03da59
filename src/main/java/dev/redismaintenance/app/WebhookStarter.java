package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8UncachedOptIns;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.drains.FailClosedMode;
import dev.redismaintenance.operator.drains.FailClosedWorkloadFinder;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.webhook.Webhook;
import dev.redismaintenance.webhook.WebhookSettings;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.smallrye.health.api.HealthType;
import io.smallrye.health.registry.HealthRegistries;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/** Starts the webhook if it is enabled. Otherwise none of its classes is loaded. */
@Singleton
final class WebhookStarter {
    private static final String PREFIX = "REDIS_MAINTENANCE_WEBHOOK_";
    private static final int DEFAULT_PORT = 8443;
    private static final int MAX_PORT = 65_535;

    private volatile Optional<Webhook> webhook = Optional.empty();

    void start(
            @Observes StartupEvent started,
            OperatorConfig config,
            KubernetesClient client,
            Informers informers,
            Kubernetes kubernetes,
            Instance<DisruptionPolicy> policy,
            OperatorMetrics metrics) {
        if (config.webhook().enabled()) {
            FailClosedMode mode = config.webhook().failClosed();
            FailClosedWorkloads workloads = mode == FailClosedMode.Never
                    ? FailClosedWorkloads.NONE
                    : new FailClosedWorkloadFinder(
                            mode,
                            new InformerPodsAndWorkers(informers),
                            kubernetes,
                            new Fabric8UncachedOptIns(client, informers.namespaces()));
            Webhook running = Webhook.start(
                    client, settings(config.webhook()), policy.get(), metrics.webhookAnswers(), workloads);
            webhook = Optional.of(running);
            HealthCheck check = () -> readiness(running.health());
            HealthRegistries.getRegistry(HealthType.READINESS).register("webhook", check);
        }
    }

    Webhook.Health health() {
        return webhook.map(Webhook::health).orElse(Webhook.Health.STARTING);
    }

    /**
     * This shutdown observer runs before all others, because the webhook keeps answering during its shutdown delay and
     * needs the rest of the operator for that.
     */
    void stop(@Observes @Priority(Interceptor.Priority.PLATFORM_BEFORE) ShutdownEvent ending, OperatorConfig config)
            throws InterruptedException {
        if (webhook.isPresent()) {
            try (Webhook running = webhook.get()) {
                running.leave(config.webhook().shutdownDelay());
            }
        }
    }

    static WebhookSettings settings(OperatorConfig.Webhook config) {
        return new WebhookSettings(
                required(config.namespace(), "NAMESPACE"),
                required(config.configuration(), "CONFIGURATION"),
                required(config.service(), "SERVICE"),
                required(config.secret(), "SECRET"),
                config.certificate().map(Path::of),
                config.host().orElse("0.0.0.0"),
                config.port()
                        .filter(text -> !text.startsWith("tcp://"))
                        .map(text -> port(text.strip()))
                        .orElse(DEFAULT_PORT),
                WebhookSettings.Timing.DEFAULT);
    }

    private static String required(Optional<String> value, String name) {
        return value.orElseThrow(() ->
                new IllegalArgumentException("The webhook is enabled, but " + PREFIX + name + " is empty. Set it."));
    }

    private static int port(String text) {
        if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > MAX_PORT) {
            throw new IllegalArgumentException(
                    PREFIX + "PORT is " + text + ". Set it to a number from 1 to " + MAX_PORT + ".");
        }
        return Integer.parseInt(text);
    }

    private static HealthCheckResponse readiness(Webhook.Health health) {
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("webhook").status(health.ready());
        health.problem().ifPresent(problem -> response.withData("problem", problem));
        return response.build();
    }
}
