package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.KubernetesException;

/** A request to the API server that a cache makes or keeps. */
@FunctionalInterface
public interface ApiRequest<T> {
    T send() throws KubernetesException;
}
