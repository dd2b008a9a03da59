package dev.redismaintenance.server;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How to connect: account and TLS. Its text never shows a secret.
 *
 * @param user      empty is the default user
 * @param password  as its Secret has it; empty is none
 * @param source    the Secret and key of the password, in words
 * @param recipient the pod in whose spec the password was found; empty for a configured one, which is for the whole cluster
 * @param fromFile  the password was found in the pod's configuration file, and in none of its variables
 */
public record ConnectionSettings(Optional<String> user, Optional<String> password, Optional<Tls> tls, Optional<String> source,
        Optional<LoginAddressCheck> recipient, boolean fromFile) {
    public static final ConnectionSettings PLAIN = new ConnectionSettings(Optional.empty(), Optional.empty(), Optional.empty());

    public ConnectionSettings(Optional<String> user, Optional<String> password, Optional<Tls> tls, Optional<String> source,
            Optional<LoginAddressCheck> recipient) {
        this(user, password, tls, source, recipient, false);
    }

    public ConnectionSettings(Optional<String> user, Optional<String> password, Optional<Tls> tls) {
        this(user, password, tls, Optional.empty(), Optional.empty());
    }

    /**
     * @param caPem      PEM of the authorities to trust; empty: those that the operator's own trust store holds
     * @param certPem    PEM of the client certificate chain, where the server demands one
     * @param keyPem     PEM of its private key
     * @param serverName the name the server's certificate must carry; empty: any name that {@code caPem} vouches for
     * @param recipient  the pod in whose spec the files were found; empty for configured ones
     */
    public record Tls(Optional<String> caPem, Optional<String> certPem, Optional<String> keyPem, Optional<String> serverName,
            Optional<LoginAddressCheck> recipient) {
        /** Trusts the public authorities, and has no client certificate. */
        public static final Tls PUBLIC = new Tls(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

        public Tls(Optional<String> caPem, Optional<String> certPem, Optional<String> keyPem, Optional<String> serverName) {
            this(caPem, certPem, keyPem, serverName, Optional.empty());
        }

        /** Returns whether nothing tells the server's certificate from any other certificate of a public authority. */
        public boolean lacksIdentity() {
            return caPem.isEmpty() && serverName.isEmpty();
        }

        public Tls expecting(String name) {
            return new Tls(caPem, certPem, keyPem, Optional.of(name), recipient);
        }

        public Tls onlyFor(LoginAddressCheck pod) {
            return new Tls(caPem, certPem, keyPem, serverName, Optional.of(pod));
        }

        @Override
        public String toString() {
            return "Tls[ownAuthorities=" + caPem.isPresent() + ", clientCertificate=" + certPem.isPresent() + ", serverName=" + serverName.orElse("") + "]";
        }
    }

    /**
     * The words that may be meant, the likeliest first. Blanks at the ends (a line end that {@code echo} has written) are part of the
     * password where the server was given the same Secret, and are not where it was told by hand.
     */
    public List<String> passwords() {
        return password.stream().flatMap(p -> Stream.of(p, p.strip())).distinct().toList();
    }

    public ConnectionSettings with(Tls other) {
        return new ConnectionSettings(user, password, Optional.of(other), source, recipient, fromFile);
    }

    /** The same with the word that was taken. */
    public ConnectionSettings with(String taken) {
        return new ConnectionSettings(user, Optional.of(taken), tls, source, recipient, fromFile);
    }

    @Override
    public String toString() {
        return "ConnectionSettings[user=" + user.orElse("default") + ", password=" + (password.isPresent() ? "***" : "none") + ", tls=" + tls.isPresent() + "]";
    }
}
