package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Placement;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates and inspects the clusters of a {@link ScaleLayout}. */
final class ScaleServers {
    private static final String APP = "scale";
    private static final String HOOK_SWITCH = "/tmp/hook";
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /**
     * What must be the same at the start of each trial.
     *
     * @param roles the roles and slots in each cluster
     * @param workers the worker of each pod
     */
    record State(List<Placement> roles, Map<String, String> workers) {}

    private final KubernetesClient client;
    private final ScaleLayout layout;
    private final List<String> workers;
    private final ServerPods all;
    private final List<Shard> shards = new ArrayList<>();

    ScaleServers(KubernetesClient client, ScaleLayout layout, List<String> workers) {
        this.client = client;
        this.layout = layout;
        this.workers = workers;
        this.all = new ServerPods(client, APP, layout.pods(), "valkey", "");
    }

    State create(Optional<String> storageClass) {
        return create(storageClass, "256Mi", List.of(), Shard::ring);
    }

    /**
     * @param later workers that are added later, and on which the pods may run too
     * @param shardsOf chooses the shards from the pods of each worker
     */
    State create(
            Optional<String> storageClass,
            String memory,
            List<String> later,
            Function<List<List<String>>, List<Shard>> shardsOf) {
        Cli.say("# %s of %d pods, on %s", layout.clusterNames(), layout.podsPerCluster(), workers);
        Kube.in("create", "configmap", "prestop", "--from-file=k8s/prestop/prestop.sh");
        Kube.apply(layout.clusterNames().stream()
                .map(name -> manifest(name, storageClass, memory, later))
                .collect(Collectors.joining("---\n")));
        shards.clear();
        for (DirectCluster cluster : clusters(awaitReady())) {
            List<Shard> chosen = shardsOf.apply(workers.stream()
                    .map(worker -> namesOn(worker, cluster.pods()))
                    .toList());
            cluster.form(chosen);
            shards.addAll(chosen);
        }
        return settled();
    }

    /** Waits until all pods are ready and all clusters are healthy. */
    State settled() {
        List<Pod> pods = awaitReady();
        return new State(
                clusters(pods).stream().map(DirectCluster::settled).toList(),
                pods.stream()
                        .collect(Collectors.toMap(
                                pod -> pod.getMetadata().getName(),
                                pod -> pod.getSpec().getNodeName())));
    }

    /** Switches on the protection of the trial, which is either the operator or the hook. */
    void protect(ScaleTrial trial) {
        boolean hook = trial.protection().hook();
        Kube.in("annotate", "--overwrite", "statefulsets", "--all", "redis-maintenance.dev/automatic=" + !hook);
        if (hook) {
            List<Pod> pods = all.pods();
            trial.drainedOf(workers).stream()
                    .flatMap(worker -> namesOn(worker, pods).stream())
                    .forEach(pod -> Kube.in("exec", pod, "--", "touch", HOOK_SWITCH));
        }
    }

    TrafficPod.Client trafficClient(List<String> allWorkers) {
        String seeds = clusters(all.pods()).stream().map(DirectCluster::seeds).collect(Collectors.joining(";"));
        return new TrafficPod.Client(APP, seeds, false, allWorkers);
    }

    ClusterWatch watch() {
        return new ClusterWatch(client, all);
    }

    List<DirectCluster> clusters() {
        return clusters(all.pods());
    }

    List<Shard> shards() {
        return List.copyOf(shards);
    }

    List<String> workers() {
        return workers;
    }

    static boolean ready(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null
                && pod.getStatus().getContainerStatuses().stream()
                        .anyMatch(status -> Boolean.TRUE.equals(status.getReady()));
    }

    private List<Pod> awaitReady() {
        Polling.untilNothing(layout.pods() + " ready pods", START_TIMEOUT, () -> {
            long ready = all.pods().stream().filter(ScaleServers::ready).count();
            return ready == layout.pods() ? Optional.empty() : Optional.of(ready + " are ready");
        });
        return all.pods();
    }

    private List<DirectCluster> clusters(List<Pod> pods) {
        return layout.clusterNames().stream()
                .map(name -> pods.stream()
                        .filter(pod -> name.equals(pod.getMetadata().getLabels().get("cluster")))
                        .toList())
                .map(DirectCluster::new)
                .toList();
    }

    private static List<String> namesOn(String worker, List<Pod> pods) {
        return pods.stream()
                .filter(pod -> worker.equals(pod.getSpec().getNodeName()))
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    private String manifest(String name, Optional<String> storageClass, String memory, List<String> later) {
        return Manifest.of(
                "scale",
                Map.of(
                        "NAME",
                        name,
                        "APP",
                        APP,
                        "PODS",
                        String.valueOf(layout.podsPerCluster()),
                        "BUDGET",
                        String.valueOf(layout.podsPerCluster() / 3),
                        "WORKERS",
                        Stream.concat(workers.stream(), later.stream()).collect(Collectors.joining(", ")),
                        "MEMORY",
                        memory,
                        "HOOK_SWITCH",
                        HOOK_SWITCH,
                        "STORAGE_CLASS",
                        storageClass
                                .map(chosen -> "storageClassName: " + chosen + ", ")
                                .orElse("")));
    }
}
