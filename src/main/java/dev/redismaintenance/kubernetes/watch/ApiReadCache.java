package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Caches the result of a read from the API server until the {@link Informers} report a change of that kind of object.
 */
public final class ApiReadCache {
    /** A cached result that nobody has used for this time is dropped. */
    private static final Duration UNUSED = Duration.ofMinutes(2);

    private static final Duration ANY_AGE = Duration.ofDays(365);

    private final Optional<Informers> informers;
    private final Map<Key, CachedRead> reads = new ConcurrentHashMap<>();

    /**
     * The reads that are under way. When another thread writes to the API server, {@link #forget} removes the affected
     * reads from this map. Their results are then not cached, because they might predate that write.
     */
    private final Map<Key, Object> running = new HashMap<>();

    /** @param what distinguishes reads of the same kind */
    private record Key(Informers.Kind kind, String what, String namespace) {}

    private record CachedRead(long version, Object items, long read, AtomicLong used) {}

    /** @param informers if empty, no result is cached */
    public ApiReadCache(Optional<Informers> informers) {
        this.informers = informers;
    }

    public <T> T of(Informers.Kind kind, String what, String namespace, ApiRequest<T> reader)
            throws KubernetesException {
        return of(kind, what, namespace, ANY_AGE, reader);
    }

    @SuppressWarnings("unchecked") // each key has one reader, and so one type
    public <T> T of(Informers.Kind kind, String what, String namespace, Duration maxAge, ApiRequest<T> reader)
            throws KubernetesException {
        // The version is taken before the read, so that a change during the read invalidates the cached result.
        Optional<Long> version = informers.flatMap(all -> all.version(kind, namespace));
        if (version.isEmpty()) {
            return reader.send();
        }
        Key key = new Key(kind, what, namespace);
        long now = System.nanoTime();
        Optional<CachedRead> valid = Optional.ofNullable(reads.get(key))
                .filter(last -> last.version() == version.get() && now - last.read() < maxAge.toNanos());
        if (valid.isPresent()) {
            valid.get().used().set(now);
            return (T) valid.get().items();
        }
        Object attempt = new Object();
        synchronized (running) {
            running.put(key, attempt);
        }
        Optional<T> items = Optional.empty();
        try {
            items = Optional.of(reader.send());
            return items.get();
        } finally {
            keep(key, attempt, items.map(read -> new CachedRead(version.get(), read, now, new AtomicLong(now))));
        }
    }

    private void keep(Key key, Object attempt, Optional<CachedRead> result) {
        synchronized (running) {
            if (running.remove(key, attempt) && result.isPresent()) {
                reads.values().removeIf(old -> result.get().read() - old.used().get() > UNUSED.toNanos());
                reads.put(key, result.get());
            }
        }
    }

    /**
     * Returns a token that callers compare with an earlier token, to learn whether anything has changed. It changes
     * with any pod, NodeMaintenance or snapshot ConfigMap of the namespace, and with a worker's cordon. Returns empty
     * while pods, NodeMaintenances or ConfigMaps are not watched, because changes would then be missed.
     */
    public Optional<Object> version(String namespace) {
        List<Optional<Long>> needed = Stream.of(
                        Informers.Kind.PODS, Informers.Kind.MAINTENANCES, Informers.Kind.SNAPSHOTS)
                .map(kind -> informers.flatMap(all -> all.version(kind, namespace)))
                .toList();
        return needed.stream().allMatch(Optional::isPresent)
                ? informers.map(all -> List.of(needed, all.version(Informers.Kind.NODES, namespace)))
                : Optional.empty();
    }

    /**
     * Like {@link #version(String)}, but covers only these pods with their NodeMaintenances and snapshots. So a change
     * in one Redis cluster does not count as a change of another cluster in the namespace.
     */
    public Optional<Object> version(String namespace, Set<String> pods) {
        return version(namespace)
                .flatMap(known -> informers)
                .map(all -> List.of(all.versions(namespace, pods), all.version(Informers.Kind.NODES, namespace)));
    }

    /**
     * Drops the cached results of these kinds, both for this namespace and for cluster-scoped objects such as workers.
     */
    public void forget(String namespace, Set<Informers.Kind> kinds) {
        Predicate<Key> concerned = key -> kinds.contains(key.kind())
                && (key.namespace().equals(namespace) || key.namespace().isEmpty());
        synchronized (running) {
            running.keySet().removeIf(concerned);
            reads.keySet().removeIf(concerned);
        }
    }

    /** Returns whether this instance caches any results. Without informers, it does not. */
    public boolean keeps() {
        return informers.isPresent();
    }
}
