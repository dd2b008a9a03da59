package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PasswordSource;
import java.util.Optional;

/**
 * A Redis user with its password. {@link #toString} never shows the password.
 *
 * @param user the ACL user, or empty for the default user
 * @param source names the Secret and the key of the password, for messages
 * @param key the Secret key that the pod's spec refers to, or empty if the password comes from the connection settings
 */
record Login(Optional<String> user, String password, String source, Optional<PasswordSource> key) {
    /** Returns whether both logins have the same user and password, whatever their sources are. */
    boolean isSameAs(Login other) {
        return user.equals(other.user) && password.equals(other.password);
    }

    @Override
    public String toString() {
        return "Login[user=" + user.orElse("default") + ", source=" + source + "]";
    }
}
