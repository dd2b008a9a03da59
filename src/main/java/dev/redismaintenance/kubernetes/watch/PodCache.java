package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The pods that can matter, as the informers report them: those that {@link ServerPods} recognises, and those that are followed because a
 * maintenance has asked for them by name or by controller. Nothing is kept of any other pod, and its changes are not counted.
 */
public final class PodCache {
    private final ReducedCache<Pod, Entry> cache = new ReducedCache<>(Pod::new, this::keep, this::changed);
    private final BiConsumer<String, Optional<PodFacts>> listener;
    private final Set<PodName> followedNames = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Reach.Controller>> followedControllers = new ConcurrentHashMap<>();

    /**
     * @param recognised   see {@link ServerPods#recognised}
     * @param avoidsOthers see {@link ServerPods#avoidsOthers}
     * @param server       the pod is recognised or followed; otherwise it is kept only because it avoids others
     */
    record Entry(PodFacts facts, boolean recognised, boolean avoidsOthers, boolean server) {}

    private record PodName(String namespace, String name) {}

    /** @param listener is told the namespace of a pod that has changed, and the pod unless it is gone */
    PodCache(BiConsumer<String, Optional<PodFacts>> listener) {
        this.listener = listener;
    }

    ReducedCache<Pod, Entry> cache() {
        return cache;
    }

    /** Returns the recognised and the followed pods of the namespace. */
    List<PodFacts> in(String namespace) {
        return cache.in(namespace).values().stream()
                .filter(Entry::server)
                .map(Entry::facts)
                .toList();
    }

    /** Returns the names of the matching pods by namespace, without namespaces that have none. */
    public Map<String, Set<String>> names(Predicate<PodFacts> which) {
        Map<String, Set<String>> names = new HashMap<>();
        cache.namespaces()
                .forEach(namespace -> in(namespace).stream()
                        .filter(which)
                        .forEach(pod -> names.computeIfAbsent(namespace, none -> new HashSet<>())
                                .add(pod.name())));
        return names;
    }

    /** Keeps the pod of this name from its next change on, until it is deleted. */
    void follow(String namespace, String pod) {
        followedNames.add(new PodName(namespace, pod));
    }

    /** Keeps the pods of this controller, and of those like it, from their next change on. */
    void follow(String namespace, Reach.Controller controller) {
        followedControllers
                .computeIfAbsent(namespace, none -> ConcurrentHashMap.newKeySet())
                .add(controller);
    }

    /** Adds a followed pod that was read directly. A deletion ends the following, so a pod that is gone does not come back. */
    void offer(Pod pod) {
        PodName name =
                new PodName(pod.getMetadata().getNamespace(), pod.getMetadata().getName());
        cache.offer(pod, () -> followedNames.contains(name));
    }

    /** Returns whether the pod would be kept as a server. */
    boolean matters(Pod pod) {
        return ServerPods.recognised(pod) || followed(pod);
    }

    private boolean followed(Pod pod) {
        String namespace = pod.getMetadata().getNamespace();
        Set<Reach.Controller> controllers = followedControllers.getOrDefault(namespace, Set.of());
        return followedNames.contains(new PodName(namespace, pod.getMetadata().getName()))
                || (!controllers.isEmpty()
                        && PodReader.read(pod)
                                .reach()
                                .controller()
                                .filter(own -> controllers.stream().anyMatch(own::like))
                                .isPresent());
    }

    private Optional<Entry> keep(Pod pod) {
        if (pod.getSpec() == null) {
            return Optional.empty();
        }
        boolean server = matters(pod);
        boolean avoidsOthers = ServerPods.avoidsOthers(pod);
        return server || avoidsOthers
                ? Optional.of(
                        new Entry(PodReader.read(pod), ServerPods.recognised(pod), avoidsOthers, server))
                : Optional.empty();
    }

    private void changed(ReducedCache.Change<Entry> change) {
        boolean followedAndGone =
                change.after().isEmpty() && followedNames.remove(new PodName(change.namespace(), change.name()));
        if (followedAndGone
                || Stream.concat(change.before().stream(), change.after().stream())
                        .anyMatch(Entry::server)) {
            listener.accept(change.namespace(), change.after().map(Entry::facts));
        }
    }
}
