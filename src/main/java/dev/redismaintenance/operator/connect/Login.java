package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PasswordSource;
import java.util.Optional;

/**
 * A Redis user with its password. {@link #toString} never shows the password.
 *
 * @param user the ACL user, or empty for the default user
 * @param source names the object and the key of the password, for messages
 */
record Login(Optional<String> user, String password, String source, Origin origin) {
    sealed interface Origin {
        record Settings() implements Origin {}

        record SecretKey(PasswordSource key) implements Origin {}

        /** @param where the object and the key of the pod's configuration file, in words */
        record File(String where) implements Origin {}
    }

    /** Returns whether both logins have the same user and password, whatever their sources are. */
    boolean isSameAs(Login other) {
        return user.equals(other.user) && password.equals(other.password);
    }

    @Override
    public String toString() {
        return "Login[user=" + user.orElse("default") + ", source=" + source + "]";
    }
}
