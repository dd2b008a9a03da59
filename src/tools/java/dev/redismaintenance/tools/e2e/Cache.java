package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.TestCertificates;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** One cluster of servers in the Kubernetes cluster: made, formed by the servers' own client, asked, removed. */
final class Cache {
    static final int PRIMARIES = 3;
    private static final Duration SERVED = Duration.ofMinutes(2);

    private final KubernetesClient client;
    private final Trial trial;
    private final String name;
    private final Map<String, String> values;
    private final ServerPods members;

    Cache(KubernetesClient client, Options options, Trial trial, String name) {
        this.client = client;
        this.trial = trial;
        this.name = name;
        this.members = new ServerPods(client, name, trial.route().pods(), trial.program(), trial.shape().cliOptions());
        this.values = new HashMap<>(Map.of("NAME", name, "NAMESPACE", Kube.NAMESPACE, "PODS", String.valueOf(trial.route().pods()), "IMAGE", trial.image(),
                "PROGRAM", trial.program(), "STORAGE_CLASS", options.storageClass().map(c -> "storageClassName: " + c + ", ").orElse(""),
                "GATES", trial.way() == Way.OURS ? "readinessGates: [{ conditionType: redis-maintenance.dev/in-service }]" : ""));
        if (trial.shape().secured()) {
            Map<String, String> tls = TestCertificates.forNames("*." + name + "-headless." + Kube.NAMESPACE + ".svc.cluster.local", "localhost").secretData();
            values.putAll(Map.of("PASSWORD", UUID.randomUUID().toString(), "CA_CRT", tls.get("ca.crt"), "TLS_CRT", tls.get("tls.crt"), "TLS_KEY", tls.get("tls.key")));
        }
    }

    ServerPods members() {
        return members;
    }

    /** Pods on different Nodes; each primary on one of its own, and its replica on another. */
    void create() {
        Kube.apply(Manifest.of(trial.shape().text(), values));
        members.awaitContainers();
        List<Pod> primaries = firstOnEachNode();
        members.form(primaries, apart(primaries, members.pods().stream().filter(pod -> !primaries.contains(pod)).toList()));
    }

    /** With a volume that only one Node has, a pod that was evicted waits for that Node, and a budget of one would never let the next one go. */
    void protect(int together) {
        Map<String, String> budget = new HashMap<>(values);
        budget.put("BUDGET", String.valueOf(together));
        Kube.apply(Manifest.of("budget", budget));
    }

    /** Whether any of its volumes is tied to a Node by name. */
    boolean nodeBound() {
        Set<String> claims = client.persistentVolumeClaims().inNamespace(Kube.NAMESPACE).withLabel("app", name).list().getItems().stream()
                .map(claim -> claim.getSpec().getVolumeName()).collect(Collectors.toSet());
        return client.persistentVolumes().list().getItems().stream().filter(volume -> claims.contains(volume.getMetadata().getName()))
                .filter(volume -> volume.getSpec().getNodeAffinity() != null)
                .flatMap(volume -> volume.getSpec().getNodeAffinity().getRequired().getNodeSelectorTerms().stream())
                .flatMap(term -> term.getMatchExpressions().stream()).anyMatch(match -> match.getKey().equals("kubernetes.io/hostname"));
    }

    /** A Node that has a primary: it is that of the first pod. */
    String node() {
        return members.pods().get(0).getSpec().getNodeName();
    }

    /** Those pods and no others get clients from the cluster's Service. */
    void awaitServed(Set<String> pods) {
        Waiting.untilNothing("the Service " + name + " without the pods in maintenance, and with all others", SERVED, () -> {
            Set<String> served = client.discovery().v1().endpointSlices().inNamespace(Kube.NAMESPACE).withLabel("kubernetes.io/service-name", name).list().getItems().stream()
                    .flatMap(slice -> slice.getEndpoints().stream()).filter(e -> Boolean.TRUE.equals(e.getConditions().getReady()))
                    .map(e -> e.getTargetRef().getName()).collect(Collectors.toCollection(TreeSet::new));
            return served.equals(pods) ? Optional.empty() : Optional.of("it has " + served + " and should have " + pods);
        });
    }

    /** Where it begins: as it would, with names where names are announced. */
    TrafficPod.Client client(String node) {
        String seeds = members.pods().stream().map(pod -> trial.shape().secured()
                ? pod.getMetadata().getName() + "." + name + "-headless." + Kube.NAMESPACE + ".svc.cluster.local:6379"
                : ServerPods.address(pod)).collect(Collectors.joining(","));
        return new TrafficPod.Client(name, seeds, trial.shape().secured(), List.of(node));
    }

    void delete() {
        Kube.in("delete", "statefulsets,services,poddisruptionbudgets,configmaps,secrets", "-l", "app=" + name, "--ignore-not-found");
        Kube.in("delete", "pods", "-l", "app in (" + name + "," + name + "-traffic)", "--ignore-not-found", "--grace-period=1");
        Kube.in("delete", "persistentvolumeclaims", "-l", "app=" + name, "--ignore-not-found");
    }

    private List<Pod> firstOnEachNode() {
        Map<String, Pod> first = new java.util.LinkedHashMap<>();
        members.pods().forEach(pod -> first.putIfAbsent(pod.getSpec().getNodeName(), pod));
        if (first.size() < PRIMARIES) {
            throw new IllegalStateException("three Nodes are needed that pods can be scheduled to; " + name + " has its pods on " + first.keySet());
        }
        return first.values().stream().limit(PRIMARIES).toList();
    }

    /** In an order in which each is on another Node than the primary in its place. */
    static List<Pod> apart(List<Pod> primaries, List<Pod> replicas) {
        return orders(replicas).stream().filter(order -> {
            for (int i = 0; i < order.size(); i++) {
                if (order.get(i).getSpec().getNodeName().equals(primaries.get(i).getSpec().getNodeName())) {
                    return false;
                }
            }
            return true;
        }).findFirst().orElseThrow(() -> new IllegalStateException("no way to have each replica on another Node than its primary"));
    }

    private static List<List<Pod>> orders(List<Pod> pods) {
        if (pods.isEmpty()) {
            return List.of(List.of());
        }
        List<List<Pod>> all = new ArrayList<>();
        for (Pod first : pods) {
            for (List<Pod> rest : orders(pods.stream().filter(pod -> pod != first).toList())) {
                List<Pod> order = new ArrayList<>(List.of(first));
                order.addAll(rest);
                all.add(order);
            }
        }
        return all;
    }
}
