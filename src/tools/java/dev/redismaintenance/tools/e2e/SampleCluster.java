package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerResizePolicy;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.LifecycleBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Creates the sample cluster with its own budget, changed by some {@link Variation}s, and asks its servers. */
final class SampleCluster {
    static final String STATEFUL_SET = "statefulset/cache";
    static final String LAST_POD = "cache-5";
    private static final String HOOK = "prestop";
    /**
     * A readiness probe that passes only for a primary or a replica in sync. It also requires {@code cluster_state:ok},
     * because a restarted former primary reports {@code role:master} until it learns of the failover.
     */
    private static final String READY_WHEN_IN_SYNC = """
            valkey-cli cluster info | grep -q -e cluster_state:ok -e cluster_slots_assigned:0
            valkey-cli info replication | grep -q -e role:master -e master_link_status:up
            """;

    private final KubernetesClient client;
    private final Set<Variation> variations;
    private final List<String> workers;
    private final ServerPods servers;

    SampleCluster(KubernetesClient client, Set<Variation> variations, List<String> workers) {
        this.client = client;
        this.variations = variations;
        this.workers = workers;
        this.servers =
                new ServerPods(client, "cache", variations.contains(Variation.NO_REPLICAS) ? 3 : 6, "valkey", "");
    }

    ServerPods servers() {
        return servers;
    }

    void create(Protection protection) {
        boolean formedByJob =
                !variations.contains(Variation.NO_REPLICAS) && !variations.contains(Variation.SHARD_ON_ONE_WORKER);
        if (protection.hook()) {
            Kube.in("create", "configmap", HOOK, "--from-file=k8s/prestop/prestop.sh");
        }
        for (HasMetadata object : sample()) {
            if (object instanceof StatefulSet statefulSet) {
                adapt(statefulSet, protection);
            }
            if (object instanceof PodDisruptionBudget budget && protection.tuned()) {
                budget.getSpec().setMaxUnavailable(new IntOrString(1));
            }
            if (formedByJob || !(object instanceof Job)) {
                client.resource(object).inNamespace(Kube.NAMESPACE).create();
            }
        }
        servers.awaitContainers();
        if (formedByJob) {
            Kube.in("wait", "--for=condition=complete", "job/cache-forms", "--timeout=300s");
            servers.settled();
        } else {
            form();
        }
        if (variations.contains(Variation.LAST_POD_PRIMARY)) {
            cli(LAST_POD, "cluster failover");
            Waiting.untilNothing(
                    "the promotion of " + LAST_POD,
                    Duration.ofSeconds(30),
                    () -> isPrimary(LAST_POD) ? Optional.empty() : Optional.of("still a replica"));
        }
        if (protection.annotated()) {
            protect();
        }
    }

    void protect() {
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "annotate",
                "--overwrite",
                STATEFUL_SET,
                "redis-maintenance.dev/automatic=true");
        Polling.untilNothing(
                "the verdict",
                Duration.ofSeconds(90),
                () -> Optional.of(Kube.in("get", "protectedclusters", "--no-headers"))
                        .filter(table -> !table.matches("(?s)\\S+ +3 +" + servers.count() + " +True .*")));
    }

    /** Fills the shards if the cluster has {@link Variation#LARGE_SHARDS}, and returns the number of loaded keys. */
    long loadLargeShards() {
        if (!variations.contains(Variation.LARGE_SHARDS)) {
            return 0;
        }
        Cli.say("# each shard gets %d MB", ServerPlacement.LARGE_SHARD_MEGABYTES);
        return new ServerPlacement(new DirectCluster(servers.pods())).load(ServerPlacement.LARGE_SHARD_MEGABYTES);
    }

    /** Removes the keys and the events of an earlier run. */
    void flush() {
        cli("cache-0", "--cluster call 127.0.0.1:6379 flushall --cluster-only-primaries");
        deleteEvents();
    }

    /**
     * Returns the kubectl arguments for an in-place resize of the pod. The CPU request depends on the pod's restart
     * count, so that a repeated resize still changes the pod.
     */
    String[] resize(String pod) {
        String patch =
                "{\"spec\":{\"containers\":[{\"name\":\"server\",\"resources\":{\"requests\":{\"cpu\":\"%dm\"}}}]}}";
        return new String[] {"patch", "pod", pod, "--subresource=resize", "-p", patch.formatted(60 + restarts(pod))};
    }

    int restarts(String pod) {
        return client.pods()
                .inNamespace(Kube.NAMESPACE)
                .withName(pod)
                .require()
                .getStatus()
                .getContainerStatuses()
                .get(0)
                .getRestartCount();
    }

    String primaryOf(String replica) {
        String id = servers.settled().of(cli(replica, "cluster myid")).primaryId();
        return names(servers.pods()).stream()
                .filter(pod -> cli(pod, "cluster myid").equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** Deletes the StatefulSet before its pods, so that the deletion of a pod starts no new maintenance. */
    void delete() {
        Kube.in("delete", "statefulsets,services,poddisruptionbudgets,jobs", "--all");
        Kube.in("delete", "pods", "--all", "--ignore-not-found", "--grace-period=1");
        workers.forEach(worker -> Kube.ctl("uncordon", worker));
        Maintenance.endAll(client);
        Kube.in("delete", "persistentvolumeclaims", "--all", "--ignore-not-found");
        Kube.in("delete", "configmap", HOOK, "--ignore-not-found");
        deleteEvents();
    }

    /** After three restarts of 30 pods, this request took longer than the ten seconds that fabric8 waits (measured). */
    private static void deleteEvents() {
        Kube.ctl("delete", "--raw", "/api/v1/namespaces/" + Kube.NAMESPACE + "/events");
    }

    String primaryOn(String worker) {
        return names(servers.on(worker)).stream()
                .filter(SampleCluster::isPrimary)
                .findFirst()
                .orElseThrow();
    }

    String replicaOf(String primary) {
        String id = cli(primary, "cluster myid");
        var placement = servers.settled();
        return names(servers.pods()).stream()
                .filter(pod ->
                        placement.of(cli(pod, "cluster myid")).primaryId().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the epoch of the cluster, which every failover raises. */
    long epoch() {
        return number(cli("cache-0", "cluster info"), "cluster_current_epoch");
    }

    /** Counts the keys that were loaded before the traffic began, and that the primaries still have. */
    long loadedKeys() {
        return names(servers.pods()).stream()
                .filter(SampleCluster::isPrimary)
                .mapToLong(pod -> cli(pod, "keys data:*")
                        .lines()
                        .filter(key -> key.startsWith("data:"))
                        .count())
                .sum();
    }

    /**
     * Leaves each server 4 MB of free memory. That is enough for the client's writes, but too little for the slots of
     * another server.
     */
    void limitMemory() {
        names(servers.pods())
                .forEach(pod -> cli(
                        pod, "config set maxmemory " + (number(cli(pod, "info memory"), "used_memory") + 4_000_000)));
    }

    boolean isRunning(String pod) {
        return servers.pods().stream()
                .filter(one -> one.getMetadata().getName().equals(pod))
                .flatMap(one -> one.getStatus().getContainerStatuses().stream())
                .anyMatch(container -> container.getState().getRunning() != null);
    }

    static boolean inSync(String replica) {
        return cli(replica, "info replication").contains("master_link_status:up");
    }

    static boolean isPrimary(String pod) {
        return cli(pod, "role").startsWith("master");
    }

    private void form() {
        List<List<Pod>> pods = workers.stream().map(servers::on).toList();
        List<Pod> replicas = variations.contains(Variation.NO_REPLICAS)
                ? List.of()
                : List.of(pods.get(0).get(1), pods.get(2).get(1), pods.get(1).get(1));
        servers.form(pods.stream().map(there -> there.get(0)).toList(), replicas);
    }

    private void adapt(StatefulSet statefulSet, Protection protection) {
        statefulSet.getSpec().setReplicas(servers.count());
        PodSpec pod = statefulSet.getSpec().getTemplate().getSpec();
        Container server = pod.getContainers().get(0);
        if (variations.contains(Variation.VALKEY_8)) {
            server.setImage("valkey/valkey:8.1");
        }
        if (variations.contains(Variation.NO_PERSISTENCE)) {
            // A replica would otherwise keep the file of its last full copy, and load it at its next start.
            server.getArgs().addAll(List.of("--appendonly", "no", "--save", "", "--rdb-del-sync-files", "yes"));
        }
        if (variations.contains(Variation.RESTARTING_RESIZE)) {
            server.setResizePolicy(List.of(new ContainerResizePolicy("cpu", "RestartContainer")));
        }
        if (variations.contains(Variation.LOCAL_VOLUMES)) {
            statefulSet.getSpec().getVolumeClaimTemplates().get(0).getSpec().setStorageClassName("local");
        }
        if (variations.contains(Variation.NO_VOLUMES)) {
            statefulSet.getSpec().setVolumeClaimTemplates(List.of());
            pod.getVolumes()
                    .add(new VolumeBuilder()
                            .withName("data")
                            .withNewEmptyDir()
                            .endEmptyDir()
                            .build());
        }
        if (variations.contains(Variation.LARGE_SHARDS)) {
            Quantity room = new Quantity(ServerPlacement.LARGE_SHARD_ROOM);
            server.getResources().getLimits().put("memory", room);
            statefulSet
                    .getSpec()
                    .getVolumeClaimTemplates()
                    .getFirst()
                    .getSpec()
                    .getResources()
                    .getRequests()
                    .put("storage", room);
        }
        if (variations.contains(Variation.SLOW_COPY)) {
            server.getArgs().addAll(List.of("--repl-diskless-sync-delay", "15"));
        }
        if (protection.sigterm()) {
            // Without nosave, Valkey holds back writes until it has saved an RDB file. The append-only file makes that
            // RDB file needless.
            server.getArgs().addAll(List.of("--shutdown-on-sigterm", "nosave", "failover"));
        }
        if (protection.tuned()) {
            server.getReadinessProbe().getExec().setCommand(List.of("sh", "-ec", READY_WHEN_IN_SYNC));
        }
        if (protection.hook()) {
            pod.getVolumes()
                    .add(new VolumeBuilder()
                            .withName(HOOK)
                            .withNewConfigMap()
                            .withName(HOOK)
                            .endConfigMap()
                            .build());
            server.getVolumeMounts()
                    .add(new VolumeMountBuilder()
                            .withName(HOOK)
                            .withMountPath("/prestop")
                            .build());
            server.setLifecycle(new LifecycleBuilder()
                    .withNewPreStop()
                    .withNewExec()
                    .withCommand("sh", "/prestop/prestop.sh")
                    .endExec()
                    .endPreStop()
                    .build());
        }
    }

    private List<HasMetadata> sample() {
        try (InputStream in = Files.newInputStream(RollingCluster.SAMPLE)) {
            return client.load(in).items();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> names(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    private static long number(String info, String field) {
        return info.lines()
                .filter(line -> line.startsWith(field + ":"))
                .mapToLong(line ->
                        Long.parseLong(line.substring(field.length() + 1).strip()))
                .findFirst()
                .orElseThrow();
    }

    private static String cli(String pod, String command) {
        return Kube.in(("exec " + pod + " -c server -- valkey-cli " + command).split(" "))
                .strip();
    }
}
