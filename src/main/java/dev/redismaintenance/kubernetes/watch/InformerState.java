package dev.redismaintenance.kubernetes.watch;

import java.util.Optional;

/**
 * The state of one informer, for the health checks.
 *
 * @param resource the watched resource, as an RBAC rule names it
 * @param namespace empty for an informer of the whole Kubernetes cluster
 * @param optional whether the operator works without the permission to watch it, and without the resource
 */
public record InformerState(String resource, Optional<String> namespace, boolean optional, Phase phase) {
    public enum Phase {
        /** The informer has listed, and receives changes. */
        WATCHING,
        /** The informer is listing, or has lost its connection and is trying again. */
        CONNECTING,
        /**
         * The API server refuses the informer, or does not know the resource of an optional informer. The informer
         * keeps trying.
         */
        FORBIDDEN,
        /** The informer has ended, and only a restart of the process brings it back. */
        STOPPED
    }

    /** Returns the resource and its namespace, such as {@code pods in cache}. */
    public String name() {
        return resource + namespace.map(name -> " in " + name).orElse("");
    }
}
