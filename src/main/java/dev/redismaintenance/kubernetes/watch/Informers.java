package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.pod.StatefulSetFacts;
import dev.redismaintenance.kubernetes.scheduling.NodeReducer;
import dev.redismaintenance.snapshot.SnapshotMap;
import dev.redismaintenance.threads.DaemonThreads;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.MixedOperation;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the operator's informers and holds their caches. There is one informer for each kind, or for each kind and
 * namespace if the operator serves only some namespaces. This class also tracks relevant changes in version numbers, so
 * that the operator does not repeat a read while nothing has changed.
 *
 * <p>NodeMaintenances are watched by the informer of the Java Operator SDK, which reports its changes to this class.
 * All other kinds use plain fabric8 informers. The SDK (5.3.2) is unsuitable for them: it gives the informers of all
 * namespaces one store, from which each informer then deletes the objects of the other namespaces.
 */
public final class Informers {
    /** The number of lists that may run at the same time. */
    private static final int PARALLEL_LISTS = 2;

    private static final long EXPIRY_MINUTES = 10;

    private final ScheduledExecutorService executor =
            Executors.newScheduledThreadPool(PARALLEL_LISTS, DaemonThreads.named("informer"));
    private final Map<Scope, RetryingInformer<?>> informers = new LinkedHashMap<>();
    /**
     * A number for each kind of object and namespace, by which readers detect changes: the same number means that
     * nothing has changed. A change removes the number, and the next reader gets one that was never used before.
     */
    private final IdleEntryMap<Scope, Long> versions = new IdleEntryMap<>();

    private final List<String> namespaces;
    private final AtomicLong lastVersion = new AtomicLong();
    private final MaintenanceCache maintenanceCache = new MaintenanceCache();
    private final PodCache pods = new PodCache(this::podChanged);
    private final CompactInformerStore<Node, Node> nodes =
            new CompactInformerStore<>(Node::new, node -> Optional.of(NodeReducer.of(node)), this::nodeChanged);
    private final CompactInformerStore<StatefulSet, StatefulSetFacts> sets =
            new CompactInformerStore<>(StatefulSet::new, set -> Optional.of(StatefulSetFacts.of(set)), change -> {});
    private final CompactInformerStore<Namespace, NamespaceAnnotations> askingNamespaces =
            new CompactInformerStore<>(Namespace::new, NamespaceAnnotations::of, change -> {});
    private final CompactInformerStore<ProtectedCluster, StoredProtectedCluster> reports = new CompactInformerStore<>(
            ProtectedCluster::new, resource -> Optional.of(StoredProtectedCluster.of(resource)), change -> {});
    private final OptInResolver optIns = new OptInResolver(pods, sets, askingNamespaces, reports);
    private volatile Supplier<List<InformerState>> maintenances = List::of;
    private volatile BiConsumer<String, String> gatedPods = (namespace, pod) -> {};

    public enum Kind {
        PODS("pods"),
        MAINTENANCES("nodemaintenances"),
        SNAPSHOTS("configmaps"),
        NODES("nodes"),
        STATEFUL_SETS("statefulsets"),
        NAMESPACES("namespaces"),
        PROTECTED_CLUSTERS("protectedclusters");

        private final String resource;

        Kind(String resource) {
            this.resource = resource;
        }
    }

    private record SnapshotVersion(String pod, Optional<String> version) {
        static SnapshotVersion of(ConfigMap map) {
            return new SnapshotVersion(
                    Optional.ofNullable(map.getMetadata().getLabels())
                            .orElse(Map.of())
                            .getOrDefault(SnapshotMap.POD_LABEL, ""),
                    Optional.ofNullable(map.getMetadata().getResourceVersion()));
        }
    }

    /**
     * The objects of one kind in one namespace. It is the key under which informers and change counters are stored.
     *
     * @param namespace a namespace, the empty string for the whole Kubernetes cluster, or the key that {@link #about}
     *     makes for one pod
     */
    private record Scope(Kind kind, String namespace) {}

    /**
     * @param namespaces the namespaces that the operator serves; an empty list means all namespaces
     * @param automatic whether automatic maintenance is on, which needs StatefulSets and Kubernetes Nodes
     */
    public Informers(KubernetesClient client, List<String> namespaces, boolean automatic) {
        this.namespaces = List.copyOf(namespaces);
        CompactInformerStore<ConfigMap, SnapshotVersion> snapshots = new CompactInformerStore<>(
                ConfigMap::new, map -> Optional.of(SnapshotVersion.of(map)), this::snapshotChanged);
        for (String namespace : namespaces.isEmpty() ? List.of("") : namespaces) {
            add(Kind.PODS, namespace, false, in(client.pods(), namespace), pods.cache());
            var maps = in(client.configMaps(), namespace).withLabel(SnapshotMap.LABEL);
            add(Kind.SNAPSHOTS, namespace, true, maps, snapshots);
            if (automatic) {
                add(Kind.STATEFUL_SETS, namespace, false, in(client.apps().statefulSets(), namespace), sets);
            }
        }
        add(Kind.NODES, "", !automatic, client.nodes(), nodes);
    }

    /**
     * Also watches Namespaces, so that an opt-in annotation on a Namespace takes effect. Call this before
     * {@link #start}.
     */
    public void watchNamespaces(KubernetesClient client) {
        add(Kind.NAMESPACES, "", false, client.namespaces(), askingNamespaces);
    }

    /**
     * Also watches ProtectedClusters. The operator keeps working if this watch fails. Call this before {@link #start}.
     */
    public void watchProtectedClusters(KubernetesClient client) {
        for (String namespace : namespaces.isEmpty() ? List.of("") : namespaces) {
            add(
                    Kind.PROTECTED_CLUSTERS,
                    namespace,
                    true,
                    in(client.resources(ProtectedCluster.class), namespace),
                    reports);
        }
    }

    /** Returns whether all watches work that are needed to tell which pods of the namespace have opted in. */
    public boolean knowsOptIns(String namespace) {
        return (!informers.containsKey(new Scope(Kind.NAMESPACES, "")) || watching(Kind.NAMESPACES, ""))
                && watching(Kind.PODS, namespace)
                && watching(Kind.STATEFUL_SETS, namespace)
                && own(Kind.PROTECTED_CLUSTERS, namespace)
                        .noneMatch(state -> state.phase() == InformerState.Phase.CONNECTING);
    }

    private static <T, L, R extends Resource<T>> FilterWatchListDeletable<T, L, R> in(
            MixedOperation<T, L, R> kind, String namespace) {
        return namespace.isEmpty() ? kind.inAnyNamespace() : kind.inNamespace(namespace);
    }

    private <T extends HasMetadata> void add(
            Kind kind,
            String namespace,
            boolean optional,
            FilterWatchListDeletable<T, ?, ?> source,
            CompactInformerStore<T, ?> cache) {
        Optional<String> scope = Optional.of(namespace).filter(name -> !name.isEmpty());
        InformerState initial = new InformerState(kind.resource, scope, optional, InformerState.Phase.CONNECTING);
        informers.put(new Scope(kind, namespace), new RetryingInformer<>(initial, source, cache, executor));
    }

    /**
     * Starts the informers. An informer that fails, or takes longer than {@code timeout}, keeps trying in the
     * background.
     *
     * @param maintenanceInformers returns the states of the SDK's informers of NodeMaintenances
     * @param gatedPodChanged receives namespace and name of a new or changed pod that declares the readiness gate; it
     *     must not block
     */
    public void start(
            Supplier<List<InformerState>> maintenanceInformers,
            BiConsumer<String, String> gatedPodChanged,
            Duration timeout)
            throws InterruptedException {
        maintenances = maintenanceInformers;
        gatedPods = gatedPodChanged;
        informers.values().forEach(RetryingInformer::start);
        executor.scheduleWithFixedDelay(this::expire, EXPIRY_MINUTES, EXPIRY_MINUTES, TimeUnit.MINUTES);
        long end = System.nanoTime() + timeout.toNanos();
        for (RetryingInformer<?> informer : informers.values()) {
            if (!informer.awaitAttempt(Duration.ofNanos(end - System.nanoTime()))) {
                return;
            }
        }
    }

    /**
     * Frees the entries for namespaces and for missing pods that nobody has asked about since the last call. If
     * somebody needs such an entry again, the only cost is another read from the API server.
     */
    void expire() {
        pods.expire();
        maintenanceCache.expire();
        versions.expire(scope -> false);
    }

    public void stop() {
        informers.values().forEach(RetryingInformer::stop);
        executor.shutdownNow();
    }

    /** Returns the state of every informer, including the SDK's. */
    public List<InformerState> states() {
        return Stream.concat(
                        maintenances.get().stream(), informers.values().stream().map(RetryingInformer::state))
                .toList();
    }

    /**
     * Notes that the Java Operator SDK has reported a change of a NodeMaintenance.
     *
     * @param pod the name of the pod whose Redis cluster the change affects. The empty string means all clusters of the
     *     namespace, and an empty Optional means no cluster
     */
    public void maintenanceChanged(String namespace, Optional<String> pod) {
        changed(Kind.MAINTENANCES, namespace);
        pod.ifPresent(name -> versions.keys().remove(about(namespace, name)));
    }

    private void snapshotChanged(CompactInformerStore.Change<SnapshotVersion> change) {
        changed(Kind.SNAPSHOTS, change.namespace());
        Stream.concat(change.before().stream(), change.after().stream())
                .forEach(snapshot -> versions.keys().remove(about(change.namespace(), snapshot.pod())));
    }

    /**
     * Returns the key under which changes of one pod, its NodeMaintenances and its snapshot ConfigMaps are tracked. A
     * long pod name is shortened, because a ConfigMap names its pod in a label, which holds only the start of the name.
     */
    private static Scope about(String namespace, String pod) {
        return new Scope(Kind.PODS, namespace + "/" + SnapshotMap.podLabel(pod));
    }

    /**
     * Returns version numbers that stay the same until one of these pods, its NodeMaintenances or its snapshots change,
     * or until a change affects all clusters of the namespace.
     */
    List<Long> versions(String namespace, Set<String> pods) {
        return Stream.concat(Stream.of(""), pods.stream().sorted())
                .map(pod -> versions.use(about(namespace, pod), lastVersion::incrementAndGet))
                .toList();
    }

    /** Returns the names of the pods that declare the readiness gate, by namespace. */
    public Map<String, Set<String>> gatedPods() {
        return pods.names(pod -> pod.inService().declared());
    }

    /** Returns whether the pod exists and declares the readiness gate. */
    public boolean isGated(String namespace, String pod) {
        return pods.cache()
                .get(namespace, pod)
                .filter(entry -> entry.facts().inService().declared())
                .isPresent();
    }

    private void podChanged(String namespace, String name, Optional<PodFacts> now) {
        changed(Kind.PODS, namespace);
        versions.keys().remove(about(namespace, name));
        now.filter(pod -> pod.inService().declared()).ifPresent(pod -> gatedPods.accept(namespace, pod.name()));
    }

    /**
     * Counts only a changed cordon as a change. Workers are added, removed and updated all the time, but a running
     * maintenance depends only on their cordons.
     */
    private void nodeChanged(CompactInformerStore.Change<Node> change) {
        if (change.before().filter(NodeReader::cordoned).isPresent()
                != change.after().filter(NodeReader::cordoned).isPresent()) {
            changed(Kind.NODES, "");
        }
    }

    private void changed(Kind kind, String namespace) {
        versions.keys().remove(new Scope(kind, namespace));
    }

    /**
     * Returns a version number that stays the same until an object of this kind changes in a relevant way. Returns
     * empty while the kind is not watched, because changes would then be missed.
     */
    Optional<Long> version(Kind kind, String namespace) {
        Scope scope = new Scope(kind, kind == Kind.NODES ? "" : namespace);
        return watching(kind, namespace)
                ? Optional.of(versions.use(scope, lastVersion::incrementAndGet))
                : Optional.empty();
    }

    public boolean watching(Kind kind, String namespace) {
        Stream<InformerState> covering = kind == Kind.MAINTENANCES
                ? maintenances.get().stream()
                        .filter(state ->
                                state.namespace().map(namespace::equals).orElse(true))
                : own(kind, namespace);
        return covering.anyMatch(state -> state.phase() == InformerState.Phase.WATCHING);
    }

    private Stream<InformerState> own(Kind kind, String namespace) {
        return Stream.of(namespace, "")
                .map(name -> informers.get(new Scope(kind, name)))
                .filter(Objects::nonNull)
                .map(RetryingInformer::state);
    }

    /** Returns the namespaces that the operator serves. An empty list means all namespaces. */
    public List<String> namespaces() {
        return namespaces;
    }

    public PodCache pods() {
        return pods;
    }

    public MaintenanceCache maintenances() {
        return maintenanceCache;
    }

    /** Returns all Kubernetes Nodes, reduced by {@link NodeReducer}, or empty while they are not watched. */
    public Optional<List<Node>> nodes() {
        return watching(Kind.NODES, "") ? Optional.of(List.copyOf(nodes.in("").values())) : Optional.empty();
    }

    public OptInResolver optIns() {
        return optIns;
    }

    public Optional<StatefulSetFacts> statefulSet(String namespace, String name) {
        return sets.get(namespace, name);
    }

    public Set<String> statefulSets(String namespace) {
        return Set.copyOf(sets.in(namespace).keySet());
    }

    /** Returns one Kubernetes Node, as it was last seen. */
    public Optional<Node> node(String name) {
        return nodes.get("", name);
    }
}
