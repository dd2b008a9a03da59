package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.TestCertificates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * The cluster of one {@link RestraintCase}, from {@code restraint.yaml}. By default, its volumes can move between the
 * workers, and keep the node IDs but no keys. All objects of the case have the label {@code case}.
 */
final class RestraintCluster {
    private static final int KEYS = 300;
    private static final int SLOTS = 16384;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String DATA = "{name: data, mountPath: /data}";

    final String name;

    private final KubernetesClient client;
    private final Map<String, String> values = new HashMap<>(Map.of(
            "IMAGE",
            "valkey/valkey:9.1",
            "PROGRAM",
            "valkey-server",
            "ENV",
            "",
            "OPTIONS",
            "",
            "PROBE",
            "tcpSocket: { port: 6379 }",
            "RESIZE",
            "",
            "VOLUMES",
            "",
            "MOUNTS",
            DATA));
    private Optional<String> password = Optional.empty();
    private int count;
    private List<Shard> shards = List.of();
    private Set<List<String>> slotsAsFormed = Set.of();

    RestraintCluster(KubernetesClient client, String name) {
        this.client = client;
        this.name = name;
        withClaims("");
    }

    /** Sets a placeholder of the manifest template. Call it before {@link #apply}. */
    RestraintCluster with(String place, String value) {
        values.put(place, value);
        return this;
    }

    RestraintCluster withoutVolumes() {
        return with("CLAIMS", "").with("MOUNTS", "");
    }

    RestraintCluster withLocalVolumes() {
        return withClaims("storageClassName: local, ");
    }

    /**
     * A {@code hostPath} volume has different files on each worker. The path contains the current time, so that a run
     * does not find the files of an earlier run.
     */
    RestraintCluster withHostPathVolumes(int pods) {
        long run = Instant.now().getEpochSecond();
        IntStream.range(0, pods)
                .forEach(ordinal -> Kube.apply("""
                apiVersion: v1
                kind: PersistentVolume
                metadata: { name: %1$s-%2$d, labels: { case: %3$s } }
                spec:
                  storageClassName: host-path
                  capacity: { storage: 1Gi }
                  accessModes: [ReadWriteOnce]
                  claimRef: { namespace: %4$s, name: data-%1$s }
                  hostPath: { path: /run/%4$s/%1$s-%2$d, type: DirectoryOrCreate }
                """.formatted(name + "-" + ordinal, run, name, Kube.NAMESPACE)));
        return withClaims("storageClassName: host-path, ");
    }

    private RestraintCluster withClaims(String storageClass) {
        return with(
                "CLAIMS",
                "{metadata: {name: data}, spec: {" + storageClass
                        + "accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}");
    }

    /** Sets {@code requirepass} without {@code masterauth}, so the replicas cannot log in to their primaries. */
    RestraintCluster withRequirepass(String value) {
        password = Optional.of(value);
        Kube.apply(
                "{apiVersion: v1, kind: Secret, metadata: {name: %1$s, labels: {case: %1$s}}, stringData: {password: %2$s}}"
                        .formatted(name, value));
        return with("ENV", "{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: " + name + ", key: password}}}")
                .with("OPTIONS", "--requirepass $REDIS_PASSWORD");
    }

    RestraintCluster withTls() {
        Kube.apply("{apiVersion: v1, kind: Secret, metadata: {name: %1$s, labels: {case: %1$s}}, data: %2$s}"
                .formatted(
                        name,
                        Serialization.asJson(
                                TestCertificates.forNames(name + ".test").secretData())));
        return with("VOLUMES", "{name: tls, secret: {secretName: " + name + "}}")
                .with("MOUNTS", DATA + ", {name: tls, mountPath: /tls}")
                .with("OPTIONS", HoldCluster.TLS_OPTIONS);
    }

    /** Creates or updates the StatefulSet from the manifest template, with the placeholders set so far. */
    void apply(int pods) {
        count = pods;
        Kube.apply(manifest(pods));
    }

    String manifest(int pods) {
        return Manifest.of("restraint", with("NAME", name).with("PODS", String.valueOf(pods)).values);
    }

    /**
     * Creates three shards. Each worker has the primary of one shard, and the replica of the previous worker's shard.
     */
    void create() {
        createUnchecked();
        awaitHealthy();
        shards.forEach(shard -> Polling.untilNothing(
                "the keys on " + shard.replica(),
                TIMEOUT,
                () -> keys(shard.replica()) == keys(shard.primary())
                        ? Optional.empty()
                        : Optional.of("some are missing")));
    }

    /** Creates three shards like {@link #create}, but does not wait until the replicas are in sync. */
    void createUnchecked() {
        apply(6);
        awaitPods();
        shards = Shard.ringFromLast(pods());
        form(shards.stream().map(Shard::primary).toList());
    }

    void createWithoutReplicas(int pods) {
        apply(pods);
        awaitPods();
        form(running());
    }

    private void form(List<String> primaries) {
        DirectCluster direct = new DirectCluster(pods(), password);
        direct.form(primaries, shards);
        for (int shard = 0; shard < primaries.size(); shard++) {
            load(primaries.get(shard), shard * SLOTS / primaries.size(), (shard + 1) * SLOTS / primaries.size());
        }
        slotsAsFormed = slotRanges();
        running().forEach(pod -> ask(pod, Jedis::configResetStat));
    }

    private void load(String primary, int firstSlot, int endSlot) {
        List<String> keys = IntStream.range(0, KEYS)
                .mapToObj(i -> "key:" + i)
                .filter(key -> JedisClusterCRC16.getSlot(key) >= firstSlot && JedisClusterCRC16.getSlot(key) < endSlot)
                .toList();
        Polling.untilNothing(
                "the keys on " + primary,
                TIMEOUT,
                () -> ask(primary, server -> {
                    keys.forEach(key -> server.set(key, "value"));
                    return Optional.empty();
                }));
    }

    /** Creates a budget that selects all pods of the case, including the pods that are no servers. */
    void budget(int maxUnavailable) {
        Kube.apply("""
                apiVersion: policy/v1
                kind: PodDisruptionBudget
                metadata: { name: %1$s, labels: { case: %1$s } }
                spec: { maxUnavailable: %2$d, selector: { matchLabels: { case: %1$s } } }
                """.formatted(name, maxUnavailable));
    }

    /** Returns a shard as it was formed. The primary of the first shard is the pod that an update stops first. */
    Shard shard(int index) {
        return shards.get(index);
    }

    ServerPods servers() {
        return new ServerPods(client, name, count, "valkey", "");
    }

    List<Pod> pods() {
        return servers().pods();
    }

    /** Returns the names of the pods whose servers run. */
    List<String> running() {
        return pods().stream()
                .filter(PodStops::running)
                .map(pod -> pod.getMetadata().getName())
                .toList();
    }

    Pod pod(String pod) {
        return client.pods().inNamespace(Kube.NAMESPACE).withName(pod).require();
    }

    String workerOf(String pod) {
        return pod(pod).getSpec().getNodeName();
    }

    <T> T ask(String pod, Function<Jedis, T> question) {
        return DirectCluster.ask(pod(pod), password, question);
    }

    String id(String pod) {
        return ask(pod, Jedis::clusterMyId);
    }

    String nodes(String pod) {
        return ask(pod, Jedis::clusterNodes);
    }

    /** Returns the slots that the pod's own server claims. */
    List<String> slots(String pod) {
        return ask(
                pod,
                server -> Placement.parse(server.clusterNodes())
                        .of(server.clusterMyId())
                        .slots());
    }

    long keys(String pod) {
        return ask(pod, Jedis::dbSize);
    }

    String shell(String pod, String command) {
        return Kube.typed("--namespace", Kube.NAMESPACE, "exec", pod, "-c", "server", "--", "sh", "-c", command);
    }

    void awaitPods() {
        Polling.untilNothing(
                "the pods of " + name,
                TIMEOUT,
                () -> Optional.of(running())
                        .filter(running -> running.size() != count)
                        .map(running -> running + " run"));
        servers().awaitContainers();
    }

    /** Waits until the servers agree, and their replicas are in sync. The pods in {@code outside} are left out. */
    void awaitHealthy(String... outside) {
        awaitPods();
        Polling.untilNothing(
                "a healthy cluster " + name,
                TIMEOUT,
                () -> new DirectCluster(
                                pods().stream()
                                        .filter(pod -> !List.of(outside)
                                                .contains(pod.getMetadata().getName()))
                                        .toList(),
                                password)
                        .healthProblem());
    }

    void requireAllKeys() {
        long keys = running().stream()
                .filter(pod -> !slots(pod).isEmpty())
                .mapToLong(this::keys)
                .sum();
        require(keys == KEYS, "the primaries have " + keys + " of " + KEYS + " keys");
    }

    /**
     * Fails if slots have moved. The servers' command statistics also reveal slots that have moved away and back,
     * unless the servers have restarted since.
     */
    void requireNoMigration() {
        requireNeverSent("cluster|setslot", "cluster|migrateslots");
        requireSlotsAsFormed();
    }

    void requireSlotsAsFormed() {
        Set<List<String>> now = slotRanges();
        require(now.equals(slotsAsFormed), "slots have moved: the shards have " + now);
    }

    /** Fails if a running server has got one of these commands since the cluster was formed. */
    void requireNeverSent(String... commands) {
        running().forEach(pod -> requireNeverSentTo(pod, commands));
    }

    void requireNeverSentTo(String pod, String... commands) {
        String statistics = ask(pod, server -> server.info("commandstats"));
        for (String command : commands) {
            require(!statistics.contains("cmdstat_" + command + ":"), pod + " has got the command " + command);
        }
    }

    /** Fails unless these pods still run. A successor with the same name does not count. */
    void requireRunning(List<Pod> expected, String otherwise) {
        Set<String> uids = pods().stream()
                .filter(PodStops::running)
                .map(pod -> pod.getMetadata().getUid())
                .collect(Collectors.toSet());
        expected.forEach(pod -> require(
                uids.contains(pod.getMetadata().getUid()), pod.getMetadata().getName() + " " + otherwise));
    }

    private Set<List<String>> slotRanges() {
        return running().stream()
                .map(this::slots)
                .filter(slots -> !slots.isEmpty())
                .collect(Collectors.toSet());
    }

    void delete() {
        String selector = "--selector=case=" + name;
        Kube.in("delete", "statefulsets,jobs,secrets,poddisruptionbudgets", selector);
        Kube.in("delete", "pods", selector, "--grace-period=1", "--ignore-not-found");
        Kube.in("delete", "persistentvolumeclaims", "--selector=app=" + name, "--wait=false");
        Kube.ctl("delete", "persistentvolumes", selector, "--wait=false");
    }
}
