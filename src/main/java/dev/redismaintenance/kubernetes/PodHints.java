package dev.redismaintenance.kubernetes;

import java.util.Optional;

/**
 * Hints from a pod's spec and status on why its server is unreachable or refuses the login. They are used in messages.
 *
 * @param failing  why its server does not run, and what to do
 * @param pending  why the pod is not scheduled
 * @param password the Secret from which its containers read a password
 * @param mesh     the name of its service mesh sidecar
 * @param tlsSecret a mounted Secret that looks like certificates, if the spec does not name the files of its server
 */
public record PodHints(
        Optional<String> failing,
        Optional<String> pending,
        Optional<Login> password,
        Optional<String> mesh,
        Optional<String> tlsSecret) {
    public PodHints(
            Optional<String> failing, Optional<String> pending, Optional<Login> password, Optional<String> mesh) {
        this(failing, pending, password, mesh, Optional.empty());
    }

    public static final PodHints NONE =
            new PodHints(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * @param variable the name of the environment variable
     * @param key      empty if the pod takes all keys of the Secret
     */
    public record Login(String variable, String secret, Optional<String> key) {}
}
