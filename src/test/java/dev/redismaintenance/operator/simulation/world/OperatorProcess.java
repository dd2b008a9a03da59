package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Knife;
import dev.redismaintenance.memory.MemorySlotWork;
import dev.redismaintenance.memory.Network;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DrainLoop;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.PodProtection;
import dev.redismaintenance.operator.loop.DrainPreview;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.underway.NamespaceLease;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** One life of the operator in a {@link SharedNamespace}: both loops and the webhook's policy, which share a memory and die together. */
final class OperatorProcess implements ProtectedPods {
    /** The default of the chart. */
    private static final Duration REQUEST_FOR = Duration.ofMinutes(6);

    private final SharedNamespace namespace;
    private final CallCounter counter;
    private final MaintenanceLoop loop;
    private final DrainLoop drains;
    private final PodProtection protection;

    OperatorProcess(SharedNamespace namespace, CallCounter counter) {
        this.namespace = namespace;
        this.counter = counter;
        // the last call throws instead of parking its thread; no catch or finally block gets a call through afterwards
        counter.bury();
        Clock clock = namespace.clock();
        Kubernetes api = CountedKubernetes.of(namespace.kubernetes, counter);
        Network network = new Network(
                namespace.clusters().stream().map(cluster -> cluster.servers).toList());
        loop = new MaintenanceLoop(
                api,
                new Knife(network.servers(), counter),
                network.slotWork(servers -> new MemorySlotWork(servers, counter, () -> afterGroup(servers))),
                Runnable::run,
                namespace.moves,
                (resource, decision) -> {},
                clock,
                Pace.DEFAULT,
                new OperatorSettings(false, false, 0),
                NamespaceLease.Candidate.named(
                        "process",
                        World.LEASE,
                        () -> Duration.between(Instant.EPOCH, clock.instant()).toNanos()));
        Optional<DrainSettings.Webhook> webhook = Optional.of(new DrainSettings.Webhook(REQUEST_FOR, Set.of()));
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ofSeconds(5), webhook);
        drains = new DrainLoop(api, loop.memory(), settings, clock);
        protection = new PodProtection(this, api, loop.memory(), Runnable::run, () -> {}, clock);
    }

    private void afterGroup(InMemoryCluster servers) {
        servers.tick();
        namespace.moves.afterGroup();
    }

    DrainPreview preview() {
        return loop.preview();
    }

    boolean isDead() {
        return counter.isCut();
    }

    /** Returns the webhook's refusal. A dead operator gives no answer, and the caller asks again. */
    Optional<String> refusal(PodFacts pod, Disruption.Kind kind) {
        boolean drainable =
                kind == Disruption.Kind.CONTROLLER_DELETION && pod.leave().drainable();
        Disruption request =
                new Disruption(InMemoryKubernetes.NAMESPACE, pod.name(), Optional.empty(), kind, false, drainable);
        List<String> refusals = new ArrayList<>();
        boolean answered = whileAlive(() -> {
            protection.refusal(request).ifPresent(refusals::add);
            return true;
        });
        return answered ? refusals.stream().findFirst() : Optional.of("no answer");
    }

    void checkPasswords() {
        List<PodFacts> pods = namespace.pods.all().stream()
                .filter(pod -> !pod.reach().passwords().isEmpty())
                .toList();
        whileAlive(() -> {
            loop.checkPasswords(Map.of(InMemoryKubernetes.NAMESPACE, pods));
            return true;
        });
    }

    void checkDrains(List<Machine> workers) {
        Map<String, UpdatePlan> updates = namespace.pods.all().stream()
                .flatMap(pod -> pod.reach().statefulSet().stream())
                .distinct()
                .collect(Collectors.toMap(
                        set -> set, set -> namespace.pods.update(set).orElseThrow()));
        boolean requested = namespace.pods.all().stream()
                .anyMatch(pod -> pod.leave().request().isPresent());
        DrainLoop.Asking asking = new DrainLoop.Asking(
                Set.copyOf(namespace.pods.known()), updates.keySet(), requested, updates, pod -> false, pod -> false);
        whileAlive(() -> {
            drains.see(workers);
            drains.reconcile(InMemoryKubernetes.NAMESPACE, asking, workers);
            return true;
        });
    }

    /** Returns whether the operator has let go of the resource. */
    boolean reconcile(String name) {
        return whileAlive(
                () -> loop.reconcile(InMemoryKubernetes.NAMESPACE, name).released());
    }

    private interface Work {
        boolean run() throws KubernetesException;
    }

    private boolean whileAlive(Work work) {
        try {
            return !isDead() && work.run() && !isDead();
        } catch (KubernetesException e) {
            throw new IllegalStateException(e);
        } catch (Error | RuntimeException e) {
            if (!isDead()) {
                throw e;
            }
            return false;
        }
    }

    @Override
    public Optional<PodFacts> find(String inNamespace, String name) {
        return namespace.pods.find(name);
    }

    @Override
    public boolean isKept(String inNamespace, PodFacts pod) {
        return true;
    }

    @Override
    public boolean isLeaving(String worker) {
        return namespace.worker(worker).isLeaving();
    }
}
