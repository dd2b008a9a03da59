package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.UncachedOptIns;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.drains.AdmissionCheckRunner;
import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DeletionCall;
import dev.redismaintenance.operator.drains.DeletionCheck;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.drains.DisruptionRouter;
import dev.redismaintenance.operator.drains.DrainCheckScheduler;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.EvictionAndUpdatePolicy;
import dev.redismaintenance.operator.drains.FailClosedMode;
import dev.redismaintenance.operator.drains.FailClosedWorkloadFinder;
import dev.redismaintenance.operator.drains.StopRequestRecorder;
import dev.redismaintenance.operator.loop.DrainPreview;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.protection.ProtectedClusterCheck;
import dev.redismaintenance.operator.protection.ProtectionMonitor;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Simulates one operator process in a {@link SimulatedNamespace}, from its start until its death. Its components are wired
 * as in production: they share their in-memory state, and die together.
 */
public final class OperatorProcess {

    /**
     * The time that the webhook has for an answer: half of the chart's timeout. No simulated time passes during a call.
     */
    private static final Duration PATIENCE = Duration.ofMillis(1500);

    private final SimulatedNamespace namespace;
    private final CallCounter counter;
    private final LaggingCache cache;
    private final MaintenanceLoop loop;
    private final DrainCheckScheduler drains;
    private final DeletionCheck deletions;
    private final DisruptionPolicy policy;
    private final FailClosedWorkloadFinder failClosed;
    private Map<AutomaticMaintenanceReconciler.Place, Duration> waiting = Map.of();
    private final Function<ProtectionReports, ProtectionMonitor> monitors;
    private Optional<ProtectionMonitor> monitor = Optional.empty();
    private boolean frozen;

    /**
     * Starts the process.
     *
     * @param requestFor how long an eviction request stays valid if nobody repeats it
     */
    OperatorProcess(SimulatedNamespace namespace, CallCounter counter, Duration requestFor) {
        this.namespace = namespace;
        this.counter = counter;
        // The counter simulates a kill of the process at a chosen call. bury() makes that call throw instead of
        // blocking its thread forever. All later calls throw too, so catch and finally blocks can change nothing.
        counter.bury();
        Clock clock = namespace.world.clock();
        cache = new LaggingCache(namespace);
        Kubernetes api = cache.before(CountedKubernetes.of(namespace.kubernetes, counter));
        loop = namespace.world.operator(counter, api, Runnable::run, namespace.moves, this::afterGroup);
        Optional<DrainSettings.Webhook> webhook = Optional.of(new DrainSettings.Webhook(requestFor, Set.of()));
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ofSeconds(5), webhook);
        drains = new DrainCheckScheduler(
                cache,
                new AutomaticMaintenanceReconciler(api, loop.memory(), settings, clock),
                loop.memory(),
                now -> waiting = now);
        monitors = reports -> new ProtectionMonitor(
                new ProtectedClusterCheck(api, reports, loop.preview(), settings, clock),
                Runnable::run,
                latest -> reports.samples = latest,
                (in, pods) -> {},
                () -> reports.whyNotReady);
        failClosed = new FailClosedWorkloadFinder(FailClosedMode.Held, cache, api, new AllOptedIn(namespace));
        StopRequestRecorder requests = new StopRequestRecorder(
                api, worker -> WorkerDrainState.leaving(namespace.workers()).contains(worker), Runnable::run, clock);
        deletions = new DeletionCheck(cache, api, loop.shards(), requests, clock);
        policy = new DisruptionRouter(
                cache,
                new EvictionAndUpdatePolicy(
                        cache,
                        api,
                        loop.memory(),
                        requests,
                        loop.releases()::objection,
                        new AdmissionCheckRunner(Runnable::run, clock),
                        clock),
                (request, patience) -> CompletableFuture.completedFuture(answerAtOnce(request)));
    }

    /**
     * Answers the webhook call for a scale-down after a single check of the pod's shard. That call has too short a
     * timeout to wait for a failover.
     */
    private AdmissionResponse answerAtOnce(Disruption request) {
        return answer(open(request, PATIENCE), true).orElseThrow();
    }

    private static Optional<AdmissionResponse> answer(DeletionCall call, boolean last) {
        if (!call.isNeeded()) {
            return Optional.of(AdmissionResponse.allowed());
        }
        if (call.next() instanceof DeletionCall.Next.Answer answer) {
            return Optional.of(answer.response());
        }
        return last ? Optional.of(call.atEnd()) : Optional.empty();
    }

    /** Receives the call of the webhook for a deletion or a resize. */
    DeletionCall open(Disruption request, Duration patience) {
        return new DeletionCall(deletions, request, patience, namespace.world.clock());
    }

    /**
     * Checks once whether the webhook can answer a call that it keeps open. Returns empty if it cannot yet, or if the
     * process is frozen or dead.
     */
    Optional<AdmissionResponse> poll(DeletionCall call, boolean last) {
        List<AdmissionResponse> found = new ArrayList<>();
        whileRunning(() -> answer(call, last).ifPresent(found::add));
        return found.stream().filter(response -> runs()).findFirst();
    }

    private void afterGroup(InMemoryCluster servers) {
        servers.tick();
        namespace.moves.afterGroup();
    }

    /** From now on, the informers of this process report each change the given seconds late. */
    public void lag(int seconds) {
        cache.lag(seconds);
        cache.receive();
    }

    /**
     * Freezes or thaws the process. A frozen process does nothing and answers no call, but remains an endpoint of its
     * Service.
     */
    public void freeze(boolean isSo) {
        frozen = isSo;
    }

    DrainPreview preview() {
        return loop.preview();
    }

    boolean isDead() {
        return counter.isCut();
    }

    boolean runs() {
        return !frozen && !isDead();
    }

    Map<AutomaticMaintenanceReconciler.Place, Duration> waiting() {
        return waiting;
    }

    /** Returns the webhook's answer, or empty if the call fails. */
    Optional<Optional<String>> call(Disruption request) {
        List<Optional<String>> answers = new ArrayList<>();
        whileRunning(() -> answers.add(policy.answer(request, PATIENCE).join().refusal()));
        return answers.stream().filter(answer -> runs()).findFirst();
    }

    /** Runs the operator's timer tasks once, such as its checks for drains and for changed passwords. */
    void check() {
        whileRunning(() -> {
            cache.receive();
            List<PodFacts> pods = cache.pods(InMemoryKubernetes.NAMESPACE);
            loop.checkPasswords(Map.of(
                    InMemoryKubernetes.NAMESPACE,
                    pods.stream()
                            .filter(pod -> !pod.reach().passwords().isEmpty())
                            .toList()));
            loop.releases().removeLeftovers(Map.of(InMemoryKubernetes.NAMESPACE, pods));
            drains.check();
            monitor = monitor.or(() -> namespace.operators.reports().map(monitors));
            monitor.ifPresent(ProtectionMonitor::tick);
            namespace.operators.failClosed(failClosed);
        });
    }

    void runPasses(Runnable afterEach) {
        whileRunning(() -> {
            for (KubernetesException refusal : namespace.world.passes(loop, name -> true, afterEach)) {
                throw refusal;
            }
        });
    }

    private record AllOptedIn(SimulatedNamespace namespace) implements UncachedOptIns {

        @Override
        public boolean serves(String name) {
            return true;
        }

        @Override
        public Set<String> statefulSets(String name) {
            return Set.of();
        }

        @Override
        public List<PodFacts> pods(String name, Set<String> sets) {
            return namespace.pods.all();
        }

        @Override
        public List<NodeMaintenance> maintenances(String name) {
            return namespace.kubernetes.maintenances(name);
        }
    }

    private interface Work {
        void run() throws KubernetesException;
    }

    private void whileRunning(Work work) {
        try {
            if (runs()) {
                work.run();
            }
        } catch (KubernetesException e) {
            throw new IllegalStateException(e);
        } catch (Error | RuntimeException e) {
            if (!isDead()) {
                throw e;
            }
        }
    }

    int lagSeconds() {
        return cache.lag();
    }
}
