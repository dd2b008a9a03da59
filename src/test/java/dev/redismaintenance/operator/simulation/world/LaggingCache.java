package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.WatchedPodsAndWorkers;
import dev.redismaintenance.kubernetes.WorkerDrainState;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Simulates the informer caches of one operator process, which show the pods and workers as they were some seconds ago.
 * As in production, the process sees a newer version of a pod that it has written or read directly. The cached list of
 * NodeMaintenances reflects only the process's own writes.
 */
final class LaggingCache implements WatchedPodsAndWorkers {

    private static final String NAMESPACE = InMemoryKubernetes.NAMESPACE;

    private final SimulatedNamespace namespace;
    private final Deque<Moment> pending = new ArrayDeque<>();
    private final Map<String, Read> read = new HashMap<>();
    private Optional<List<NodeMaintenance>> listed = Optional.empty();
    private Optional<Moment> delivered = Optional.empty();
    private int lag;

    private record Moment(
            Instant at, List<PodFacts> pods, List<WorkerDrainState> workers, List<NodeMaintenance> maintenances) {}

    private record Read(Instant at, Optional<PodFacts> pod) {}

    LaggingCache(SimulatedNamespace namespace) {
        this.namespace = namespace;
    }

    int lag() {
        return lag;
    }

    void lag(int seconds) {
        lag = seconds;
    }

    /**
     * Updates the cache with the changes that are at least {@code lag} seconds old. A process that is frozen or dead
     * receives no changes.
     */
    void receive() {
        if (lag == 0) {
            pending.clear();
            delivered = Optional.empty();
            listed = Optional.empty();
            return;
        }
        Moment present = present();
        pending.add(present);
        while (!pending.isEmpty()
                && (delivered.isEmpty()
                        || !pending.element().at().plusSeconds(lag).isAfter(present.at()))) {
            Moment next = pending.remove();
            listed =
                    listed.filter(kept -> delivered.map(Moment::maintenances).equals(Optional.of(next.maintenances())));
            delivered = Optional.of(next);
        }
    }

    private Moment present() {
        return new Moment(
                now(), namespace.pods.all(), namespace.workers(), namespace.kubernetes.maintenances(NAMESPACE));
    }

    private Instant now() {
        return namespace.world.clock().instant();
    }

    /** Returns a view of the Kubernetes API whose reads go through this cache. */
    Kubernetes before(Kubernetes api) {
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(), new Class<?>[] {Kubernetes.class}, (proxy, method, arguments) -> {
                    try {
                        return delivered.isEmpty() ? method.invoke(api, arguments) : lagging(api, method, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private Object lagging(Kubernetes api, Method method, Object[] arguments)
            throws ReflectiveOperationException, KubernetesException {
        return switch (method.getName()) {
            case "selectsPods" -> true;
            case "pods" -> selected(arguments.length > 1 ? (PodQuery) arguments[1] : PodQuery.NONE);
            case "maintenances" -> {
                listed = listed.isPresent() ? listed : Optional.of(api.maintenances(NAMESPACE));
                yield listed.orElseThrow();
            }
            case "hasLaterGeneration" -> hasLaterGeneration(((NodeMaintenance) arguments[0]).getMetadata());
            case "refreshMaintenances" -> {
                listed = Optional.empty();
                yield true;
            }
            case "writeStatus",
                    "recordProgress",
                    "createMaintenance",
                    "changeMaintenance",
                    "deleteMaintenance",
                    "annotateMaintenance",
                    "removeAnnotation" -> {
                method.invoke(api, arguments);
                String name = ((NodeMaintenance) arguments[0]).getMetadata().getName();
                listed = listed.map(kept -> withNewest(kept, name));
                yield null;
            }
            case "mark", "unmark", "sayDrainable", "recordAdmission", "evict", "deletePod" -> {
                Object answer = method.invoke(api, arguments);
                readAgain(arguments[1] instanceof PodFacts pod ? pod.name() : (String) arguments[1]);
                yield answer;
            }
            default -> method.invoke(api, arguments);
        };
    }

    private boolean hasLaterGeneration(ObjectMeta planned) {
        return listed.orElse(List.of()).stream()
                .map(NodeMaintenance::getMetadata)
                .anyMatch(known ->
                        known.getUid().equals(planned.getUid()) && known.getGeneration() > planned.getGeneration());
    }

    private void readAgain(String pod) {
        read.put(pod, new Read(now(), namespace.pods.find(pod)));
    }

    private List<NodeMaintenance> withNewest(List<NodeMaintenance> kept, String name) {
        Map<String, NodeMaintenance> all = new TreeMap<>();
        kept.forEach(m -> all.put(m.getMetadata().getName(), m));
        all.remove(name);
        namespace.kubernetes.maintenances(NAMESPACE).stream()
                .filter(m -> m.getMetadata().getName().equals(name))
                .forEach(m -> all.put(name, m));
        return List.copyOf(all.values());
    }

    private List<PodFacts> selected(PodQuery query) {
        query.fresh().forEach(this::readAgain);
        Map<String, PodFacts> pods = new TreeMap<>();
        pods(NAMESPACE).forEach(pod -> pods.put(pod.name(), pod));
        read.values().removeIf(one -> one.at().isBefore(delivered.orElseThrow().at()));
        read.forEach(
                (name, one) -> pods.compute(name, (key, cached) -> one.pod().orElse(null)));
        return List.copyOf(pods.values());
    }

    @Override
    public List<PodFacts> pods(String inNamespace) {
        return delivered.map(Moment::pods).orElseGet(namespace.pods::all);
    }

    @Override
    public Optional<List<WorkerDrainState>> machines() {
        return Optional.of(delivered.map(Moment::workers).orElseGet(namespace::workers));
    }

    @Override
    public Optional<PodFacts> find(String inNamespace, String name) {
        return pods(inNamespace).stream()
                .filter(pod -> pod.name().equals(name) && expects(inNamespace, name))
                .findFirst();
    }

    @Override
    public boolean expects(String inNamespace, String name) {
        return inNamespace.equals(NAMESPACE) && namespace.isProtected();
    }

    @Override
    public boolean isKept(String inNamespace, PodFacts pod) {
        return !isScaledAway(inNamespace, pod.name()) && !namespace.recreates;
    }

    @Override
    public boolean wouldHold(String inNamespace, PodFacts pod) {
        return find(inNamespace, pod.name()).isPresent() && !isScaledAway(inNamespace, pod.name());
    }

    @Override
    public Optional<ScaleDown> scaleDown(String inNamespace, String pod) {
        return Optional.of(namespace.scaleDown).filter(how -> isScaledAway(inNamespace, pod));
    }

    @Override
    public Optional<String> whyNotDrainable(String inNamespace, PodFacts pod) {
        return pod.kubernetesNode().map(namespace.notDrainable::get);
    }

    @Override
    public boolean isLeaving(String worker) {
        return WorkerDrainState.leaving(machines().orElseThrow()).contains(worker);
    }

    @Override
    public Map<String, Set<String>> optedInPods() {
        return namespace.isProtected() ? Map.of(NAMESPACE, Set.copyOf(namespace.pods.known())) : Map.of();
    }

    @Override
    public Map<String, Set<String>> optedInStatefulSets() {
        return namespace.isProtected() ? Map.of(NAMESPACE, statefulSets(pod -> true)) : Map.of();
    }

    private Set<String> statefulSets(Predicate<PodFacts> of) {
        return pods(NAMESPACE).stream()
                .filter(of)
                .flatMap(pod -> pod.reach().statefulSet().stream())
                .collect(Collectors.toSet());
    }

    @Override
    public Map<String, Set<String>> podsAskedToStop() {
        return names(pod -> pod.leave().request().isPresent());
    }

    @Override
    public Map<String, Set<String>> markedPods() {
        return names(pod -> pod.mark().isPresent());
    }

    private Map<String, Set<String>> names(Predicate<PodFacts> which) {
        Set<String> names =
                pods(NAMESPACE).stream().filter(which).map(PodFacts::name).collect(Collectors.toSet());
        return names.isEmpty() ? Map.of() : Map.of(NAMESPACE, names);
    }

    @Override
    public Map<String, UpdatePlan> updates(String inNamespace, Set<String> pods) {
        return statefulSets(pod -> pods.contains(pod.name())).stream()
                .collect(Collectors.toMap(
                        set -> set, set -> namespace.pods.update(set).orElseThrow()));
    }

    @Override
    public boolean isScaledAway(String inNamespace, String pod) {
        return namespace.scaledDown.contains(pod);
    }

    @Override
    public boolean lacksStatefulSet(String inNamespace, String pod) {
        return namespace.isStatefulSetDeleted();
    }

    @Override
    public boolean knows(String inNamespace) {
        return true;
    }
}
