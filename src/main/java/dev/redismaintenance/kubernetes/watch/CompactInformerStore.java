package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.ApiCalls;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The store of the informers of one kind. To save memory, it keeps only a small value for each relevant object, and
 * nothing for the other objects.
 *
 * @param <V> the value that is kept for an object. An update that results in an equal value is not reported as a change
 */
final class CompactInformerStore<T extends HasMetadata, V> {
    private final Supplier<T> blank;
    private final Function<T, Optional<V>> keep;
    private final Consumer<Change<V>> listener;
    /** Values by namespace and name. The namespace of a Kubernetes Node is the empty string. */
    private final Map<String, Map<String, V>> values = new HashMap<>();

    /** A change of one object. Both values are empty if an object is deleted for which the cache held no value. */
    record Change<V>(String namespace, String name, Optional<V> before, Optional<V> after) {}

    /**
     * @param blank    creates an empty object of the kind
     * @param listener is called while the cache is locked, so it must not block
     */
    CompactInformerStore(Supplier<T> blank, Function<T, Optional<V>> keep, Consumer<Change<V>> listener) {
        this.blank = blank;
        this.keep = keep;
        this.listener = listener;
    }

    synchronized Map<String, V> in(String namespace) {
        return Map.copyOf(values.getOrDefault(namespace, Map.of()));
    }

    synchronized Optional<V> get(String namespace, String name) {
        return Optional.ofNullable(values.getOrDefault(namespace, Map.of()).get(name));
    }

    /** Returns the names of the matching objects by namespace, without namespaces that have none. */
    synchronized Map<String, Set<String>> names(Predicate<V> which) {
        Map<String, Set<String>> names = new HashMap<>();
        values.forEach((namespace, named) -> named.forEach((name, value) -> {
            if (which.test(value)) {
                names.computeIfAbsent(namespace, none -> new HashSet<>()).add(name);
            }
        }));
        return names;
    }

    private synchronized Set<String> namespaces() {
        return Set.copyOf(values.keySet());
    }

    /**
     * Adds an object that was read from the API server, unless the cache already has a value for it.
     *
     * @param wanted says whether to add the object. It is called while the cache is locked, so that no deletion can
     *     come between this check and the addition
     */
    synchronized void offer(T object, BooleanSupplier wanted) {
        if (get(namespace(object), object.getMetadata().getName()).isEmpty() && wanted.getAsBoolean()) {
            update(object);
        }
    }

    private synchronized void update(T object) {
        String namespace = namespace(object);
        String name = object.getMetadata().getName();
        Change<V> change = new Change<>(namespace, name, get(namespace, name), keep.apply(object));
        if (!change.before().equals(change.after())) {
            apply(change);
        }
    }

    private synchronized void delete(String namespace, String name) {
        apply(new Change<>(namespace, name, get(namespace, name), Optional.empty()));
    }

    private void apply(Change<V> change) {
        Map<String, V> named = values.computeIfAbsent(change.namespace(), none -> new HashMap<>());
        named.compute(change.name(), (name, before) -> change.after().orElse(null));
        if (named.isEmpty()) {
            values.remove(change.namespace());
        }
        listener.accept(change);
    }

    private static String namespace(HasMetadata object) {
        return Objects.requireNonNullElse(object.getMetadata().getNamespace(), "");
    }

    /**
     * Returns the store for one informer. The store shows only the informer's own namespace, because after each list an
     * informer deletes all objects of its store that the list did not contain.
     *
     * @param namespace empty for an informer of all namespaces
     * @param current says whether the informer is still in use, and is called before each write. A stopped informer
     *     still finishes its list, and that list must not change the cache
     */
    ItemStore<T> store(Optional<String> namespace, BooleanSupplier current) {
        return new Store(namespace, current);
    }

    private final class Store implements ItemStore<T> {
        private final Optional<String> scope;
        private final BooleanSupplier current;

        Store(Optional<String> scope, BooleanSupplier current) {
            this.scope = scope;
            this.current = current;
        }

        @Override
        public String getKey(T object) {
            return namespace(object) + "/" + object.getMetadata().getName();
        }

        /**
         * Stores the object, and returns that same object instead of the previous one. This deliberately makes the
         * fabric8 informer see no change. Otherwise it would queue a notification, which keeps the complete object in
         * memory.
         */
        @Override
        public T put(String key, T object) {
            if (current.getAsBoolean()) {
                update(object);
            }
            return object;
        }

        @Override
        public T remove(String key) {
            ObjectMeta meta = named(key).getMetadata();
            if (current.getAsBoolean()) {
                delete(meta.getNamespace(), meta.getName());
            }
            return null;
        }

        @Override
        public Stream<String> keySet() {
            return scope.map(Set::of).orElseGet(CompactInformerStore.this::namespaces).stream()
                    .flatMap(namespace -> in(namespace).keySet().stream().map(name -> namespace + "/" + name));
        }

        @Override
        public Stream<T> values() {
            return keySet().map(this::named);
        }

        @Override
        public int size() {
            return (int) keySet().count();
        }

        @Override
        public T get(String key) {
            return keySet().filter(key::equals).map(this::named).findFirst().orElse(null);
        }

        private T named(String key) {
            String[] names = key.split("/", 2);
            T object = blank.get();
            object.setMetadata(ApiCalls.named(names[0], names[1]).build());
            return object;
        }
    }
}
