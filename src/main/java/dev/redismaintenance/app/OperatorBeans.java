package dev.redismaintenance.app;

import static io.quarkiverse.operatorsdk.runtime.Constants.QOSDK_USE_BUILDTIME_NAMESPACES;

import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.drains.AdmissionCheckRunner;
import dev.redismaintenance.operator.drains.DeletionCheck;
import dev.redismaintenance.operator.drains.DeletionDelay;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.drains.DisruptionRouter;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.StopRequestRecorder;
import dev.redismaintenance.operator.drains.EvictionAndUpdatePolicy;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.sdk.InServiceKeeper;
import dev.redismaintenance.operator.sdk.InformerHealth;
import dev.redismaintenance.operator.sdk.InformerLifecycleEventSource;
import dev.redismaintenance.operator.sdk.OperatorReadinessCheck;
import dev.redismaintenance.operator.sdk.MissingPermissions;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.operator.sdk.PassQueueRunner;
import dev.redismaintenance.operator.sdk.SdkMetrics;
import dev.redismaintenance.operator.sdk.WithoutMaxInterval;
import dev.redismaintenance.operator.underway.CountedSlotWork;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import dev.redismaintenance.threads.DaemonThreads;
import dev.redismaintenance.threads.OverflowingExecutor;
import dev.redismaintenance.threads.SharedTimer;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.monitoring.Metrics;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkiverse.operatorsdk.runtime.QuarkusConfigurationService;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;

/** Puts the operator together for Quarkus. */
final class OperatorBeans {
    /** How many servers are asked at the same time while all answer. */
    private static final int QUESTIONS = 16;

    /** How many releases are confirmed at the same time. A check mostly waits for the API server, unless the CPU is limited. */
    private static final int RELEASE_CHECKS = Runtime.getRuntime().availableProcessors() > 1 ? 16 : 4;
    /** Below what Kubernetes gives a pod to end by itself, 30 s where nothing else is said. */
    public static final Duration LAST_WORDS = Duration.ofSeconds(20);

    @Produces
    @Singleton
    Informers informers(KubernetesClient client, OperatorConfig config,
            @ConfigProperty(name = "quarkus.operator-sdk.namespaces") Optional<List<String>> namespaces) {
        List<String> served = served(client, namespaces.orElse(List.of()));
        Informers informers = new Informers(client, served, config.automatic());
        if (config.webhook().enabled() && served.isEmpty()) {
            informers.watchNamespaces(client);
        }
        if (config.automatic()) {
            informers.watchProtectedClusters(client);
        }
        return informers;
    }

    @Produces
    @Singleton
    ExtraMetadata extraMetadata(OperatorConfig config) {
        return ExtraMetadata.parse(config.createdLabels(), config.createdAnnotations());
    }

    @Produces
    @Singleton
    Kubernetes kubernetes(KubernetesClient client, Informers informers, ExtraMetadata extra) {
        return new Fabric8Kubernetes(client, informers, extra);
    }

    @Produces
    @Singleton
    @Readiness
    HealthCheck readiness(Informers informers) {
        return new OperatorReadinessCheck(informers::states, System::nanoTime);
    }

    @Produces
    @Singleton
    @Liveness
    HealthCheck liveness(Informers informers) {
        return () -> InformerHealth.liveness(informers.states());
    }

    @Produces
    @Singleton
    MaintenanceLoop loop(Kubernetes kubernetes, OperatorMetrics metrics, OperatorConfig config) {
        String process = Optional.ofNullable(System.getenv("HOSTNAME")).orElse("operator");
        return new MaintenanceLoop(kubernetes, JedisServers.keepingConnections(),
                new CountedSlotWork(new JedisSlotWork(), metrics::moved), questions(),
                labour(), metrics, Clock.systemUTC(), Pace.DEFAULT.withOverdue(config.overdueAfter()),
                new OperatorSettings(config.overrideGates(), config.healRestartedClusters(), config.snapshotsKept(),
                        config.rescheduleTimeout(), config.deleteAfterRefusedEviction(), config.waitForClientsSeconds()),
                NamespaceLease.Candidate.named(process, config.leaseDuration(), System::nanoTime));
    }

    @Produces
    @Singleton
    InformerLifecycleEventSource informerSource(KubernetesClient client, Informers informers, ExtraMetadata extra) {
        return new InformerLifecycleEventSource(informers, new InServiceKeeper(Fabric8Kubernetes.alwaysFresh(client, informers, extra)));
    }

    @Produces
    @Singleton
    SharedTimer timer(MaintenanceLoop loop, Informers informers) {
        SharedTimer timer = new SharedTimer();
        timer.every(Duration.ofMinutes(10), "the expiry of unused namespaces", loop.memory()::expire);
        timer.every(Duration.ofSeconds(2), "the check for outdated releases",
                () -> loop.releases().removeLeftovers(informers.pods().all()));
        return timer;
    }

    void stopTimer(@Disposes SharedTimer timer) {
        timer.close();
    }

    static DrainSettings drainSettings(OperatorConfig config) {
        return new DrainSettings(config.automaticTriggers(), Duration.ofSeconds(config.automaticCordonSeconds()),
                Optional.of(config.webhook()).filter(OperatorConfig.Webhook::enabled).map(OperatorBeans::webhookSettings));
    }

    static InformerPodsAndWorkers drainSource(Informers informers, OperatorConfig config) {
        return new InformerPodsAndWorkers(informers, Set.copyOf(config.automaticRemovalTaints().orElse(List.of())));
    }

    private static DrainSettings.Webhook webhookSettings(OperatorConfig.Webhook webhook) {
        return new DrainSettings.Webhook(Duration.ofSeconds(webhook.requestSeconds()),
                Set.copyOf(List.of("kube-system", webhook.namespace().orElse(""))));
    }

    @Produces
    @Singleton
    DisruptionPolicy disruptionPolicy(Kubernetes kubernetes, Informers informers, MaintenanceLoop loop, OperatorConfig config,
            KubernetesClient client) {
        Clock clock = Clock.systemUTC();
        InformerPodsAndWorkers source = drainSource(informers, config);
        StopRequestRecorder requests = new StopRequestRecorder(kubernetes, source.freshWorkers(client),
                Executors.newSingleThreadExecutor(DaemonThreads.named("leave-request")), clock);
        ExecutorService checks = Executors.newFixedThreadPool(RELEASE_CHECKS, DaemonThreads.named("release-check"));
        return new DisruptionRouter(source,
                new EvictionAndUpdatePolicy(source, kubernetes, loop.memory(), requests, loop.releases()::objection,
                        new AdmissionCheckRunner(checks, clock), clock),
                new DeletionDelay(new DeletionCheck(source, kubernetes, loop.shards(), requests, clock), checks, clock));
    }

    /**
     * As the SDK reads them; none for all. Where nobody sets any, the extension gives a word that stands for those of the reconcilers'
     * annotations, and ours name none.
     */
    public static List<String> served(KubernetesClient client, List<String> namespaces) {
        return namespaces.contains(Constants.WATCH_ALL_NAMESPACES) || namespaces.contains(QOSDK_USE_BUILDTIME_NAMESPACES) ? List.of()
                : namespaces.stream().map(ns -> ns.equals(Constants.WATCH_CURRENT_NAMESPACE) ? client.getNamespace() : ns).toList();
    }

    void end(@Disposes MaintenanceLoop loop) {
        loop.end(LAST_WORDS);
    }

    @Produces
    @Singleton
    OperatorMetrics metrics(MeterRegistry registry) {
        return new OperatorMetrics(registry);
    }

    @Produces
    @Singleton
    Metrics sdkMetrics(KubernetesClient client, OperatorMetrics metrics, MaintenanceLoop loop, ExtraMetadata extra) {
        return new SdkMetrics(metrics, new MissingPermissions(new Fabric8Kubernetes(client, extra), loop.memory()), loop::gone);
    }

    @Produces
    @Singleton
    PassQueueRunner passes(KubernetesClient client, OperatorMetrics metrics, MaintenanceLoop loop, ExtraMetadata extra,
                      @ConfigProperty(name = "quarkus.operator-sdk.concurrent-reconciliation-threads") int threads) {
        return new PassQueueRunner(loop, client, metrics, new MissingPermissions(new Fabric8Kubernetes(client, extra), loop.memory()),
                threads);
    }

    /** In place of the extension's own, for {@link WithoutMaxInterval}. */
    @Produces
    @ApplicationScoped
    Operator operator(QuarkusConfigurationService configuration, @Any Instance<Reconciler<? extends HasMetadata>> reconcilers) {
        Operator operator = new Operator(configuration);
        reconcilers.forEach(reconciler -> register(operator, configuration, reconciler));
        return operator;
    }

    private static <P extends HasMetadata> void register(Operator operator, QuarkusConfigurationService configuration, Reconciler<P> reconciler) {
        operator.register(reconciler, new WithoutMaxInterval<>(configuration.getConfigurationFor(reconciler), configuration));
    }

    /** Daemons as well: what they leave half-way, the next process goes on with. */
    public static ExecutorService labour() {
        return Executors.newCachedThreadPool(DaemonThreads.named("slots"));
    }

    /** Daemons: a question to a server that does not answer must not keep the process from ending. */
    public static ExecutorService questions() {
        return new OverflowingExecutor(QUESTIONS, DaemonThreads.named("question"));
    }
}
