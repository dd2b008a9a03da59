package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Holds the state of one run of a random test case: the simulated namespace, the true state of its clusters, and the
 * unfinished drains, faults and other events.
 */
final class CaseRun {
    /**
     * After this many seconds without a change, the operator's reconciliation passes run only every {@link #STRIDE}
     * seconds. The passes take most of the test's running time.
     */
    private static final int QUIET = 5;

    static final int STRIDE = 10;

    final SimulatedNamespace namespace;
    final SimulatedStatefulSets workloads;
    final List<String> workers;
    final List<TrueCluster> clusters = new ArrayList<>();
    final CaseLog story = new CaseLog();
    final Findings findings = new Findings(story);

    /** The workers that a simulated tool or person is draining or maintaining right now. */
    final Set<String> serviced = new TreeSet<>();

    /** The workers that a tool or a person has cordoned. */
    final Set<String> cordoned = new TreeSet<>();

    /** The workers that go down at a deadline, whatever runs on them. */
    final Set<String> doomed = new TreeSet<>();

    /** The specs of the maintenances that people have created, by name. */
    final Map<String, NodeMaintenanceSpec> personsMaintenances = new TreeMap<>();

    /** The events that have begun. */
    final List<String> begun = new ArrayList<>();

    boolean withOperator = true;
    boolean failsOpen;
    boolean leaseTaken;

    /**
     * Whether the simulated administrator has cancelled all drains, updates and maintenances, because they were stuck.
     */
    boolean cancelled;

    private Optional<Integer> firstRequestOverAfter = Optional.empty();
    private boolean forcing;
    private Consumer<String> afterDeletion = pod -> {};
    private int eventsBeganAt;
    private int unfinished;
    private int pausesUntil;
    private int hinderedAt = Integer.MIN_VALUE / 2;

    CaseRun(SimulatedNamespace namespace, List<String> workers) {
        this.namespace = namespace;
        this.workers = workers;
        workers.forEach(namespace::addWorker);
        workloads = new SimulatedStatefulSets(namespace);
    }

    TrueCluster add(WatchedCluster watched, Volumes volumes) {
        TrueCluster cluster = new TrueCluster(this, watched, volumes);
        clusters.add(cluster);
        return cluster;
    }

    TrueCluster clusterOf(String pod) {
        WatchedCluster watched = namespace.clusterOf(pod);
        return clusters.stream()
                .filter(cluster -> cluster.name.equals(watched.name))
                .findFirst()
                .orElseThrow();
    }

    List<TrueCluster> withShards() {
        return clusters.stream().filter(cluster -> !cluster.slotsOf.isEmpty()).toList();
    }

    List<NodeMaintenance> maintenances() {
        return namespace.kubernetes.maintenances(InMemoryKubernetes.NAMESPACE);
    }

    void start(Activity activity) {
        unfinished++;
        namespace.start(activity.then(Activity.once(() -> unfinished--)));
    }

    /**
     * Records when the first drain, update or maintenance of the test case has finished or got stuck. Later calls
     * change nothing.
     */
    void requestIsOver() {
        firstRequestOverAfter = firstRequestOverAfter.or(() -> Optional.of(secondsOfEvents()));
    }

    void beginEvents() {
        eventsBeganAt = story.now();
    }

    int secondsOfEvents() {
        return story.now() - eventsBeganAt;
    }

    Optional<Integer> firstRequestOverAfter() {
        return firstRequestOverAfter;
    }

    boolean isFinished() {
        return unfinished == 0;
    }

    /** Returns an activity that records the beginning of an event. */
    Activity begin(String event) {
        return Activity.once(() -> {
            begun.add(event);
            story.tell(event);
        });
    }

    /** Returns a deliberate pause. The test does not take the lack of progress in this time for a stuck operator. */
    Activity pause(int seconds) {
        return Activity.once(() -> pausesUntil = Math.max(pausesUntil, story.now() + seconds))
                .then(Activity.pause(seconds));
    }

    int pausesUntil() {
        return pausesUntil;
    }

    /** Stops a pod without asking the webhook, like {@code kubectl delete pod --force}. */
    void delete(String pod) {
        forcing = true;
        deleteReleased(pod);
        forcing = false;
    }

    /** Stops a pod whose deletion the webhook has allowed without a warning. */
    void deleteReleased(String pod) {
        if (namespace.pods.exists(pod) && !namespace.pods.isTerminating(pod)) {
            story.tell(pod + " is deleted");
            clusterOf(pod).changes();
            afterDeletion.accept(pod);
            namespace.pods.scheduler().evict(pod);
        }
    }

    void onDeletion(Consumer<String> listener) {
        afterDeletion = listener;
    }

    /** Returns whether the pod that is stopping right now was deleted without a call of the webhook. */
    boolean isForcing() {
        return forcing;
    }

    void second() {
        namespace.second(story.quietFor() < QUIET || story.now() % STRIDE == 0);
        if (withOperator && (leaseTaken || !namespace.operators.allRun())) {
            operatorIsHindered();
        }
        story.nextSecond();
    }

    void operatorIsHindered() {
        hinderedAt = story.now();
    }

    boolean operatorWasHinderedWithin(int seconds) {
        return story.now() - hinderedAt <= seconds;
    }

    /** Returns whether a maintenance names the pod, or the worker on which it runs or ran last. */
    boolean names(NodeMaintenanceSpec spec, String pod) {
        return pod.equals(spec.getPodName()) || namespace.pods.machineOf(pod).equals(spec.getNodeName());
    }

    /** Returns the workers whose maintenance says that they may go down. */
    Set<String> releasedWorkers() {
        return maintenances().stream()
                .filter(m -> m.getSpec().getNodeName() != null
                        && namespace.isReleased(m.getMetadata().getName()))
                .map(m -> m.getSpec().getNodeName())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
