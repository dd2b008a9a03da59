package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.KubernetesException;

/** A read from the API server, which a cache sends when it has no valid result of its own. */
@FunctionalInterface
public interface ApiRequest<T> {
    T send() throws KubernetesException;
}
