package dev.redismaintenance.kubernetes;

import java.util.Optional;

/**
 * Hints from a pod's spec and status on why its Redis server is unreachable or refuses the login. They are used in
 * messages.
 *
 * @param failing why the server does not run, and what to do about it
 * @param pending why the pod is not scheduled
 * @param password the Secret from which the pod's containers read a password
 * @param mesh the name of the pod's service mesh sidecar
 * @param tlsSecret a mounted Secret whose name suggests certificates; only set if the pod's spec does not name the
 *     server's TLS files
 */
public record PodFailureHints(
        Optional<String> failing,
        Optional<String> pending,
        Optional<Login> password,
        Optional<String> mesh,
        Optional<String> tlsSecret) {
    public PodFailureHints(
            Optional<String> failing, Optional<String> pending, Optional<Login> password, Optional<String> mesh) {
        this(failing, pending, password, mesh, Optional.empty());
    }

    public static final PodFailureHints NONE =
            new PodFailureHints(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * The Secret from which a container reads a Redis password.
     *
     * @param variable the name of the environment variable
     * @param key empty if the pod takes all keys of the Secret
     */
    public record Login(String variable, String secret, Optional<String> key) {}
}
