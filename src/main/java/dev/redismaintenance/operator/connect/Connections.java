package dev.redismaintenance.operator.connect;

import dev.redismaintenance.api.AuthSpec;
import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.api.TlsSpec;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.server.ConnectionSettings;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * How to connect to the servers, from what {@link ConnectionChoice} chose and the Secrets that it names. Secrets are read at each look, so that a rotated
 * password is used at the next one.
 */
public final class Connections {
    static final String CA = "ca.crt";
    private static final String CERT = "tls.crt";
    static final String KEY = "tls.key";
    private static final String ANY_KEY = "set usernameKey and passwordKey to the names of its keys";
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Kubernetes kubernetes;

    public Connections(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** Returns the source of a password as the status names it. */
    static String describe(String secret, String key, String namedBy) {
        return "Secret " + secret + ", key " + key + " (" + namedBy + ")";
    }

    public ConnectionSettings read(String namespace, ConnectionChoice choice) throws KubernetesException, InvalidConnection {
        try {
            return read(namespace, choice.spec());
        } catch (InvalidConnection e) {
            throw new InvalidConnection(e.getMessage() + " (named by " + choice.source().orElse("nobody") + ")");
        }
    }

    private ConnectionSettings read(String namespace, ConnectionSpec spec) throws KubernetesException, InvalidConnection {
        Optional<AuthSpec> auth = Optional.ofNullable(spec.getAuth());
        Optional<TlsSpec> tls = Optional.ofNullable(spec.getTls());
        Optional<String> user = Optional.empty();
        Optional<String> password = Optional.empty();
        if (auth.isPresent()) {
            Map<String, String> secret = secret(namespace, auth.get().getSecretName());
            password = Optional.of(value(secret, auth.get().getSecretName(), auth.get().getPasswordKey(), ANY_KEY));
            String userKey = auth.get().getUsernameKey();
            user = userKey == null || userKey.isEmpty() ? Optional.empty()
                    : Optional.of(value(secret, auth.get().getSecretName(), userKey, ANY_KEY).strip());
        }
        return new ConnectionSettings(user, password, tls.isPresent() ? Optional.of(tls(namespace, tls.get())) : Optional.empty(),
                auth.map(a -> describe(a.getSecretName(), a.getPasswordKey(), "connection settings")), Optional.empty());
    }

    private ConnectionSettings.Tls tls(String namespace, TlsSpec spec) throws KubernetesException, InvalidConnection {
        String caSecret = spec.getCaSecretName();
        Optional<String> ca = caSecret == null || caSecret.isEmpty() ? Optional.empty()
                : Optional.of(pem(secret(namespace, caSecret), caSecret, CA));
        Optional<String> cert = Optional.empty();
        Optional<String> key = Optional.empty();
        String certSecret = spec.getCertSecretName();
        if (certSecret != null && !certSecret.isEmpty()) {
            Map<String, String> secret = secret(namespace, certSecret);
            cert = Optional.of(pem(secret, certSecret, CERT));
            key = Optional.of(pem(secret, certSecret, KEY));
        }
        return new ConnectionSettings.Tls(ca, cert, key, Optional.ofNullable(spec.getServerName()).filter(n -> !n.isEmpty()));
    }

    private Map<String, String> secret(String namespace, String name) throws KubernetesException, InvalidConnection {
        return kubernetes.secret(namespace, name)
                .orElseThrow(() -> new InvalidConnection("there is no Secret " + name + " in namespace " + namespace
                + ": create it there, or name another"));
    }

    private static String pem(Map<String, String> secret, String name, String key) throws InvalidConnection {
        return value(secret, name, key, "create one with ca.crt, tls.crt and tls.key, as cert-manager does").strip();
    }

    /**
     * With the blanks around it: they may be part of it.
     *
     * @param wayOut what to do where there is no such key
     */
    static String value(Map<String, String> secret, String name, String key, String wayOut) throws InvalidConnection {
        String value = secret.get(key);
        if (value == null) {
            throw new InvalidConnection("the Secret " + name + " has no key '" + key + "' but " + (secret.isEmpty() ? "nothing"
                    : secret.keySet().stream().sorted().collect(Collectors.joining("', '", "'", "'"))) + "; " + wayOut);
        }
        if (value.isBlank()) {
            throw new InvalidConnection("the key '" + key + "' of the Secret " + name + " is empty; fill it");
        }
        if (value.indexOf('\0') >= 0) {
            throw new InvalidConnection("the key '" + key + "' of the Secret " + name + " holds UTF-16, as some editors and shells of "
                    + "Windows write it; save the file as UTF-8, and create the Secret again");
        }
        return value.startsWith(BYTE_ORDER_MARK) ? value.substring(1) : value;
    }
}
