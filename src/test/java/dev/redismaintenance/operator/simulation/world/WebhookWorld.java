package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DrainLoop;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.PodProtection;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** A {@link World} with the webhook's policy and the programs that stop pods. The namespace and the StatefulSet cache are annotated. */
public final class WebhookWorld implements ProtectedPods {
    public static final Duration REQUEST_FOR = Duration.ofSeconds(60);
    private static final String NAMESPACE = InMemoryKubernetes.NAMESPACE;

    public final World world;
    public final Set<String> scaledDown = new HashSet<>();
    /** Every change of a shard's primary, as the pod that has taken over. */
    public final List<String> promotions = new ArrayList<>();

    private boolean statefulSetDeleted;
    private int firstRequests;
    private MaintenanceLoop operator;
    private DrainLoop drains;
    private PodProtection policy;
    private Set<String> primaries;

    public WebhookWorld(Topology topology) {
        world = new World(topology);
        world.pods.template("v1");
        primaries = primaries();
        world.eachSecond(() -> {
            Set<String> now = primaries();
            now.stream().filter(pod -> !primaries.contains(pod)).forEach(promotions::add);
            primaries = now;
        });
        restartOperator();
    }

    /** Returns three shards on three workers, with each replica on another worker than its primary. */
    public static WebhookWorld ofThreeWorkers() {
        return new WebhookWorld(Topology.of(3, 1, 0)
                .onMachine("worker-0", "cache-0", "cache-4")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-3"));
    }

    public void restartOperator() {
        operator = world.operator();
        DrainSettings.Webhook webhook = new DrainSettings.Webhook(REQUEST_FOR, Set.of("kube-system"));
        DrainSettings settings =
                new DrainSettings(Set.of(DrainSettings.Trigger.values()), Duration.ofSeconds(5), Optional.of(webhook));
        drains = new DrainLoop(world.kubernetes, operator.memory(), settings, world.clock());
        policy = new PodProtection(
                this, world.kubernetes, operator.memory(), Runnable::run, () -> firstRequests++, world.clock());
    }

    public void deleteStatefulSet(boolean deleted) {
        statefulSetDeleted = deleted;
    }

    /** Returns how often the webhook has asked for an early check. */
    public int firstRequests() {
        return firstRequests;
    }

    public Set<String> primaries() {
        return new TreeSet<>(world.pods.known().stream()
                .filter(pod ->
                        world.cluster.up(pod) && !world.cluster.slots(pod).isEmpty())
                .toList());
    }

    @Override
    public Optional<PodFacts> find(String namespace, String name) {
        return world.pods.find(name).filter(pod -> namespace.equals(NAMESPACE));
    }

    @Override
    public boolean isKept(String namespace, PodFacts pod) {
        return !scaledDown.contains(pod.name());
    }

    @Override
    public boolean isLeaving(String kubernetesNode) {
        return world.pods.cordoned(kubernetesNode);
    }

    public Optional<String> ask(String pod, Disruption.Kind kind, boolean dryRun) {
        boolean drainable = kind == Disruption.Kind.CONTROLLER_DELETION
                && world.pods.find(pod).filter(p -> p.leave().drainable()).isPresent();
        return policy.refusal(new Disruption(NAMESPACE, pod, Optional.empty(), kind, dryRun, drainable));
    }

    /** Asks as the StatefulSet controller does, with a pod in the request whose label may be newer than the cache. */
    public Optional<String> askToDelete(String pod, boolean drainable) {
        return policy.refusal(new Disruption(
                NAMESPACE, pod, Optional.empty(), Disruption.Kind.CONTROLLER_DELETION, false, drainable));
    }

    /** Repeats a request for three minutes, and returns the last refusal. It returns empty as soon as the pod may go. */
    public Optional<String> insist(String pod, Disruption.Kind kind) {
        Optional<String> refusal = ask(pod, kind, false);
        for (int i = 0; i < 36 && refusal.isPresent(); i++) {
            seconds(5);
            refusal = ask(pod, kind, false);
        }
        return refusal;
    }

    public Optional<String> insist(String pod) {
        return insist(pod, Disruption.Kind.EVICTION);
    }

    /** Returns the refusal, or evicts the pod. The test fails if the cluster still needs it. */
    public Optional<String> evict(String pod) {
        Optional<String> refusal = ask(pod, Disruption.Kind.EVICTION, false);
        if (refusal.isEmpty()) {
            world.pods.scheduler().evictUnneeded(pod);
        }
        return refusal;
    }

    public List<String> on(String machine) {
        return world.pods.all().stream()
                .filter(p -> p.kubernetesNode().equals(Optional.of(machine)))
                .map(PodFacts::name)
                .toList();
    }

    public void drain(String machine) {
        world.pods.cordon(machine);
        until("drained " + machine, () -> {
            on(machine).forEach(this::evict);
            return on(machine).isEmpty();
        });
    }

    /** Acts once as the StatefulSet controller does, from the highest ordinal down. Returns whether the update is complete. */
    public boolean updateStep() {
        List<String> pods = world.pods.known().stream()
                .sorted(java.util.Comparator.reverseOrder())
                .toList();
        for (String name : pods) {
            PodFacts pod = world.pods.find(name).orElseThrow();
            if (world.pods.update().orElseThrow().outdated(pod)) {
                if (ask(name, Disruption.Kind.CONTROLLER_DELETION, false).isEmpty()) {
                    world.pods.scheduler().bind(name, world.pods.machineOf(name));
                    world.pods.scheduler().evictUnneeded(name);
                }
                return false;
            }
            if (!pod.ready()) {
                return false;
            }
        }
        return true;
    }

    public void second() {
        List<Machine> machines = new TreeSet<>(world.topology.machines().values())
                .stream().map(this::machine).toList();
        boolean requested =
                world.pods.all().stream().anyMatch(pod -> pod.leave().request().isPresent());
        DrainLoop.Asking asking = new DrainLoop.Asking(
                Set.copyOf(world.pods.known()),
                Set.of("cache"),
                requested,
                Map.of("cache", world.pods.update().orElseThrow()),
                scaledDown::contains,
                pod -> statefulSetDeleted);
        drains.see(machines);
        try {
            drains.reconcile(NAMESPACE, asking, machines);
        } catch (KubernetesException e) {
            throw new IllegalStateException(e);
        }
        world.turn(operator);
    }

    public void remindUpdates(Set<String> annotatedSets) throws KubernetesException {
        DrainLoop.Asking asking = new DrainLoop.Asking(
                Set.of(),
                annotatedSets,
                true,
                Map.of("cache", world.pods.update().orElseThrow()),
                pod -> false,
                pod -> false);
        drains.remindUpdates(
                NAMESPACE,
                asking,
                world.pods.all().stream()
                        .filter(pod -> pod.leave().request().isPresent())
                        .toList());
    }

    public Map<DrainLoop.Place, Duration> waiting() {
        return drains.waiting();
    }

    private Machine machine(String name) {
        Set<String> holders = world.kubernetes.cordon(name).map(Cordon::holders).orElse(Set.of());
        return new Machine(name, world.pods.cordoned(name), holders, Optional.empty(), world.kubernetes.declined(name));
    }

    public void seconds(int count) {
        for (int i = 0; i < count; i++) {
            second();
        }
    }

    public void until(String what, BooleanSupplier reached) {
        for (int i = 0; i < 900; i++) {
            if (reached.getAsBoolean()) {
                return;
            }
            second();
        }
        throw new AssertionError("not reached: " + what + "; "
                + world.kubernetes.names().stream()
                        .map(n -> n + ": " + world.ready(n) + " " + world.message(n))
                        .toList());
    }

    /** Waits until no maintenance and no request is left. */
    public void untilRestored() {
        until(
                "restored",
                () -> world.kubernetes.names().isEmpty()
                        && world.pods.all().stream()
                                .allMatch(pod -> pod.leave().request().isEmpty()
                                        && !pod.leave().drainable()));
    }
}
