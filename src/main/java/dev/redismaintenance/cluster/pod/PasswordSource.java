package dev.redismaintenance.cluster.pod;

/**
 * A key of a Secret from which a container may take its server's password. It holds names only, so the pod cache can keep it.
 *
 * @param usedAs  the environment variable or the file by which the container receives it
 * @param certain the pod names this key; otherwise it takes all keys of the Secret, which need not have this one
 */
public record PasswordSource(String usedAs, String secret, String key, boolean certain) {}
