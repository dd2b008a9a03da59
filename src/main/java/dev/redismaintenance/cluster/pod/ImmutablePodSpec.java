package dev.redismaintenance.cluster.pod;

import java.util.Optional;
import java.util.Set;

/**
 * The facts about a pod that only its creator can choose. Someone who may patch a pod can change its images, labels,
 * annotations and owners, but none of these facts ({@code ValidatePodUpdate} in the API server).
 *
 * @param secrets what the kubelet gives to any container of the pod
 * @param runsServer whether a container has the command or the port of a Redis server
 */
public record ImmutablePodSpec(Set<SecretKey> secrets, boolean runsServer) {
    public static final ImmutablePodSpec UNKNOWN = new ImmutablePodSpec(Set.of(), false);

    /** @param key empty for all keys of the Secret */
    public record SecretKey(String secret, Optional<String> key) {}

    public ImmutablePodSpec {
        secrets = Set.copyOf(secrets);
    }

    /** Returns whether a container of the pod receives this key. */
    public boolean receives(String secret, String key) {
        return secrets.contains(new SecretKey(secret, Optional.empty()))
                || secrets.contains(new SecretKey(secret, Optional.of(key)));
    }
}
