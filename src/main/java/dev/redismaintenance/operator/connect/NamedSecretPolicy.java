package dev.redismaintenance.operator.connect;

import dev.redismaintenance.api.AuthSpec;
import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.api.TlsSpec;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the operator may use a Secret for a pod, if connection settings name that Secret. Someone who may
 * patch a pod can write its annotation, and can run any program in it. So the choice must come from someone who could
 * read or mount the Secret:
 *
 * <ul>
 * <li>the creator of the pod, if a container receives the key;
 * <li>a writer of the pod's StatefulSet, if an annotation there names the key;
 * <li>a writer of the Secret, if it has the label {@link PodReader#CONNECTION}.
 * </ul>
 *
 * <p>An instance is used for one observation, and reads each object at most once.
 */
final class NamedSecretPolicy {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final Map<String, Set<NamedKey>> ofStatefulSets = new HashMap<>();
    private final Map<String, Boolean> labelled = new HashMap<>();

    /** A key of a Secret. */
    record NamedKey(String secret, String name) {}

    NamedSecretPolicy(Kubernetes kubernetes, String namespace) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
    }

    /** Returns the keys whose values a server receives in a login. */
    static List<NamedKey> keysOf(AuthSpec auth) {
        return Stream.concat(Stream.ofNullable(auth.getPasswordKey()), present(auth.getUsernameKey()))
                .map(key -> new NamedKey(auth.getSecretName(), key))
                .toList();
    }

    private static Stream<NamedKey> keysOf(ConnectionSpec spec) {
        return Stream.concat(
                Stream.ofNullable(spec.getAuth()).flatMap(auth -> keysOf(auth).stream()),
                Stream.ofNullable(spec.getTls()).flatMap(NamedSecretPolicy::keysOf));
    }

    private static Stream<NamedKey> keysOf(TlsSpec tls) {
        return Stream.concat(
                present(tls.getCaSecretName()).map(secret -> new NamedKey(secret, Connections.CA)),
                present(tls.getCertSecretName()).map(secret -> new NamedKey(secret, Connections.KEY)));
    }

    private static Stream<String> present(String name) {
        return Stream.ofNullable(name).filter(text -> !text.isEmpty());
    }

    /** Throws if the pod's annotation names a Secret that is not allowed. The message does not tell whether it exists. */
    void requireAllowed(PodFacts pod, ConnectionSpec annotation) throws KubernetesException, InvalidConnection {
        for (NamedKey key : keysOf(annotation).toList()) {
            if (!allows(pod, key)) {
                throw new InvalidConnection("the annotation " + PodReader.CONNECTION + " of pod " + pod.name()
                        + " names the Secret " + key.secret() + ", but the pod does not use its key '" + key.name()
                        + "'. " + advice(pod, key.secret()));
            }
        }
    }

    /** Returns how to allow the Secret for the pod. */
    String advice(PodFacts pod, String secret) {
        return pod.ownStatefulSet()
                        .map(set -> "Name it in an annotation of StatefulSet " + set + ", or allow")
                        .orElse("Allow")
                + " it for all pods of the namespace: kubectl label secret " + secret + " -n " + namespace + " "
                + PodReader.CONNECTION + "=true";
    }

    synchronized boolean allows(PodFacts pod, NamedKey key) throws KubernetesException {
        if (pod.reach().immutable().receives(key.secret(), key.name())) {
            return true;
        }
        Optional<String> set = pod.ownStatefulSet();
        return (set.isPresent() && namedBy(set.get()).contains(key)) || isLabelled(key.secret());
    }

    private Set<NamedKey> namedBy(String set) throws KubernetesException {
        if (!ofStatefulSets.containsKey(set)) {
            ofStatefulSets.put(
                    set,
                    annotationsOf(set).stream()
                            .flatMap(NamedSecretPolicy::readable)
                            .flatMap(NamedSecretPolicy::keysOf)
                            .collect(Collectors.toSet()));
        }
        return ofStatefulSets.get(set);
    }

    private List<String> annotationsOf(String set) throws KubernetesException {
        try {
            return kubernetes.connectionsOf(namespace, set);
        } catch (KubernetesException e) {
            // The permission to get StatefulSets is optional.
            e.unlessForbidden();
            return List.of();
        }
    }

    private static Stream<ConnectionSpec> readable(String annotation) {
        try {
            return Stream.of(ConnectionText.read("a StatefulSet", annotation));
        } catch (InvalidConnection _) {
            // Such an annotation names no Secret. ConnectionChoice reports the error when the annotation applies.
            return Stream.empty();
        }
    }

    private boolean isLabelled(String secret) throws KubernetesException {
        if (!labelled.containsKey(secret)) {
            labelled.put(secret, kubernetes.isConnectionSecret(namespace, secret));
        }
        return labelled.get(secret);
    }
}
