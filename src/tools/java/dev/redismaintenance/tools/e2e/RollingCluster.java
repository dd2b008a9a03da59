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

/** The cluster of servers whose machines are all serviced: made in its layout, removed. Its name is that of the sample. */
final class RollingCluster {
    private static final Path SAMPLE = Path.of("k8s", "samples", "servers", "valkey-cluster.yaml");
    private static final Path BUDGET = Path.of("k8s", "samples", "servers", "drain-budget.yaml");
    private static final String NAME = "cache";
    private static final int PODS = 6;
    private static final String ONE_OF_A_SET =
            "affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: "
                    + "[{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { set: %s } } }] } }";

    private final PodLayout layout;
    private final List<String> machines;
    private final ServerPods members;

    RollingCluster(KubernetesClient client, PodLayout layout, List<String> machines) {
        this.layout = layout;
        this.machines = machines;
        this.members = new ServerPods(client, NAME, PODS, "valkey", "");
    }

    ServerPods members() {
        return members;
    }

    void create() {
        switch (layout) {
            case SAMPLE -> sample();
            case TOGETHER -> together();
            case APART -> apart();
        }
        members.settled();
    }

    /** As {@code docs/automatic-drains.md} has it. */
    void asksForMaintenance() {
        Kube.in("delete", "poddisruptionbudgets", "--all");
        Kube.apply(text(BUDGET).replace("namespace: cache", "namespace: " + Kube.NAMESPACE));
        Kube.in("annotate", "statefulsets", "--all", "redis-maintenance.dev/automatic=true");
    }

    /** By names, for all pods get new addresses while it works. */
    TrafficPod.Client client() {
        String seeds = members.pods().stream()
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
            set(NAME, PODS, "");
            members.awaitContainers();
        } finally {
            others.forEach(machine -> Kube.ctl("uncordon", machine));
        }
        List<Pod> pods = members.pods();
        members.form(pods.subList(0, Cache.PRIMARIES), pods.subList(Cache.PRIMARIES, PODS));
    }

    private void apart() {
        List.of("cache-a", "cache-b").forEach(set -> set(set, Cache.PRIMARIES, ONE_OF_A_SET.formatted(set)));
        members.awaitContainers();
        List<Pod> primaries = members.pods().subList(0, Cache.PRIMARIES);
        members.form(primaries, Cache.apart(primaries, members.pods().subList(Cache.PRIMARIES, PODS)));
    }

    private static void set(String name, int pods, String affinity) {
        Kube.apply(Manifest.of("rolling", Map.of("SET", name, "PODS", String.valueOf(pods), "AFFINITY", affinity)));
    }
}
