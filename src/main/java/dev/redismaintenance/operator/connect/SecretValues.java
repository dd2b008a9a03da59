package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.TlsFiles;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Kind;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Name;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads each Secret and ConfigMap at most once for one observation, however many pods refer to it. */
final class SecretValues {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final Map<Name, Optional<Map<String, String>>> objects = new HashMap<>();
    private final Map<String, List<PasswordSource>> templates = new HashMap<>();
    private final Map<String, KubernetesException> failures = new HashMap<>();

    SecretValues(Kubernetes kubernetes, String namespace) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
    }

    /**
     * Returns the value of a Secret key. A missing key is an error if the pod names the key. If the pod takes the whole
     * Secret and the key was only guessed, the result is empty.
     */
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

    /**
     * Returns the CA certificates that a source provides for {@code tls-ca-cert-dir}. The source is either one key, or
     * stands for all keys of the Secret that have OpenSSL's hashed file names.
     */
    synchronized List<String> authorities(PasswordSource source) throws InvalidConnection {
        if (!source.key().equals(TlsFiles.HASHED_KEYS)) {
            return value(source).stream().toList();
        }
        return secret(source.secret()).orElse(Map.of()).entrySet().stream()
                .filter(entry -> TlsFiles.HASHED_NAME.matcher(entry.getKey()).matches())
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * Returns the password sources that the current template of the pod's StatefulSet has and the pod itself lacks.
     */
    synchronized List<PasswordSource> ofTemplate(PodFacts pod) {
        return pod.ownStatefulSet().stream()
                .flatMap(set -> templates.computeIfAbsent(set, this::template).stream())
                .filter(source -> !pod.reach().passwords().contains(source))
                .toList();
    }

    private List<PasswordSource> template(String statefulSet) {
        try {
            return kubernetes.passwordsOf(namespace, statefulSet);
        } catch (KubernetesException e) {
            failures.put("StatefulSet " + statefulSet, e);
            return List.of();
        }
    }

    /** Returns empty if the pod is gone, or if it cannot be read, which {@link #requireRead} then reports. */
    synchronized Optional<PodSpec> specOf(PodFacts pod) {
        try {
            return kubernetes.specOf(namespace, pod);
        } catch (KubernetesException e) {
            failures.put("Pod " + pod.name(), e);
            return Optional.empty();
        }
    }

    private Optional<Map<String, String>> secret(String name) throws InvalidConnection {
        return keysOf(new Name(Kind.Secret, name));
    }

    synchronized Optional<Map<String, String>> keysOf(Name object) throws InvalidConnection {
        if (!objects.containsKey(object) && !failures.containsKey(object.toString())) {
            try {
                objects.put(
                        object,
                        switch (object.kind()) {
                            case Secret -> kubernetes.secret(namespace, object.name());
                            case ConfigMap -> kubernetes.configMap(namespace, object.name());
                        });
            } catch (KubernetesException e) {
                failures.put(object.toString(), e);
            }
        }
        KubernetesException failure = failures.get(object.toString());
        if (failure == null) {
            return objects.get(object);
        }
        throw new InvalidConnection(
                failure.forbidden()
                        ? "the operator may not read it. Grant the operator's ServiceAccount get on the " + object
                                + " in namespace " + namespace
                        : "it cannot be read: " + failure.getMessage());
    }

    /**
     * Throws if a read from the API server has failed. A missing permission does not throw, because it affects only the
     * pods that refer to the forbidden Secret.
     */
    synchronized void requireRead() throws KubernetesException {
        for (KubernetesException failure : failures.values()) {
            failure.unlessForbidden();
        }
    }
}
