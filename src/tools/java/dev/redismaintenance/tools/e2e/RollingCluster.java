package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Creates and deletes the cluster of a {@link RollingScenario}. The cluster has the same name as the sample. */
final class RollingCluster {
    static final Path SAMPLE = Path.of("k8s", "samples", "servers", "valkey-cluster.yaml");
    private static final Path BUDGET = Path.of("k8s", "samples", "servers", "drain-budget.yaml");
    private static final String NAME = "cache";
    private static final int PODS = 6;
    private static final String ANTI_AFFINITY =
            "affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: "
                    + "[{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { set: %s } } }] } }";

    private final PodLayout layout;
    private final List<String> machines;
    private final ServerPods servers;

    RollingCluster(KubernetesClient client, PodLayout layout, List<String> machines) {
        this.layout = layout;
        this.machines = machines;
        this.servers = new ServerPods(client, NAME, PODS, "valkey", "");
    }

    ServerPods servers() {
        return servers;
    }

    void create() {
        switch (layout) {
            case SAMPLE -> sample();
            case TOGETHER -> together();
            case APART -> apart();
        }
        servers.settled();
    }

    /** Enables automatic maintenance as {@code docs/automatic-drains.md} describes. */
    void enableAutomaticMaintenance() {
        Kube.in("delete", "poddisruptionbudgets", "--all");
        Kube.apply(text(BUDGET).replace("namespace: cache", "namespace: " + Kube.NAMESPACE));
        Kube.in("annotate", "statefulsets", "--all", "redis-maintenance.dev/automatic=true");
    }

    /** Returns a client that connects by DNS name, because all pods get new addresses during the run. */
    TrafficPod.Client client() {
        return client(servers, machines);
    }

    static TrafficPod.Client client(ServerPods servers, List<String> machines) {
        String seeds = servers.pods().stream()
                .map(pod -> pod.getMetadata().getName() + "." + NAME + "." + Kube.NAMESPACE + ".svc.cluster.local:6379")
                .collect(Collectors.joining(","));
        return new TrafficPod.Client(NAME, seeds, false, machines);
    }

    void delete() {
        Kube.in("delete", "statefulsets,services,poddisruptionbudgets,jobs", "--all", "--ignore-not-found");
        Kube.in("delete", "pods", "--all", "--ignore-not-found", "--grace-period=1");
        Kube.in("delete", "persistentvolumeclaims", "--all", "--ignore-not-found");
    }

    private void sample() {
        Kube.apply(text(SAMPLE));
        Kube.in("wait", "--for=condition=complete", "job/cache-forms", "--timeout=300s");
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void together() {
        List<String> others = machines.subList(1, machines.size());
        others.forEach(machine -> Kube.ctl("cordon", machine));
        try {
            statefulSet(NAME, PODS, "");
            servers.awaitContainers();
        } finally {
            others.forEach(machine -> Kube.ctl("uncordon", machine));
        }
        List<Pod> pods = servers.pods();
        servers.form(pods.subList(0, Cache.PRIMARIES), pods.subList(Cache.PRIMARIES, PODS));
    }

    private void apart() {
        List.of("cache-a", "cache-b")
                .forEach(
                        statefulSet -> statefulSet(statefulSet, Cache.PRIMARIES, ANTI_AFFINITY.formatted(statefulSet)));
        servers.awaitContainers();
        List<Pod> primaries = servers.pods().subList(0, Cache.PRIMARIES);
        servers.form(primaries, Cache.apart(primaries, servers.pods().subList(Cache.PRIMARIES, PODS)));
    }

    private static void statefulSet(String name, int pods, String affinity) {
        Kube.apply(Manifest.of("rolling", Map.of("SET", name, "PODS", String.valueOf(pods), "AFFINITY", affinity)));
    }
}
