package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads each Secret at most once for one observation, however many pods refer to it. */
final class SecretValues {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final Map<String, Optional<Map<String, String>>> secrets = new HashMap<>();
    private final Map<String, KubernetesException> failures = new HashMap<>();

    SecretValues(Kubernetes kubernetes, String namespace) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
    }

    /** Returns empty for a key that the pod does not name and the Secret does not have. */
    synchronized Optional<String> value(PasswordSource source) throws InvalidConnection {
        Optional<Map<String, String>> secret = secret(source.secret());
        if (!source.certain()
                && secret.filter(keys -> keys.containsKey(source.key())).isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> keys = secret.orElseThrow(
                () -> new InvalidConnection("there is no such Secret in namespace " + namespace + ": create it again"));
        return Optional.of(Connections.value(keys, source.secret(), source.key(), "add the key again"));
    }

    private Optional<Map<String, String>> secret(String name) throws InvalidConnection {
        if (!secrets.containsKey(name) && !failures.containsKey(name)) {
            try {
                secrets.put(name, kubernetes.secret(namespace, name));
            } catch (KubernetesException e) {
                failures.put(name, e);
            }
        }
        KubernetesException failure = failures.get(name);
        if (failure == null) {
            return secrets.get(name);
        }
        throw new InvalidConnection(
                failure.forbidden()
                        ? "the operator may not read it. Grant the operator's ServiceAccount get on the Secret " + name
                                + " in namespace " + namespace
                        : "it cannot be read: " + failure.getMessage());
    }

    /** A missing permission is not thrown, because it concerns only the pods that refer to that Secret. */
    synchronized void requireRead() throws KubernetesException {
        for (KubernetesException failure : failures.values()) {
            failure.unlessForbidden();
        }
    }
}
