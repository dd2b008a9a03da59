package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.dsl.Listable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Lists Kubernetes objects page by page, to save memory. Each page is reduced to the values that the caller keeps
 * before the next page is requested.
 */
public final class PagedList {
    /** Objects per page. A pod or a Kubernetes Node is 10 to 20 KB of JSON, and several times as much once it is parsed. */
    public static final long SIZE = 100;

    private PagedList() {}

    /** @param keep returns the value to keep for an object, or empty to skip the object */
    public static <T extends HasMetadata, V> List<V> list(
            String resource, Listable<? extends KubernetesResourceList<T>> source, Function<T, Optional<V>> keep)
            throws KubernetesException {
        List<V> kept = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            ListOptions options = new ListOptionsBuilder()
                    .withLimit(SIZE)
                    .withContinue(next.orElse(null))
                    .build();
            KubernetesResourceList<T> page = ApiCalls.call("list", resource, () -> source.list(options));
            page.getItems().forEach(object -> keep.apply(object).ifPresent(kept::add));
            next = Optional.ofNullable(page.getMetadata())
                    .map(meta -> meta.getContinue())
                    .filter(token -> !token.isEmpty());
        } while (next.isPresent());
        return List.copyOf(kept);
    }
}
