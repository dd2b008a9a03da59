package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.PodChangeListener;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.pod.AtRiskLabel;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.scheduling.Selectors;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Caches the pods that can affect a maintenance, as the informers report them. A pod is "recognised" if
 * {@link RedisPodDetector} finds a sign of Redis or of this operator on it. A pod is "followed" if a maintenance has asked
 * for it by name or by controller. The cache also keeps pods whose anti-affinity can restrict other pods. Only a change
 * of a recognised or followed pod is reported to the listener.
 */
public final class PodCache {
    private final CompactInformerStore<Pod, Entry> cache =
            new CompactInformerStore<>(Pod::new, this::keep, this::changed);
    private final Listener listener;
    private final List<PodChangeListener> histories = new CopyOnWriteArrayList<>();

    /**
     * The pods whose cached state is older than their state in the API server, usually because the operator has just
     * patched them. Each write stores a new {@link Lag} object, so that a read which began before the write cannot mark
     * the pod as up to date.
     */
    private final Map<PodName, Lag> lagging = new ConcurrentHashMap<>();

    /**
     * The resourceVersion of each cached pod that matters to the operator. It is not part of {@link Entry}, because
     * listeners would then be notified of every new version, even if no relevant field has changed.
     */
    private final Map<PodName, String> versions = new ConcurrentHashMap<>();

    private final IdleEntryMap<PodName, Boolean> followedNames = new IdleEntryMap<>();
    private final IdleEntryMap<Owner, AtomicBoolean> followedControllers = new IdleEntryMap<>();

    /**
     * What the cache keeps of one pod.
     *
     * @param server whether the pod looks like Redis, or a maintenance has asked for it. If not, the pod is cached only
     *     because its anti-affinity can keep Redis pods off a worker
     */
    record Entry(
            PodFacts facts,
            boolean recognised,
            boolean avoidsOthers,
            boolean server,
            boolean atRisk,
            boolean optedOut,
            Map<String, String> labels) {}

    private record PodName(String namespace, String name) {
        static PodName of(Pod pod) {
            return new PodName(
                    pod.getMetadata().getNamespace(), pod.getMetadata().getName());
        }
    }

    /**
     * Marks a pod whose cached state is older than its state in the API server.
     *
     * @param version the resourceVersion that the cache has to reach; empty if that version is unknown
     */
    private record Lag(Optional<String> version, Object identity) {

        Lag and(Lag next) {
            return new Lag(
                    version.flatMap(one -> next.version.map(other -> ResourceVersions.later(one, other))),
                    next.identity);
        }
    }

    private record Owner(String namespace, Reach.Controller controller) {}

    /** Is called after a change of a pod that looks like Redis, or that a maintenance has asked for. */
    interface Listener {
        /** @param now empty if the pod is gone */
        void changed(String namespace, String name, Optional<PodFacts> now);
    }

    PodCache(Listener listener) {
        this.listener = listener;
    }

    CompactInformerStore<Pod, Entry> cache() {
        return cache;
    }

    public void tell(PodChangeListener receiver) {
        histories.add(receiver);
    }

    /** Returns the pods that look like Redis or that a maintenance has asked for, by namespace. */
    public Map<String, List<PodFacts>> all() {
        return names(pod -> true).keySet().stream().collect(Collectors.toMap(namespace -> namespace, this::in));
    }

    /** Returns the pods of the namespace that look like Redis or that a maintenance has asked for. */
    public List<PodFacts> in(String namespace) {
        return cache.in(namespace).values().stream()
                .filter(Entry::server)
                .map(Entry::facts)
                .toList();
    }

    /** Returns the labels of the pods that {@link #in} returns, by pod name. */
    public Map<String, Map<String, String>> labels(String namespace) {
        return cache.in(namespace).values().stream()
                .filter(Entry::server)
                .collect(Collectors.toMap(entry -> entry.facts().name(), Entry::labels));
    }

    /** Returns the pod, if it looks like Redis or a maintenance has asked for it. */
    public Optional<PodFacts> get(String namespace, String name) {
        return cache.get(namespace, name).filter(Entry::server).map(Entry::facts);
    }

    /** Returns whether the pod itself has the annotation {@code redis-maintenance.dev/automatic=false}. */
    boolean hasOptedOut(String namespace, PodFacts pod) {
        return cache.get(namespace, pod.name()).filter(Entry::optedOut).isPresent();
    }

    /** Returns the names of the matching pods by namespace, without namespaces that have none. */
    public Map<String, Set<String>> names(Predicate<PodFacts> which) {
        return cache.names(entry -> entry.server() && which.test(entry.facts()));
    }

    /** Returns the names of the pods with the {@link AtRiskLabel}, by namespace. */
    public Map<String, Set<String>> atRisk() {
        return cache.names(Entry::atRisk);
    }

    /** Makes the cache keep this pod from its next change until its deletion, even if it does not look like Redis. */
    void follow(String namespace, String pod) {
        followedNames.use(new PodName(namespace, pod), () -> true);
    }

    /**
     * Follows the pods of this controller, and of similar controllers that may run other shards of the same cluster.
     * The cache keeps each such pod from its next change on.
     *
     * @return a flag that the caller sets once it has also added the controller's existing pods to the cache
     */
    AtomicBoolean follow(String namespace, Reach.Controller controller) {
        return followedControllers.use(new Owner(namespace, controller), AtomicBoolean::new);
    }

    /**
     * Forgets the pod names and controllers that maintenances once asked for, if they have no pod and nobody has asked
     * again since the last call. The listener is notified of each. A maintenance that still waits for such a pod then
     * asks for it again, so the pod is not missed when it appears.
     */
    void expire() {
        followedNames
                .expire(pod -> cache.get(pod.namespace(), pod.name()).isPresent())
                .forEach(pod -> listener.changed(pod.namespace(), pod.name(), Optional.empty()));
        followedControllers
                .expire(this::hasPods)
                .forEach(owner -> listener.changed(owner.namespace(), "", Optional.empty()));
        lagging.clear();
    }

    private boolean hasPods(Owner owner) {
        return in(owner.namespace()).stream().anyMatch(PodQuery.ownedBy(List.of(owner.controller()))::matches);
    }

    /**
     * Notes that this process has written the pod, so that the next decision does not use the older cached state.
     *
     * @param version the resourceVersion in the response to the write. If it is empty, only a direct read of the pod
     *     can show that the cache has caught up
     */
    public void written(String namespace, String name, Optional<String> version) {
        lagging.merge(new PodName(namespace, name), new Lag(version, new Object()), Lag::and);
    }

    /**
     * Returns the names of the pods whose cached state is known to be outdated. Call this before reading the cache.
     * Otherwise a caller could read an old pod, the informer could then update it, and this method would report
     * nothing.
     */
    Set<String> lagging(String namespace) {
        lagging.forEach((pod, lag) -> {
            String cached = versions.getOrDefault(pod, "");
            if (lag.version()
                    .filter(wanted -> ResourceVersions.later(wanted, cached).equals(cached))
                    .isPresent()) {
                lagging.remove(pod, lag);
            }
        });
        return lagging.keySet().stream()
                .filter(pod -> pod.namespace().equals(namespace))
                .map(PodName::name)
                .collect(Collectors.toSet());
    }

    /** Reads a pod from the API server, and records whether the cached state of the pod differs from the result. */
    Optional<PodFacts> read(String namespace, String name, Supplier<Optional<Pod>> request) {
        PodName key = new PodName(namespace, name);
        Optional<Lag> before = Optional.ofNullable(lagging.get(key));
        Optional<Pod> pod = request.get();
        pod.ifPresent(this::offer);
        Optional<PodFacts> facts = pod.flatMap(PodReader::readIfComplete);
        if (facts.equals(get(namespace, name))) {
            before.ifPresent(write -> lagging.remove(key, write));
        } else {
            lagging.merge(
                    key, new Lag(pod.map(found -> found.getMetadata().getResourceVersion()), new Object()), Lag::and);
        }
        return facts;
    }

    /**
     * Adds a pod that was read directly from the API server, if its name is still registered with {@code follow}. A
     * deletion removes the name, so a late response cannot put a deleted pod back into the cache.
     */
    void offer(Pod pod) {
        cache.offer(pod, () -> followedNames.keys().contains(PodName.of(pod)));
    }

    /** Returns whether the pod shows a sign of Redis or of this operator, or a maintenance has asked for it. */
    boolean matters(Pod pod) {
        return RedisPodDetector.recognised(pod) || followed(pod);
    }

    private boolean followed(Pod pod) {
        PodName name = PodName.of(pod);
        Optional<Reach.Controller> own = PodReader.controller(pod);
        Predicate<Owner> owns =
                owner -> owner.namespace().equals(name.namespace()) && own.get().like(owner.controller());
        return followedNames.keys().contains(name)
                || (own.isPresent() && followedControllers.keys().stream().anyMatch(owns));
    }

    private Optional<Entry> keep(Pod pod) {
        if (pod.getSpec() == null) {
            return Optional.empty();
        }
        boolean server = matters(pod);
        versions.compute(
                PodName.of(pod), (name, before) -> server ? pod.getMetadata().getResourceVersion() : null);
        boolean avoidsOthers = RedisPodDetector.avoidsOthers(pod);
        return server || avoidsOthers
                ? Optional.of(new Entry(
                        PodReader.read(pod),
                        RedisPodDetector.recognised(pod),
                        avoidsOthers,
                        server,
                        AtRiskLabel.isOn(pod),
                        AutomaticOptIn.choice(pod.getMetadata()).equals(Optional.of(false)),
                        server ? Map.copyOf(Selectors.labels(pod)) : Map.of()))
                : Optional.empty();
    }

    private void changed(CompactInformerStore.Change<Entry> change) {
        if (change.after().isEmpty()) {
            versions.remove(new PodName(change.namespace(), change.name()));
        }
        change.before()
                .filter(Entry::server)
                .ifPresent(before -> histories.forEach(history -> history.changed(
                        change.namespace(), before.facts(), change.after().map(Entry::facts))));
        boolean followedAndGone =
                change.after().isEmpty() && followedNames.keys().remove(new PodName(change.namespace(), change.name()));
        if (followedAndGone
                || Stream.concat(change.before().stream(), change.after().stream())
                        .anyMatch(Entry::server)) {
            listener.changed(change.namespace(), change.name(), change.after().map(Entry::facts));
        }
    }
}
