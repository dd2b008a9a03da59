package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.kubernetes.client.Fabric8ProtectedClusterApi;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.protection.AnnotationCheck;
import dev.redismaintenance.operator.protection.MissedHandoverReporter;
import dev.redismaintenance.operator.protection.ProtectedClusterCheck;
import dev.redismaintenance.operator.protection.ProtectionMonitor;
import dev.redismaintenance.operator.sdk.InformerHealth;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.operator.sdk.PassQueueRunner;
import dev.redismaintenance.threads.DaemonThreads;
import dev.redismaintenance.threads.SharedTimer;
import dev.redismaintenance.webhook.Webhook;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Starts the checks that show whether clusters are protected. */
@Singleton
final class ProtectionMonitorStarter {
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration ANNOTATION_TICK = Duration.ofSeconds(5);

    /**
     * Several clusters are checked in parallel, because a check spends most of its time waiting. It waits for the Redis
     * servers, and for three seconds if the API server cannot reach the webhook.
     */
    private static final int PARALLEL_CHECKS = 8;

    private final SharedTimer timer = new SharedTimer();

    /**
     * Runs the reporting of pods that stopped without a handover. The reporting can block on Redis servers that do not
     * answer, so it does not share a timer with the periodic checks of the clusters.
     */
    private final SharedTimer missedHandoverTimer = new SharedTimer();

    private final ThreadPoolExecutor checks = new ThreadPoolExecutor(
            PARALLEL_CHECKS,
            PARALLEL_CHECKS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            DaemonThreads.named("cluster-check"));

    void start(
            @Observes StartupEvent started,
            OperatorConfig config,
            Kubernetes kubernetes,
            Informers informers,
            ProtectedClusterApi api,
            MaintenanceLoop loop,
            PassQueueRunner passes,
            OperatorMetrics metrics,
            WebhookStarter webhook) {
        Clock clock = Clock.systemUTC();
        AnnotationCheck annotations =
                new AnnotationCheck(kubernetes, config.automatic(), clock, metrics::ineffectiveAnnotations);
        timer.every(
                ANNOTATION_TICK,
                "the check of annotations",
                () -> annotations.tick(informers.pods().all()));
        if (config.automatic()) {
            checks.allowCoreThreadTimeOut(true);
            ProtectedClusterCheck check = new ProtectedClusterCheck(
                    kubernetes, api, loop.preview(), OperatorBeans.drainSettings(config), clock);
            timer.every(
                    TICK,
                    "the check of protected clusters",
                    new ProtectionMonitor(
                            check,
                            checks,
                            metrics::verdicts,
                            passes::addRepair,
                            () -> whyNotReady(webhook.health(), informers))::tick);
            MissedHandoverReporter missed = new MissedHandoverReporter(
                    new InformerPodsAndWorkers(informers),
                    kubernetes,
                    api,
                    loop.preview()::cluster,
                    clock,
                    metrics::missedHandover);
            informers.pods().tell(missed::changed);
            missedHandoverTimer.every(TICK, "the report of missed handovers", missed::report);
        }
    }

    /** Asks what the two readiness checks ask. */
    private static Optional<String> whyNotReady(Webhook.Health webhook, Informers informers) {
        if (!webhook.ready()) {
            return webhook.problem();
        }
        return InformerHealth.lacking(informers.states()).stream()
                .findFirst()
                .map(watch -> "Its watch of " + watch.name() + " is " + watch.phase() + ".");
    }

    @Produces
    @Singleton
    static ProtectedClusterApi api(
            KubernetesClient client, Informers informers, ExtraMetadata extra, OperatorConfig config) {
        return new Fabric8ProtectedClusterApi(
                client, informers, extra, config.webhook().configuration());
    }

    void stop(@Observes ShutdownEvent ending) {
        timer.close();
        missedHandoverTimer.close();
        checks.shutdownNow();
    }
}
