package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Knife;
import dev.redismaintenance.memory.MemorySlotWork;
import dev.redismaintenance.memory.ClusterRouter;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.ReconciliationListener;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.loop.OperatorSettings;
import dev.redismaintenance.operator.loop.Pace;
import dev.redismaintenance.operator.loop.PassResult;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.sdk.InServiceKeeper;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.server.SlotWork;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * In-memory clusters with their pods and Kubernetes around them, and the operator's loop over both. Time is the clusters': a
 * second a tick, one tick a turn, so that a run is the same every time. A test turns the loop by hand, or lets a {@link SimulatedNamespace}
 * run whole operator processes and send them requests.
 */
public final class World {
    public static final Duration LEASE = Duration.ofSeconds(4);
    public final Topology topology;
    public final InMemoryCluster cluster;
    public final Pods pods;
    public final InMemoryKubernetes kubernetes;
    private final List<InMemoryCluster> clusters = new ArrayList<>();
    private final Map<MaintenanceLoop, InServiceKeeper> keepers = new IdentityHashMap<>();
    private boolean served;
    private boolean overrides;
    private boolean heals;
    private boolean triesAgain;
    private int snapshotsKept;
    private boolean foreignHands;
    private boolean kept = true;
    private boolean marksLeaveService = true;
    private Runnable eachSecond = () -> { };
    private ReconciliationListener watcher = (resource, decision) -> { };
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    public World(Topology topology, Flavour flavour, Timing timing) {
        this.topology = topology;
        this.cluster = new InMemoryCluster(topology, flavour, timing);
        this.pods = new Pods(topology, cluster);
        this.kubernetes = new InMemoryKubernetes(pods);
        clusters.add(cluster);
    }

    /** Adds a cluster that shares the workers. Its pods must have the name of its StatefulSet. */
    InMemoryCluster add(String statefulSet, Topology other, Flavour flavour, Timing timing) {
        InMemoryCluster servers = new InMemoryCluster(other, flavour, timing, clusters.size());
        pods.add(statefulSet, other, servers);
        clusters.add(servers);
        return servers;
    }

    public World(Topology topology) {
        this(topology, Flavour.VALKEY_9, Timing.PROMPT);
    }

    /** This pod declares the readiness gate and is in service. */
    public World gated(String pod) {
        pods.declareGate(pod);
        pods.sayInService(pod, true);
        return this;
    }

    /** From now on a marked pod may be in service, as in the maintenances that the webhook starts. */
    public World keptInService() {
        marksLeaveService = false;
        return this;
    }

    /** From now on operators honour overrideGates. */
    public World honouringOverrides() {
        overrides = true;
        return this;
    }

    /** From now on operators introduce servers to each other that all came back at new addresses. */
    public World healing() {
        heals = true;
        return this;
    }

    /** What the API server refuses is tried again at the next turn, as the SDK does it. */
    public World tryingAgain() {
        triesAgain = true;
        return this;
    }

    /** From now on operators keep so many snapshots that were made ahead of one pod. */
    public World keepingSnapshots(int count) {
        snapshotsKept = count;
        return this;
    }

    /** From now on somebody else may take the majority; what only the operator answers for is still asserted. */
    public void foreignHands() {
        foreignHands = true;
    }

    /** From now on operators tell this one what they do. */
    public World watchedBy(ReconciliationListener one) {
        watcher = one;
        return this;
    }

    /** From now on this is run after every second, also in the middle of a move. */
    public void eachSecond(Runnable one) {
        eachSecond = one;
    }

    /** A new operator process: nothing in its memory. */
    public MaintenanceLoop operator(CallCounter counter) {
        return operator(counter, CountedKubernetes.of(kubernetes, counter));
    }

    public MaintenanceLoop operator(CallCounter counter, Kubernetes port) {
        return operator(counter, port, Runnable::run, Runnable::run);
    }

    public Clock clock() {
        return new Clock() {
            @Override
            public ZoneId getZone() {
                return ZoneId.of("UTC");
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }

            @Override
            public Instant instant() {
                return now;
            }
        };
    }

    /**
     * @param questions runs what it asks the servers
     * @param labour    runs work on slots
     */
    public MaintenanceLoop operator(CallCounter counter, Kubernetes port, Executor questions, Executor labour) {
        return operator(counter, port, questions, labour, servers -> tick());
    }

    /** @param afterGroup runs after each group of slots that has moved in a cluster */
    MaintenanceLoop operator(CallCounter counter, Kubernetes port, Executor questions, Executor labour,
            Consumer<InMemoryCluster> afterGroup) {
        Function<InMemoryCluster, SlotWork> work = servers -> new MemorySlotWork(servers, counter, () -> afterGroup.accept(servers));
        ClusterRouter network = new ClusterRouter(clusters);
        boolean single = clusters.size() == 1;
        MaintenanceLoop loop = new MaintenanceLoop(port, new Knife(single ? cluster : network.servers(), counter),
                single ? work.apply(cluster) : network.slotWork(work), questions, labour, watcher, clock(), Pace.DEFAULT,
                new OperatorSettings(overrides, heals, snapshotsKept, EvictionSettings.DEFAULT, Duration.ZERO),
                NamespaceLease.Candidate.named("process", LEASE, () -> Duration.between(Instant.EPOCH, now).toNanos()));
        keepers.put(loop, new InServiceKeeper(port));
        return loop;
    }

    public MaintenanceLoop operator() {
        return operator(new CallCounter(0));
    }

    /** One pass for each worker and each cluster, then a second passes. */
    public void turn(MaintenanceLoop operator) {
        passes(operator, name -> true, () -> { }).forEach(this::failed);
        keepGates(operator);
        pass();
    }

    /** Works on these resources only, as if the operator had not heard of the others yet. */
    public void reconcile(MaintenanceLoop operator, String... names) throws KubernetesException {
        for (KubernetesException failure : passes(operator, List.of(names)::contains, () -> { })) {
            throw failure;
        }
    }

    /**
     * Runs each item once, and then those that a pass has asked for. A resource that is created meanwhile waits for the next turn.
     *
     * @return what the API server has refused. Any other failure is thrown
     */
    List<KubernetesException> passes(MaintenanceLoop operator, Predicate<String> names, Runnable afterEach) {
        List<NodeMaintenance> resources = kubernetes.names().stream().filter(names).map(name -> kubernetes.get(name).orElseThrow()).toList();
        Set<String> unserved = resources.stream().map(m -> m.getMetadata().getUid()).collect(Collectors.toCollection(HashSet::new));
        Deque<WorkItem> queue = resources.stream().map(operator::itemOf).distinct().collect(Collectors.toCollection(ArrayDeque::new));
        kubernetes.repairRequests(InMemoryKubernetes.NAMESPACE).stream()
                .map(request -> operator.itemOf(InMemoryKubernetes.NAMESPACE, request.pods())).distinct()
                .filter(item -> !queue.contains(item)).forEach(queue::add);
        List<KubernetesException> refusals = new ArrayList<>();
        while (!queue.isEmpty()) {
            WorkItem item = queue.remove();
            try {
                PassResult result = operator.pass(item, m -> unserved.contains(m.getMetadata().getUid()));
                resources.stream().filter(m -> unserved.contains(m.getMetadata().getUid()) && operator.itemOf(m).equals(item))
                        .forEach(m -> unserved.remove(m.getMetadata().getUid()));
                result.next().stream().filter(other -> !queue.contains(other)).forEach(queue::add);
                result.removeFinalizers(m -> kubernetes.released(m.getMetadata().getName()));
                for (RuntimeException error : result.repairErrors()) {
                    throw error;
                }
                for (PassResult.Failure failure : result.failures()) {
                    if (failure.cause() instanceof RuntimeException error) {
                        throw error;
                    }
                    refusals.add((KubernetesException) failure.cause());
                }
            } catch (KubernetesException e) {
                refusals.add(e);
            }
            afterEach.run();
        }
        return refusals;
    }

    /** As at the change of a pod or a maintenance, and when the process starts. */
    private void keepGates(MaintenanceLoop operator) {
        kept = true;
        for (PodFacts pod : pods.all()) {
            if (pod.inService().declared()) {
                try {
                    keepers.get(operator).keep(InMemoryKubernetes.NAMESPACE, pod.name());
                } catch (KubernetesException e) {
                    kept = false;
                    failed(e);
                }
            }
        }
    }

    private void failed(KubernetesException e) {
        if (!triesAgain) {
            throw new IllegalStateException(e);
        }
    }

    public void pass() {
        passWithoutOperator();
        pods.marks().keySet().stream().filter(pod -> kept && marksLeaveService).forEach(pod -> assertNotEquals(InServiceGate.IN_SERVICE, pods.gates().get(pod), () -> pod + " is in service with a mark"));
    }

    /** A second in which no process runs: who was marked last is taken out of service by the next one, as it starts. */
    public void passWithoutOperator() {
        tick();
        schedule();
    }

    /** A second whose rules the caller checks. */
    void passUnchecked() {
        clusters.forEach(InMemoryCluster::tick);
        schedule();
    }

    private void schedule() {
        pods.scheduler().tick();
        now = now.plus(Duration.ofSeconds(1));
    }

    /** Moves the operators' clock forward without running the cluster. */
    public void skip(Duration time) {
        now = now.plus(time);
    }

    private void tick() {
        clusters.forEach(InMemoryCluster::tick);
        cluster.assertInvariants(foreignHands ? List.of() : ReleasedPods.pods(this));
        eachSecond.run();
    }

    /** What the maintenance is for: the pod goes and comes back on a new address. */
    public void service(String pod) {
        pods.delete(pod);
        for (int i = 0; i < 8; i++) {
            pass();
        }
        pods.recreate(pod);
        served = true;
    }

    /** As {@link #service}, and its volume is empty then. */
    public void serviceOnAnEmptyDisk(String pod) {
        pods.delete(pod);
        for (int i = 0; i < 8; i++) {
            pass();
        }
        pods.recreateEmpty(pod);
        served = true;
    }

    public boolean served() {
        return served;
    }

    /** Turns until the resource is as wanted; fails when that does not come. */
    public void until(MaintenanceLoop operator, String what, java.util.function.BooleanSupplier reached) {
        for (int turns = 0; turns < 400; turns++) {
            if (reached.getAsBoolean()) {
                return;
            }
            turn(operator);
        }
        throw new AssertionError("not reached: " + what + "; " + kubernetes.names().stream().map(n -> n + ": " + ready(n) + " " + message(n)).toList());
    }

    public void untilReady(MaintenanceLoop operator, String name, Enum<?> reason) {
        until(operator, name + " Ready " + reason, () -> ready(name).equals("True " + reason));
    }

    /** A copy of the only snapshot, as a person would make it: of a maintenance that is over, and without what is noted beside it. */
    public void copySnapshotByHand(String name) {
        ConfigMap only = kubernetes.map(kubernetes.snapshotNames().get(0));
        Map<String, String> data = new TreeMap<>(only.getData());
        data.replaceAll((key, text) -> text.replaceAll("activation: .*", "activation: of-an-earlier-one"));
        kubernetes.put(new ConfigMapBuilder(only).editMetadata().withName(name).removeFromAnnotations(SnapshotMap.LOANS).endMetadata().withData(data).build());
    }

    /** Status and reason of Ready, for the present generation. */
    public String ready(String name) {
        return condition(name, ConditionType.Ready).orElse("");
    }

    public boolean stalled(String name) {
        return condition(name, ConditionType.Stalled).filter(c -> c.startsWith(ConditionStatus.True.name())).isPresent();
    }

    public Optional<String> condition(String name, ConditionType type) {
        return answered(name).flatMap(m -> ConditionList.find(m.getStatus().getConditions(), type)).map(c -> c.getStatus() + " " + c.getReason());
    }

    public String message(String name) {
        return answered(name).flatMap(m -> ConditionList.find(m.getStatus().getConditions(), ConditionType.Ready)).map(c -> c.getMessage()).orElse("");
    }

    private Optional<NodeMaintenance> answered(String name) {
        return kubernetes.get(name).filter(m -> m.getStatus() != null
                && Objects.equals(m.getStatus().getObservedGeneration(), m.getMetadata().getGeneration()));
    }

    /** Those that maintenance may change, or changed in earlier versions, as {@code name on pod}. */
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        topology.pods().forEach(pod -> Setting.PUT_BACK.forEach(name -> settings.put(name + " on " + pod, cluster.setting(pod, name))));
        return settings;
    }

    /** All that maintenance may have changed, in words: to compare two moments. */
    public String state() {
        return cluster.placement() + "\nmarks " + pods.marks() + "\ngates " + new TreeMap<>(pods.gates()) + "\nsnapshots " + kubernetes.snapshotNames() + "\nresources " + kubernetes.names()
                + "\n" + settings();
    }

    public static List<Flavour> flavours() {
        return List.of(Flavour.values());
    }
}
