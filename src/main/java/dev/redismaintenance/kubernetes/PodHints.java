package dev.redismaintenance.kubernetes;

import java.util.Optional;

/**
 * What a pod tells of why its server cannot be reached, or lets nobody in. In words for a person.
 *
 * @param failing  why its server does not run, and what to do
 * @param pending  why no Kubernetes Node takes it
 * @param password where its own containers take a password from
 * @param mesh     the container by which it belongs to a service mesh
 */
public record PodHints(
        Optional<String> failing, Optional<String> pending, Optional<Login> password, Optional<String> mesh) {
    public static final PodHints NONE =
            new PodHints(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * @param variable what the container calls it
     * @param key      empty where the pod takes all keys of the Secret
     */
    public record Login(String variable, String secret, Optional<String> key) {}
}
