package dev.redismaintenance.kubernetes.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A map that keeps each value for a fixed time. Each {@link #put} removes all expired values, so that the values of
 * deleted namespaces do not pile up.
 */
final class ExpiringValues<K, V> {
    private final long lifetime;
    private final LongSupplier nanoTime;

    /** The oldest entry comes first. */
    private final Map<K, Written<V>> values = new LinkedHashMap<>();

    private record Written<V>(V value, long at) {}

    ExpiringValues(Duration lifetime, LongSupplier nanoTime) {
        this.lifetime = lifetime.toNanos();
        this.nanoTime = nanoTime;
    }

    synchronized Optional<V> get(K key) {
        return Optional.ofNullable(values.get(key)).filter(this::isValid).map(Written::value);
    }

    synchronized void put(K key, V value) {
        values.remove(key);
        Iterator<Written<V>> oldest = values.values().iterator();
        while (oldest.hasNext() && !isValid(oldest.next())) {
            oldest.remove();
        }
        values.put(key, new Written<>(value, nanoTime.getAsLong()));
    }

    private boolean isValid(Written<V> written) {
        return nanoTime.getAsLong() - written.at() < lifetime;
    }
}
