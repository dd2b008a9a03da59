package dev.redismaintenance.operator.support;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodFailureHintsReader;
import dev.redismaintenance.kubernetes.pod.PodReader;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** A Kubernetes API with pods, Secrets and ConfigMaps. Its pods run on the Node {@code worker}, and are read as by the operator. */
public final class PodsAndSecrets {
    public final Map<String, Pod> pods = new TreeMap<>();
    public final Map<String, Map<String, String>> secrets = new HashMap<>();
    public final Map<String, Map<String, String>> configMaps = new HashMap<>();
    public final Map<String, KubernetesException> failingSecrets = new HashMap<>();
    public final Map<String, List<PasswordSource>> templates = new HashMap<>();
    public final Set<String> labelledSecrets = new HashSet<>();
    public final List<String> secretsRead = new CopyOnWriteArrayList<>();

    /** Returns the YAML of a container's environment variable whose value comes from a Secret. */
    public static String variable(String name, String secret, String key) {
        return "{name: %s, valueFrom: {secretKeyRef: {name: %s, key: %s}}}".formatted(name, secret, key);
    }

    /** @param spec in YAML, without the braces */
    public PodFacts add(String name, String ip, String spec) {
        Pod pod = Serialization.unmarshal("""
                metadata: {name: %s, namespace: ns, uid: uid-%1$s}
                spec: {nodeName: worker, %s}
                status:
                  phase: Running
                  podIP: %s
                  conditions: [{type: Ready, status: "True"}]
                  containerStatuses: [{name: server, ready: true, started: true, state: {running: {}}}]
                """.formatted(name, spec, ip), Pod.class);
        pods.put(name, pod);
        return PodReader.read(pod);
    }

    public List<PodFacts> facts() {
        return pods.values().stream().map(PodReader::read).toList();
    }

    public Kubernetes api() {
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(),
                new Class<?>[] {Kubernetes.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "selectsPods" -> false;
                    case "version", "connectionOf" -> Optional.empty();
                    case "snapshots", "requestedSnapshots", "connectionsOf" -> List.of();
                    case "isConnectionSecret" -> labelledSecrets.contains(args[1]);
                    case "pods" -> facts();
                    case "pod" -> Optional.ofNullable(pods.get(args[1])).map(PodReader::read);
                    case "hints" -> PodFailureHintsReader.read(pods.get(args[1]), Instant.EPOCH);
                    case "passwordsOf" -> templates.getOrDefault(args[1], List.of());
                    case "secret" -> secret((String) args[1]);
                    case "configMap" -> Optional.ofNullable(configMaps.get(args[1]));
                    case "specOf" ->
                        Optional.ofNullable(pods.get(((PodFacts) args[1]).name()))
                                .map(Pod::getSpec);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private Optional<Map<String, String>> secret(String name) throws KubernetesException {
        secretsRead.add(name);
        if (failingSecrets.containsKey(name)) {
            throw failingSecrets.get(name);
        }
        return Optional.ofNullable(secrets.get(name));
    }
}
