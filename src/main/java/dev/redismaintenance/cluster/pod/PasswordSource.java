package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * A key of a Secret from which a container may take its server's password. It holds names only, so the pod cache can keep it.
 *
 * @param usedAs  the environment variable or the file by which the container receives it
 * @param certain the pod names this key; otherwise it takes all keys of the Secret, which need not have this one
 * @param user    the user to whom the password may belong instead of the default user
 */
public record PasswordSource(String usedAs, String secret, String key, boolean certain, Optional<User> user) {
    /** The name of an ACL user, as a variable of the container has it. */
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
