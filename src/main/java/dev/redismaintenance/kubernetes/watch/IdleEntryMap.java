package dev.redismaintenance.kubernetes.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A thread-safe map that drops the entries which were not used between two calls of {@link #expire}. */
final class IdleEntryMap<K, V> {
    private final Map<K, Slot<V>> slots = new ConcurrentHashMap<>();

    private record Slot<V>(V value, boolean used) {}

    /** Returns the value of the key, which is created if it is absent. */
    V use(K key, Supplier<V> create) {
        return slots.compute(key, (same, old) -> new Slot<>(old == null ? create.get() : old.value(), true))
                .value();
    }

    /** Returns a live view. */
    Set<K> keys() {
        return slots.keySet();
    }

    /** Drops the unused entries that are not {@code needed}, and returns their keys. */
    List<K> expire(Predicate<K> needed) {
        List<K> dropped = new ArrayList<>();
        slots.forEach((key, slot) -> {
            if (slot.used()) {
                slots.replace(key, slot, new Slot<>(slot.value(), false));
            } else if (!needed.test(key) && slots.remove(key, slot)) {
                dropped.add(key);
            }
        });
        return dropped;
    }
}
