package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PasswordSource;
import java.util.Optional;

/**
 * A user with a password. Its text never shows the password.
 *
 * @param user empty is the default user
 * @param source the Secret and key of the password, in words
 * @param key empty for the password of the connection settings
 */
record Login(Optional<String> user, String password, String source, Optional<PasswordSource> key) {
    /** Returns whether a server cannot tell the two apart. */
    boolean isSameAs(Login other) {
        return user.equals(other.user) && password.equals(other.password);
    }

    @Override
    public String toString() {
        return "Login[user=" + user.orElse("default") + ", source=" + source + "]";
    }
}
