package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.Disruption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Wraps a {@link SimulatedNamespace} with one cluster, for tests that send requests one by one and check each answer. */
public final class SingleCluster {

    public static final Duration REQUEST_FOR = Duration.ofSeconds(60);

    public final World world;
    public final SimulatedNamespace namespace;
    public final Set<String> scaledDown;
    /** The pods that have taken over as the primary of a shard, with one entry for each change of a primary. */
    public final List<String> promotions = new ArrayList<>();

    private Set<String> primaries;

    public SingleCluster(Topology topology) {
        world = new World(topology);
        namespace = new SimulatedNamespace(world);
        namespace.operators.requestFor(REQUEST_FOR);
        scaledDown = namespace.scaledDown;
        primaries = primaries();
    }

    /** Returns three shards on three workers, with each replica on another worker than its primary. */
    public static SingleCluster ofThreeWorkers() {
        return new SingleCluster(Topology.of(3, 1, 0)
                .onMachine("worker-0", "cache-0", "cache-4")
                .onMachine("worker-1", "cache-1", "cache-5")
                .onMachine("worker-2", "cache-2", "cache-3"));
    }

    public void restartOperator() {
        namespace.operators.kill(0);
    }

    public void deleteStatefulSet(boolean deleted) {
        namespace.deleteStatefulSet(deleted);
    }

    public Set<String> primaries() {
        return new TreeSet<>(world.pods.known().stream()
                .filter(pod ->
                        world.cluster.up(pod) && !world.cluster.slots(pod).isEmpty())
                .toList());
    }

    public Optional<String> ask(String pod, Disruption.Kind kind, boolean dryRun) {
        return namespace.refusal(pod, kind, dryRun);
    }

    /**
     * Repeats a request for three minutes, and returns the last refusal. Returns empty as soon as the webhook allows
     * the pod to stop.
     */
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

    /** Evicts the pod, or returns the webhook's refusal. The test fails if the cluster still needs the evicted pod. */
    public Optional<String> evict(String pod) {
        Optional<String> refusal = ask(pod, Disruption.Kind.EVICTION, false);
        if (refusal.isEmpty()) {
            stop(pod);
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
                    stop(name);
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
        namespace.second();
        Set<String> now = primaries();
        now.stream().filter(pod -> !primaries.contains(pod)).forEach(promotions::add);
        primaries = now;
    }

    private void stop(String pod) {
        namespace.clusterOf(pod).assertCanDoWithout(pod);
        world.pods.scheduler().evictUnneeded(pod);
    }

    public Map<AutomaticMaintenanceReconciler.Place, Duration> waiting() {
        return namespace.operator().waiting();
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

    /** Waits until no maintenance is left, and no pod is marked as waiting for its eviction or update. */
    public void untilRestored() {
        until(
                "restored",
                () -> world.kubernetes.names().isEmpty()
                        && world.pods.all().stream().allMatch(pod -> pod.leave().equals(DisruptionApproval.NONE)));
    }
}
