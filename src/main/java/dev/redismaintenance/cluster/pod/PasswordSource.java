package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * Names a key of a Secret from which a container may take its server's password. The record holds no secret value, so
 * the pod cache can keep it.
 *
 * @param usedAs the environment variable or the file through which the container receives the value
 * @param certain true if the pod names this key. False if the pod takes all keys of the Secret, and the key may not
 *     exist
 * @param user the ACL user to whom the password may belong instead of the default user
 */
public record PasswordSource(String usedAs, String secret, String key, boolean certain, Optional<User> user) {
    /**
     * The name of an ACL user from an environment variable of the container: either a literal value or a key of a
     * Secret.
     */
    public sealed interface User {
        record Named(String name) implements User {}

        record InSecret(PasswordSource key) implements User {}
    }

    public PasswordSource(String usedAs, String secret, String key, boolean certain) {
        this(usedAs, secret, key, certain, Optional.empty());
    }

    public PasswordSource of(Optional<User> other) {
        return new PasswordSource(usedAs, secret, key, certain, other);
    }
}
