package dev.redismaintenance.app;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.drains.AdmissionCheckRunner;
import dev.redismaintenance.operator.drains.DrainCheckScheduler;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.StopRequestRecorder;
import dev.redismaintenance.operator.drains.EvictionAndUpdatePolicy;
import dev.redismaintenance.operator.loop.DrainPreview;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.sdk.InServiceKeeper;
import dev.redismaintenance.operator.sdk.InformerLifecycleEventSource;
import dev.redismaintenance.operator.sdk.MissingPermissions;
import dev.redismaintenance.operator.sdk.NodeMaintenanceReconciler;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.operator.sdk.PassQueueRunner;
import dev.redismaintenance.operator.sdk.SdkMetrics;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.server.FixedValkey;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import dev.redismaintenance.threads.SharedTimer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.javaoperatorsdk.operator.Operator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** The whole operator in this JVM, for one namespace: the SDK, the reconciler, the loop, with the ports wrapped if wanted. */
public final class RunningOperator implements AutoCloseable {
    /** How many snapshots that were made ahead of one pod it keeps, of those that nobody names. */
    public static final int SNAPSHOTS_KEPT = 2;
    private final Operator operator;
    private final Informers informers;
    private final Kubernetes port;
    private final MaintenanceLoop loop;
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<NodeMaintenance, Decision>> listeners = new CopyOnWriteArrayList<>();
    private final SharedTimer timer = new SharedTimer();
    private final ExecutorService questions = OperatorBeans.questions();
    private final ExecutorService labour = OperatorBeans.labour();

    public RunningOperator(KubernetesClient client, String namespace) {
        this(client, namespace, k -> k, s -> s, Pace.DEFAULT);
    }

    public RunningOperator(KubernetesClient client, String namespace, UnaryOperator<Kubernetes> kubernetes, UnaryOperator<Servers> servers, Pace pace) {
        this(client, namespace, kubernetes, servers, pace, Duration.ofSeconds(15));
    }

    public RunningOperator(KubernetesClient client, String namespace, UnaryOperator<Kubernetes> kubernetes, UnaryOperator<Servers> servers, Pace pace, Duration lease) {
        this(client, namespace, kubernetes, servers, pace, false, lease);
    }

    public RunningOperator(KubernetesClient client, String namespace, UnaryOperator<Kubernetes> kubernetes, UnaryOperator<Servers> servers, Pace pace, boolean heals) {
        this(client, namespace, kubernetes, servers, pace, heals, Duration.ofSeconds(15));
    }

    public RunningOperator(KubernetesClient client, String namespace, UnaryOperator<Kubernetes> kubernetes, UnaryOperator<Servers> servers, Pace pace,
            boolean heals, Duration lease) {
        this(client, new Informers(client, List.of(namespace), false), kubernetes, servers, pace, heals, lease, new JedisSlotWork());
    }

    private RunningOperator(KubernetesClient client, Informers informers, UnaryOperator<Kubernetes> kubernetes,
            UnaryOperator<Servers> servers, Pace pace, boolean heals, Duration lease, JedisSlotWork slotWork) {
        String namespace = informers.namespaces().get(0);
        this.informers = informers;
        port = kubernetes.apply(new Fabric8Kubernetes(client, informers));
        loop = new MaintenanceLoop(port, servers.apply(JedisServers.keepingConnections()),
                slotWork, questions, labour, this::decided, Clock.systemUTC(), pace, new OperatorSettings(true, heals,
                        SNAPSHOTS_KEPT, EvictionSettings.DEFAULT, Duration.ZERO),
                NamespaceLease.Candidate.named("test", lease, System::nanoTime));
        OperatorMetrics metrics = new OperatorMetrics(new SimpleMeterRegistry());
        MissingPermissions missing = new MissingPermissions(kubernetes.apply(new Fabric8Kubernetes(client)), loop.memory());
        operator = new Operator(o -> o.withKubernetesClient(client).withCloseClientOnStop(false)
                .withMetrics(new SdkMetrics(metrics, missing, loop::gone))
                .withReconciliationTerminationTimeout(Duration.ofSeconds(2)));
        InServiceKeeper keeper = new InServiceKeeper(kubernetes.apply(Fabric8Kubernetes.alwaysFresh(client, informers)));
        InformerLifecycleEventSource source = new InformerLifecycleEventSource(informers, keeper);
        PassQueueRunner passes = new PassQueueRunner(loop, client, metrics, missing, 8);
        operator.register(new NodeMaintenanceReconciler(loop, passes, source, timer), c -> c.settingNamespace(namespace));
        operator.start();
    }

    /** Starts one that lets Valkey 9.1 migrate atomically, as {@link FixedValkey} describes. */
    public static RunningOperator trustingValkey(KubernetesClient client, String namespace) {
        return trustingValkey(client, namespace, k -> k, s -> s, Pace.DEFAULT, Duration.ofSeconds(15));
    }

    public static RunningOperator trustingValkey(KubernetesClient client, String namespace, UnaryOperator<Kubernetes> kubernetes,
            UnaryOperator<Servers> servers, Pace pace, Duration lease) {
        return new RunningOperator(client, new Informers(client, List.of(namespace), false), kubernetes,
                real -> servers.apply(FixedValkey.pretendedBy(real)), pace, false, lease, FixedValkey.slotWork());
    }

    /** Starts one that also runs automatic maintenances, for the requests that {@link #webhook} has recorded. */
    public static RunningOperator automatic(KubernetesClient client, String namespace, Pace pace) {
        RunningOperator started = new RunningOperator(client, new Informers(client, List.of(namespace), true), k -> k, s -> s, pace, false,
                Duration.ofSeconds(15), new JedisSlotWork());
        DrainSettings settings = new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ofSeconds(5),
                Optional.of(new DrainSettings.Webhook(Duration.ofMinutes(6), Set.of())));
        AutomaticMaintenanceReconciler drains = new AutomaticMaintenanceReconciler(started.port, started.loop.memory(), settings,
                Clock.systemUTC());
        DrainCheckScheduler checks = new DrainCheckScheduler(new InformerPodsAndWorkers(started.informers), drains, started.loop.memory(),
                waiting -> { });
        started.timer.every(Duration.ofMillis(300), "the check for drains", checks::check);
        return started;
    }

    /** Returns what decides about the calls of the webhook. A test calls it in place of the API server. */
    public DisruptionPolicy webhook(KubernetesClient client) {
        InformerPodsAndWorkers source = new InformerPodsAndWorkers(informers);
        Clock clock = Clock.systemUTC();
        return new EvictionAndUpdatePolicy(source, port, loop.memory(),
                new StopRequestRecorder(port, source.freshWorkers(client), Runnable::run, clock), loop.releases()::objection,
                new AdmissionCheckRunner(Runnable::run, clock), clock);
    }

    public DrainPreview preview() {
        return loop.preview();
    }

    /** From now on this one is told each decision, before its step is carried out. */
    public void tell(BiConsumer<NodeMaintenance, Decision> one) {
        listeners.add(one);
    }

    private void decided(NodeMaintenance resource, Decision decision) {
        listeners.forEach(l -> l.accept(resource, decision));
        if (decision instanceof Decision.Act act) {
            steps.add(act.step().kind().name());
        }
    }

    /** The kinds of the steps that were taken so far, in their order. */
    public List<String> steps() {
        return List.copyOf(steps);
    }

    @Override
    public void close() {
        operator.stop();
        timer.close();
        // the SDK forgets this one when it stops (5.3.2); its look for ghosts would keep the whole operator and its client in memory for ever
        operator.getConfigurationService().getExecutorServiceManager().scheduledExecutorService().shutdownNow();
        loop.end(OperatorBeans.LAST_WORDS);
        questions.shutdownNow();
        labour.shutdownNow();
    }
}
