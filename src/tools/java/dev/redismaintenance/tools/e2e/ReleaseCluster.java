package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/**
 * The cluster of one {@link ReleaseCase}, from {@code releases.yaml}. All its keys are in one shard, whose primary is
 * the pod that an update stops first. The servers are asked at their pods' addresses.
 */
final class ReleaseCluster {
    static final int PODS = 6;
    private static final int KEYS = 300;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    final String name;

    private final KubernetesClient client;
    private final ServerPods servers;
    private final Map<String, String> values =
            new HashMap<>(Map.of("APPEND_ONLY", "no", "SIDECAR", "", "STORAGE_CLASS", ""));
    private List<Shard> shards = List.of();

    ReleaseCluster(KubernetesClient client, String name) {
        this.client = client;
        this.name = name;
        this.servers = new ServerPods(client, name, PODS, "valkey", "");
    }

    /** Sets a placeholder of the manifest template. Call it before {@link #create}. */
    ReleaseCluster with(String place, String value) {
        values.put(place, value);
        return this;
    }

    void create() {
        Kube.apply(Manifest.of("releases", with("NAME", name).values));
        awaitContainers();
        shards = Shard.ringFromLast(servers.pods());
        new DirectCluster(servers.pods()).form(shards);
        awaitHealthy();
        // The hash tag has slot 3300, which belongs to the first shard.
        String[] pairs = IntStream.range(0, KEYS)
                .boxed()
                .flatMap(i -> Stream.of("{b}:" + i, "value"))
                .toArray(String[]::new);
        ask(primary(), server -> server.mset(pairs));
        Polling.untilNothing("the keys on " + replica(), TIMEOUT, () -> missingKeys(ask(replica(), Jedis::dbSize)));
    }

    void protect() {
        annotate("redis-maintenance.dev/automatic=true");
        Polling.untilNothing(
                "the protection of " + name,
                TIMEOUT,
                () -> Eviction.PROBE.refusal(primary()).isPresent() ? Optional.empty() : Optional.of("not held"));
    }

    void annotate(String annotation) {
        Kube.typed("--namespace", Kube.NAMESPACE, "annotate", "statefulset", name, annotation);
    }

    /** Returns the shards as they were formed. The first shard has all keys. */
    List<Shard> shards() {
        return shards;
    }

    String primary() {
        return shards.get(0).primary();
    }

    String replica() {
        return shards.get(0).replica();
    }

    ServerPods servers() {
        return servers;
    }

    Pod pod(String pod) {
        return client.pods().inNamespace(Kube.NAMESPACE).withName(pod).require();
    }

    String workerOf(String pod) {
        return pod(pod).getSpec().getNodeName();
    }

    <T> T ask(String pod, Function<Jedis, T> question) {
        return DirectCluster.ask(pod(pod), question);
    }

    void awaitInfo(String pod, String text) {
        Waiting.untilNothing(
                text + " on " + pod,
                TIMEOUT,
                () -> ask(pod, Jedis::info).contains(text) ? Optional.empty() : Optional.of("not in its INFO"));
    }

    boolean isPrimary(String pod) {
        return ask(pod, server -> server.info("replication")).contains("role:master");
    }

    /** Starts a failover to the pod, as a person would, and returns as soon as the pod is a primary. */
    void promote(String pod) {
        Cli.say("$ valkey-cli -h %s cluster failover", pod);
        ask(pod, Jedis::clusterFailover);
        awaitInfo(pod, "role:master");
    }

    void shell(String pod, String command) {
        Kube.typed("--namespace", Kube.NAMESPACE, "exec", pod, "-c", "server", "--", "sh", "-c", command);
    }

    /**
     * Waits until the cluster is healthy. Each attempt reads the pods' addresses again, because a pod can still be
     * replaced meanwhile.
     */
    void awaitHealthy() {
        awaitContainers();
        Polling.untilNothing(
                "a healthy cluster " + name, TIMEOUT, () -> new DirectCluster(servers.pods()).healthProblem());
    }

    void requireAllKeys() {
        long keys = servers.pods().stream()
                .map(pod -> pod.getMetadata().getName())
                .filter(this::isPrimary)
                .mapToLong(pod -> ask(pod, Jedis::dbSize))
                .sum();
        require(missingKeys(keys).isEmpty(), "the primaries of " + name + " have " + keys + " of " + KEYS + " keys");
    }

    void delete() {
        Kube.in("delete", "statefulsets,services,persistentvolumeclaims", "--selector", "app=" + name, "--wait=false");
        Kube.in("delete", "pods", "--selector", "app=" + name, "--grace-period=1", "--ignore-not-found");
    }

    private void awaitContainers() {
        Polling.untilNothing("the pods of " + name, TIMEOUT, () -> {
            long running = servers.pods().stream().filter(PodStops::running).count();
            return running == PODS ? Optional.empty() : Optional.of(running + " run");
        });
        servers.awaitContainers();
    }

    private static Optional<String> missingKeys(long keys) {
        return keys == KEYS ? Optional.empty() : Optional.of(keys + " keys");
    }
}
