package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.loop.ReconciliationListener;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Simulates a namespace with Redis clusters and whole operator processes, on top of a {@link World}. As in production,
 * the processes learn of work only through resources and the webhook's requests. The clusters share the workers, the
 * Kubernetes API, and the Lease that the operator uses as a lock.
 *
 * <p>Each simulated second has three steps. First the simulated tools and people act. Then each process reconciles each
 * worker and each cluster once. Finally the servers advance. The rules of {@link WatchedCluster} and
 * {@link DeadlockCheck} are checked after each step. The test fails if a pod stops that its cluster still needs.
 */
public final class SimulatedNamespace {
    /** The names of the clusters and their StatefulSets, in order. */
    private static final List<String> NAMES = List.of("cache", "queue", "store");

    public final World world;
    public final OperatorPods operators = new OperatorPods(this);
    public final Set<String> scaledDown = new HashSet<>();
    /** Maps a worker to the reason why it cannot be drained. A test fills this map in place of the operator's check. */
    public final Map<String, String> notDrainable = new TreeMap<>();

    public ScaleDown scaleDown = new ScaleDown(false);

    /** Whether the StatefulSets have the update strategy Recreate. */
    public boolean recreates;

    public final Pods pods;
    public final InMemoryKubernetes kubernetes;
    public final PausableMigrationExecutor moves = new PausableMigrationExecutor();

    private final List<WatchedCluster> clusters = new ArrayList<>();
    private final Set<String> workers = new TreeSet<>();
    private final Set<String> tainted = new HashSet<>();
    private final Set<String> withDeadline = new HashSet<>();
    private final Set<String> noticed = new HashSet<>();
    private final Map<String, String> refusals = new TreeMap<>();

    private final DeadlockCheck circles = new DeadlockCheck();
    private final List<ReconciliationListener> listeners = new ArrayList<>();
    /**
     * Counts for each pod the seconds that it has been on its worker. A pod can start on a worker that the operator has
     * already allowed to go down. The checks give the operator the lag of its cache plus one second to notice such a
     * pod.
     */
    private Map<String, Integer> turnsOnWorker = Map.of();

    private boolean control;
    private Optional<Runnable> otherChecks = Optional.empty();
    private BiConsumer<Disruption, Optional<String>> answers = (request, refusal) -> {};

    private final Map<String, Consumer<InMemoryCluster>> defects = new TreeMap<>();
    private final List<Activity> activities = new ArrayList<>();
    private boolean annotated = true;
    private boolean statefulSetDeleted;

    public SimulatedNamespace(Topology... topologies) {
        this(List.of(topologies), Flavour.VALKEY_9, Timing.PROMPT);
    }

    /** The pods of the topologies get the names of their clusters. The scheduler keeps the pods of a shard apart where it can. */
    public SimulatedNamespace(List<Topology> topologies, Flavour flavour, Timing timing) {
        this(new World(topologies.get(0), flavour, timing));
        pods.lookLikeServers();
        for (int i = 1; i < topologies.size(); i++) {
            Topology topology = topologies.get(i).named(NAMES.get(i));
            watch(NAMES.get(i), topology, world.add(NAMES.get(i), topology, flavour, timing));
        }
        clusters.forEach(cluster -> cluster.topology.shards().forEach(pods.scheduler()::keepApart));
    }

    SimulatedNamespace(World world) {
        this.world = world.watchedBy(new ReconciliationListener() {
            @Override
            public void decided(NodeMaintenance resource, Decision decision) {
                circles.planned(resource.getMetadata().getName(), decision.message());
                listeners.forEach(listener -> listener.decided(resource, decision));
            }

            @Override
            public void repairStep(Step step) {
                listeners.forEach(listener -> listener.repairStep(step));
            }
        });
        pods = world.pods;
        kubernetes = world.kubernetes;
        watch(NAMES.get(0), world.topology, world.cluster);
    }

    private void watch(String name, Topology topology, InMemoryCluster servers) {
        pods.template(name, "v1");
        workers.addAll(topology.machines().values());
        clusters.add(new WatchedCluster(name, topology, servers, pods));
    }

    /**
     * Returns a cluster with one replica for each shard. The arguments are pairs of worker numbers, one pair for each
     * shard: first the worker of the primary, then the worker of the replica.
     */
    public static Topology pairs(int... workers) {
        int shards = workers.length / 2;
        Topology topology = Topology.of(shards, 1, 0);
        for (int i = 0; i < workers.length; i++) {
            topology = topology.onMachine(
                    "worker-" + workers[i], topology.shards().get(i / 2).get(i % 2));
        }
        return topology;
    }

    public List<WatchedCluster> clusters() {
        return List.copyOf(clusters);
    }

    public WatchedCluster cluster(String name) {
        return clusters.get(NAMES.indexOf(name));
    }

    public WatchedCluster clusterOf(String pod) {
        return cluster(pod.substring(0, pod.lastIndexOf('-')));
    }

    public void addWorker(String worker) {
        workers.add(worker);
        pods.scheduler().add(worker);
    }

    /** Gives the worker the removal taint of an autoscaler. */
    public void taint(String worker) {
        tainted.add(worker);
    }

    /** Sets or removes the taint of cluster-autoscaler, which also keeps new pods away. */
    public void taintWithDeadline(String worker, boolean set) {
        if (set) {
            List.of(tainted, withDeadline).forEach(workers -> workers.add(worker));
            pods.cordon(worker);
        } else {
            List.of(tainted, withDeadline, noticed).forEach(workers -> workers.remove(worker));
            pods.uncordon(worker);
        }
    }

    /** Gives the worker the taint that announces the termination of a spot instance. */
    public void spotNotice(String worker) {
        noticed.add(worker);
        taintWithDeadline(worker, true);
    }

    /** From now on no operator runs. */
    public void removeOperator() {
        control = true;
    }

    /** Runs the given checks after each step from now on, in place of the rules of {@link WatchedCluster}. */
    public void checkWith(Runnable checks) {
        otherChecks = Optional.of(checks);
    }

    boolean checksClusters() {
        return !control && otherChecks.isEmpty();
    }

    /** Reports each request that is not a dry run to the listener, together with the API server's refusal, if any. */
    public void onAnswer(BiConsumer<Disruption, Optional<String>> listener) {
        answers = listener;
    }

    /** Returns the webhook's latest refusal for each pod, and forgets these refusals. */
    public Map<String, String> takeRefusals() {
        Map<String, String> latest = new TreeMap<>(refusals);
        refusals.clear();
        return latest;
    }

    /** After the pod is evicted, its replacement is scheduled, but the server of the replacement exits at once. */
    public void neverStarts(String pod) {
        defects.put(pod, servers -> servers.kill(pod));
    }

    /**
     * After the pod is evicted, its replacement becomes ready but cannot replicate, as after an update that adds a
     * password.
     */
    public void neverReplicates(String pod) {
        defects.put(pod, servers -> servers.cutLink(pod, true));
    }

    /**
     * Sets when future operator processes are killed. Each new process gets a counter from this supplier, and dies
     * after the counter's number of calls to Kubernetes or the servers.
     */
    public void lives(Supplier<CallCounter> counters) {
        operators.lives(counters);
    }

    /** Sets or removes the annotation {@code automatic} on all StatefulSets. */
    public void protect(boolean isSo) {
        annotated = isSo;
    }

    boolean isProtected() {
        return annotated;
    }

    public void deleteStatefulSet(boolean deleted) {
        statefulSetDeleted = deleted;
    }

    boolean isStatefulSetDeleted() {
        return statefulSetDeleted;
    }

    List<WorkerDrainState> workers() {
        return workers.stream().filter(pods::machine).map(this::worker).toList();
    }

    WorkerDrainState worker(String name) {
        Set<String> holders = kubernetes.cordon(name).orElseThrow().holders();
        Optional<String> removal =
                Optional.of("has the taint karpenter.sh/disrupted").filter(text -> tainted.contains(name));
        return new WorkerDrainState(
                name,
                pods.cordoned(name),
                holders,
                removal,
                kubernetes.declined(name),
                withDeadline.contains(name),
                noticed.contains(name));
    }

    public List<String> on(String worker) {
        return pods.known().stream()
                .filter(pod -> pods.exists(pod) && pods.machineOf(pod).equals(worker))
                .toList();
    }

    public boolean isDrainable(String pod) {
        return pods.find(pod).filter(facts -> facts.leave().drainable()).isPresent();
    }

    public boolean wasEvicted(String pod) {
        return pods.scheduler().evictions().contains(pod);
    }

    /**
     * Returns the API server's refusal of a request, or empty if the request passes. The webhook sees the pod's label
     * {@code drainable} only in a deletion, because an eviction request does not contain the pod.
     */
    Optional<String> refusal(String pod, Disruption.Kind kind, boolean dryRun) {
        boolean drainable = kind == Disruption.Kind.CONTROLLER_DELETION && isDrainable(pod);
        Disruption request =
                new Disruption(InMemoryKubernetes.NAMESPACE, pod, Optional.empty(), kind, dryRun, drainable);
        Optional<String> refusal = operators.refusal(request);
        if (!dryRun) {
            answered(request, refusal);
        }
        return refusal;
    }

    void answered(Disruption request, Optional<String> refusal) {
        answers.accept(request, refusal);
    }

    boolean hasOperator() {
        return !control;
    }

    boolean admits(String pod, Disruption.Kind kind) {
        Optional<String> refusal = control ? Optional.empty() : refusal(pod, kind, false);
        refusals.compute(pod, (name, before) -> refusal.orElse(null));
        return refusal.isEmpty();
    }

    /**
     * Stops the pod if the webhook allows it, and returns whether the pod was stopped. The test fails if the cluster
     * still needs the pod's running server.
     */
    public boolean stop(String pod, Disruption.Kind kind) {
        WatchedCluster cluster = clusterOf(pod);
        if (pods.isTerminating(pod)
                || !admits(pod, kind)
                || (kind == Disruption.Kind.EVICTION && !pods.scheduler().budgetsAllow(pod))) {
            return false;
        }
        if (checksClusters()) {
            cluster.assertCanDoWithout(pod);
        }

        delete(pod);
        return true;
    }

    /** Stops the pod without asking the webhook, like {@code kubectl delete pod --force}. */
    public void delete(String pod) {
        boolean up = clusterOf(pod).servers.up(pod);
        if (up && checksClusters()) {
            pods.scheduler().evictUnneeded(pod);
            return;
        }

        pods.scheduler().evict(pod);
    }

    OperatorProcess operator() {
        return operators.get(0);
    }

    public void start(Activity activity) {
        activities.add(activity);
    }

    public void cancel(Activity activity) {
        activities.remove(activity);
    }

    public boolean isIdle() {
        return activities.isEmpty();
    }

    public void watchedBy(ReconciliationListener listener) {
        listeners.add(listener);
    }

    public void second() {
        second(true);
    }

    /**
     * Simulates one second.
     *
     * @param withPasses false skips the operator's reconciliation passes, which take most of the running time. The
     *     webhook still answers and records requests.
     */
    public void second(boolean withPasses) {
        // The list is copied, because an activity may start another activity.
        List.copyOf(activities).stream().filter(Activity::act).toList().forEach(activities::remove);
        check();
        if (!control) {
            operate(withPasses);
        }
        advance();
    }

    private void operate(boolean withPasses) {
        for (OperatorProcess process : operators.all()) {
            process.check();
            if (withPasses) {
                check();
                process.runPasses(() -> {
                    moves.startQueued();
                    check();
                });
            }
        }
        operators.replaceDead();
        turnsOnWorker = workers.stream()
                .flatMap(worker -> on(worker).stream())
                .distinct()
                .collect(Collectors.toMap(pod -> pod, pod -> turnsOnWorker.getOrDefault(pod, 0) + 1));
    }

    private void advance() {
        world.passUnchecked();
        defects.keySet().stream()
                .filter(this::wasEvicted)
                .forEach(pod -> defects.get(pod).accept(clusterOf(pod).servers));

        check();
    }

    public void seconds(int count) {
        for (int i = 0; i < count; i++) {
            second();
        }
    }

    /** Runs until the state is reached, and fails if that takes more simulated seconds. */
    public void within(int seconds, String what, BooleanSupplier reached) {
        int passed = 0;
        while (!reached.getAsBoolean()) {
            assertTrue(passed++ < seconds, () -> "not within " + seconds + " seconds: " + what + "\n" + this);
            second();
        }
    }

    public void finishActivities(int seconds) {
        within(seconds, "all activities end", activities::isEmpty);
    }

    /** Waits until all activities and maintenances have ended, and fails if the operator has left anything behind. */
    public void finish(int seconds) {
        finishActivities(seconds);
        within(
                seconds,
                "all maintenances and requests end",
                () -> kubernetes.names().isEmpty()
                        && pods.all().stream()
                                .allMatch(pod -> pod.ready() && pod.leave().equals(DisruptionApproval.NONE)));
        within(seconds, "no pod fails closed", () -> operators.failingClosed().isEmpty());
        assertEquals(Map.of(), pods.marks());
        assertEquals(List.of(), kubernetes.snapshotNames());
        workers.forEach(name ->
                assertEquals(new WorkerDrainState(name, false, Set.of(), Optional.empty(), Set.of()), worker(name)));
        clusters.forEach(WatchedCluster::assertRestored);
    }

    private void check() {
        if (control) {
            return;
        }
        otherChecks.orElse(this::checkClusters).run();
        circles.check(kubernetes.maintenances(InMemoryKubernetes.NAMESPACE), pods.marks());
    }

    private void checkClusters() {
        // Collect the pods that the operator allows to stop, to check that the cluster needs none of them. Leave out a
        // crashed pod in a rolling update: the update may replace it even if its server owns slots.
        Set<String> released = new HashSet<>(pods.all().stream()
                .filter(pod -> pod.leave().released()
                        && !(isUpdated(pod) && !clusterOf(pod.name()).servers.up(pod.name())))
                .map(PodFacts::name)
                .toList());
        List<NodeMaintenance> ofWorkers = kubernetes.maintenances(InMemoryKubernetes.NAMESPACE).stream()
                .filter(MaintenanceIntent::hasNodeName)
                .toList();
        int lag = operators.all().stream()
                .mapToInt(OperatorProcess::lagSeconds)
                .max()
                .orElse(0);
        ofWorkers.stream()
                .filter(m -> isReleased(m.getMetadata().getName()))
                .flatMap(m -> on(m.getSpec().getNodeName()).stream())
                .filter(pod -> turnsOnWorker.getOrDefault(pod, 0) > lag)
                .forEach(released::add);

        clusters.forEach(cluster -> cluster.check(released));
    }

    private static boolean isUpdated(PodFacts pod) {
        return pod.leave()
                .request()
                .filter(request -> request.kind() == StopRequest.Kind.Update)
                .isPresent();
    }

    /** Returns the condition for the present generation of the resource. */
    public Optional<Condition> condition(String name, ConditionType type) {
        return kubernetes
                .get(name)
                .filter(m -> m.getStatus() != null
                        && Objects.equals(
                                m.getStatus().getObservedGeneration(),
                                m.getMetadata().getGeneration()))
                .flatMap(m -> ConditionList.find(m.getStatus().getConditions(), type));
    }

    public boolean isReleased(String name) {
        return condition(name, ConditionType.Ready)
                .filter(ready -> ready.getStatus() == ConditionStatus.True
                        && ready.getReason().equals(Reason.InMaintenance.name()))
                .isPresent();
    }

    public boolean isStalled(String name) {
        return condition(name, ConditionType.Stalled)
                .filter(stalled -> stalled.getStatus() == ConditionStatus.True)
                .isPresent();
    }

    /** Describes the workers and the maintenances, for the message of a failure. */
    @Override
    public String toString() {
        Stream<String> places =
                workers.stream().map(name -> name + (pods.cordoned(name) ? " (cordoned): " : ": ") + on(name));
        Stream<String> resources = kubernetes.names().stream()
                .map(name -> "rnm/" + name + ": "
                        + condition(name, ConditionType.Ready)
                                .map(c -> c.getReason() + ", " + c.getMessage())
                                .orElse(""));
        return Stream.concat(places, resources)
                .collect(Collectors.joining(
                        "\n",
                        world.clock().instant() + "\n",
                        "\nevicted: " + pods.scheduler().evictions()));
    }
}
