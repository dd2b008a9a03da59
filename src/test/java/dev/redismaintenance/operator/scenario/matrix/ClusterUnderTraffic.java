package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.ground.ClusterClient;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.TestKubelet;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.operator.scenario.matrix.Cell.Failure;
import dev.redismaintenance.operator.scenario.matrix.Cell.Persistence;
import dev.redismaintenance.operator.scenario.matrix.Cell.Setup;
import dev.redismaintenance.operator.support.Ground;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Runs a real Redis cluster with data and writing clients in its own namespace, and checks what the clients can read
 * and write. A failure is tested on two such clusters: one in maintenance, and one without the operator.
 */
final class ClusterUnderTraffic implements AutoCloseable {
    /** The pod that goes into maintenance. A comparison run without the operator just deletes it, if needed. */
    static final String SOURCE = "cache-1";

    static final int SOURCE_SHARD = 1;
    static final int MACHINES = 13;
    static final Duration NODE_TIMEOUT = Duration.ofSeconds(2);
    /**
     * The time limit for a failover. It allows the first election to fail, because the second election follows after
     * four node timeouts.
     */
    static final Duration FAILOVER = NODE_TIMEOUT.multipliedBy(9);

    static final Duration RECOVERY = Duration.ofSeconds(40);
    /** The time limit for waits that only keep a test from hanging. It is long enough for a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(4);

    private static final int KEYS = 4096;
    private static final int KEYS_NEAR_LIMIT = 16_384;
    private static final double FULL = 0.9;
    private static final Pattern OPEN_SLOT = Pattern.compile("\\[(\\d+)-[<>]-");

    final RedisCluster cluster;
    final TestKubelet kubelet;
    final Setup setup;
    private final Path logs;
    private final int keys;
    private final Set<String> lostKeys = new TreeSet<>();
    private final Map<String, String> nodeIds = new ConcurrentHashMap<>();
    private final WriteJournal journal;
    private final Optional<BulkWrites> bulk;
    private final Set<String> away = new ConcurrentSkipListSet<>();

    ClusterUnderTraffic(Ground ground, Setup setup, Failure failure, Path logs) {
        this(ground, setup, failure, logs, ground.kubelet.nodes());
    }

    /** @param workers the worker of each pod, by ordinal */
    ClusterUnderTraffic(Ground ground, Setup setup, Failure failure, Path logs, List<String> workers) {
        this.kubelet = ground.kubelet;
        this.setup = setup;
        this.logs = logs;
        this.keys = failure == Failure.NEAR_MEMORY_LIMIT ? KEYS_NEAR_LIMIT : KEYS;
        this.cluster = create(ground, workers);
        cluster.loadData(keys * 1024L);
        await("every replica has the data", this::replicated);
        if (setup.persistence() == Persistence.RDB) {
            cluster.pods().forEach(pod -> ask(pod, Jedis::save));
        }
        journal = new WriteJournal(
                cluster, setup.primaries(), Duration.ofMillis(failure == Failure.HEAVY_WRITES ? 1 : 15));
        bulk = failure.isLoad()
                ? Optional.of(new BulkWrites(cluster, Duration.ofMillis(failure == Failure.HEAVY_WRITES ? 0 : 5)))
                : Optional.empty();
        await("every list is written", journal::hasWrittenEveryList);
        // The test tells the loss of the latest writes, which asynchronous replication allows, from the loss of older
        // data. So some writes must be older than the replication lag before any server fails.
        Outage.awaitTime(Instant.now().plus(Outage.REPLICATION_LAG));
        if (failure == Failure.NEAR_MEMORY_LIMIT) {
            limitMemory();
        }
        cluster.pods().forEach(pod -> note(pod + " is " + nodeId(pod) + " at " + cluster.ip(pod)));
    }

    /**
     * Returns the pod's node ID, which never changes during a test. The ID is cached, because Redis answers no
     * {@code CLUSTER} command while it loads data.
     */
    String nodeId(String pod) {
        return nodeIds.computeIfAbsent(pod, cluster::nodeId);
    }

    private RedisCluster create(Ground ground, List<String> workers) {
        try {
            Files.createDirectories(logs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return RedisCluster.on(ground.client, kubelet)
                .namespace("m-" + UUID.randomUUID().toString().substring(0, 8))
                .image(setup.image())
                .primaries(setup.primaries())
                .replicasPerPrimary(setup.replicas())
                .spares(setup.spares())
                .layout(workers.toArray(String[]::new))
                .args(
                        "--cluster-node-timeout",
                        String.valueOf(NODE_TIMEOUT.toMillis()),
                        "--repl-diskless-sync-delay",
                        "0")
                .args(persistenceArguments())
                .pods(pod -> new PodBuilder(pod)
                        .editSpec()
                        .editFirstContainer()
                        .addToArgs(
                                "--logfile",
                                logs.resolve(pod.getMetadata().getName() + ".log")
                                        .toAbsolutePath()
                                        .toString())
                        .endContainer()
                        .endSpec()
                        .build())
                .create();
    }

    private String[] persistenceArguments() {
        return switch (setup.persistence()) {
            // SIGKILL loses no data that the kernel has already received. An fsync would only make the timing depend on
            // the disk.
            case AOF -> new String[] {"--save", "", "--appendonly", "yes", "--appendfsync", "no"};
            case RDB -> new String[] {"--save", "3600 1000000"};
            // Without swapdb, a replica would save a full sync to disk, and so have data after a restart.
            case NONE -> new String[] {"--save", "", "--repl-diskless-load", "swapdb"};
        };
    }

    private boolean replicated() {
        return IntStream.range(setup.primaries(), setup.primaries() * (1 + setup.replicas()))
                .allMatch(i ->
                        ask("cache-" + i, Jedis::dbSize).equals(ask("cache-" + i % setup.primaries(), Jedis::dbSize)));
    }

    private void limitMemory() {
        await("the backlog of replication is full", () -> bulk.orElseThrow().written() > 1100L * setup.primaries());
        long used = cluster.pods().stream()
                .mapToLong(pod -> Long.parseLong(info(pod, "used_memory")))
                .max()
                .orElseThrow();
        Map<String, String> limit =
                Map.of("maxmemory", String.valueOf((long) (used / FULL)), "maxmemory-policy", "allkeys-lru");
        cluster.pods().forEach(pod -> ask(pod, jedis -> jedis.configSet(limit)));
        note("maxmemory is " + limit.get("maxmemory"));
        noteMemory();
    }

    void noteMemory() {
        for (String pod : presentPods()) {
            note(pod + " has"
                    + Stream.of("used_memory", "used_memory_peak", "mem_replication_backlog", "evicted_keys")
                            .map(field -> " " + field + "=" + info(pod, field))
                            .collect(Collectors.joining()));
        }
    }

    /** Appends a line to the timeline beside the servers' logs. */
    synchronized void note(String text) {
        try {
            Files.writeString(
                    logs.resolve("timeline.txt"),
                    Instant.now() + " " + text + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String log(String pod) {
        try {
            return Files.readString(logs.resolve(pod + ".log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the range of slots that the node in maintenance owned at the start of the test. */
    String slotsOfSource() {
        return SlotKeys.SLOTS / setup.primaries() + "-" + (2 * SlotKeys.SLOTS / setup.primaries() - 1);
    }

    void await(String what, BooleanSupplier seen) {
        Waiting.untilNothing(what, PATIENCE, () -> seen.getAsBoolean() ? Optional.empty() : Optional.of("not seen"));
    }

    <T> T ask(String pod, Function<Jedis, T> question) {
        try (Jedis jedis = cluster.jedis(pod)) {
            return question.apply(jedis);
        }
    }

    /** Returns a field of {@code INFO}, or the empty text. */
    String info(String pod, String field) {
        return ask(pod, Jedis::info)
                .lines()
                .filter(line -> line.startsWith(field + ":"))
                .map(line -> line.substring(field.length() + 1))
                .findFirst()
                .orElse("");
    }

    /** Returns the words of the server's own line in {@code CLUSTER NODES}. */
    private List<String> ownLine(String pod) {
        return ask(pod, Jedis::clusterNodes)
                .lines()
                .filter(line -> line.contains("myself"))
                .map(line -> List.of(line.split(" ")))
                .findFirst()
                .orElseThrow();
    }

    boolean isReplica(String pod) {
        return ownLine(pod).get(2).contains("slave");
    }

    /** Returns the number of slots that the server claims. */
    int slots(String pod) {
        return ownLine(pod).stream()
                .skip(8)
                .filter(range -> !range.startsWith("["))
                .map(range -> range.split("-"))
                .mapToInt(ends -> Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1)
                .sum();
    }

    List<Integer> openSlots(String pod) {
        return OPEN_SLOT
                .matcher(String.join(" ", ownLine(pod)))
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .toList();
    }

    List<String> replicasOf(String primary) {
        String id = nodeId(primary);
        return presentPods().stream()
                .filter(pod -> ownLine(pod).get(3).equals(id))
                .toList();
    }

    /**
     * Returns the shard in which the pod began. For a spare node, which begins in no shard, returns the shard of the
     * node in maintenance.
     */
    int shardOf(String pod) {
        int ordinal = Integer.parseInt(pod.substring("cache-".length()));
        return ordinal < setup.primaries() * (1 + setup.replicas()) ? ordinal % setup.primaries() : SOURCE_SHARD;
    }

    List<String> podsOf(int shard) {
        return presentPods().stream().filter(pod -> shardOf(pod) == shard).toList();
    }

    Optional<String> primaryOf(int shard) {
        return podsOf(shard).stream().filter(pod -> slots(pod) > 0).findFirst();
    }

    String podAt(String ip) {
        return presentPods().stream()
                .filter(pod -> cluster.ip(pod).equals(ip))
                .findFirst()
                .orElseThrow();
    }

    String spare() {
        return "cache-" + setup.primaries() * (1 + setup.replicas());
    }

    List<String> presentPods() {
        return cluster.pods().stream().filter(pod -> !away.contains(pod)).toList();
    }

    List<String> podsExcept(String excluded) {
        return presentPods().stream().filter(pod -> !pod.equals(excluded)).toList();
    }

    /** Deletes the pod, and waits until another server has noticed. */
    void deletePod(String pod) {
        String id = nodeId(pod);
        note(pod + " is deleted");
        cluster.deletePod(pod);
        away.add(pod);
        await("the deletion is noticed", () -> suspects("cache-0", id));
    }

    void recreatePods() {
        for (String pod : List.copyOf(away)) {
            cluster.recreatePod(pod);
            away.remove(pod);
            note(pod + " is back at " + cluster.ip(pod));
        }
    }

    /** Returns whether the server flags the node as {@code fail} or {@code fail?}. */
    boolean suspects(String pod, String nodeId) {
        return ask(pod, Jedis::clusterNodes)
                .lines()
                .anyMatch(line -> line.startsWith(nodeId) && line.split(" ")[2].contains("fail"));
    }

    /** Returns whether these pods accept writes for all slots within the bound. */
    boolean serves(List<String> pods, Duration bound) {
        try {
            note("the cluster serves after " + Waiting.untilNothing("writes to all slots", bound, () -> refusal(pods)));
            return true;
        } catch (IllegalStateException e) {
            note(e.getMessage());
            pods.forEach(this::noteView);
            return false;
        }
    }

    private void noteView(String pod) {
        try {
            note(pod + " sees\n" + ask(pod, Jedis::clusterNodes));
        } catch (JedisException e) {
            note(pod + " does not answer: " + e.getMessage());
        }
    }

    /**
     * Returns why a write fails, or empty if all writes succeed. The method tries the open slots and a sample of the
     * other slots. A sample is enough, because the servers refuse all slots as soon as one slot has no owner.
     */
    private Optional<String> refusal(List<String> pods) {
        List<HostAndPort> addresses = pods.stream().map(cluster::address).toList();
        List<Integer> slots = new ArrayList<>(WriteJournal.slots());
        pods.forEach(pod -> slots.addAll(openSlots(pod)));
        try (ClusterClient client = new ClusterClient(addresses, cluster.access())) {
            for (int slot : slots) {
                Optional<ClusterClient.Answer> answer = client.call(Protocol.Command.DEL, SlotKeys.in(slot, "probe"));
                if (answer.filter(a -> addresses.contains(a.server())).isEmpty()) {
                    return Optional.of(
                            "slot " + slot + ": " + (answer.isEmpty() ? client.lastError() : "served by the victim"));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the initially loaded keys that are missing now. These keys count as lost, even if they reappear later.
     */
    Set<String> readKeys() {
        List<String> names = IntStream.range(0, keys).mapToObj(i -> "data:" + i).toList();
        Map<String, Object> found = read(names, Protocol.Command.EXISTS);
        Set<String> missing = names.stream()
                .filter(key -> !Long.valueOf(1).equals(found.get(key)))
                .collect(Collectors.toSet());
        lostKeys.addAll(missing);
        note(missing.size() + " keys are missing, " + (keys - found.size()) + " cannot be read");
        return missing;
    }

    Set<String> lostKeys() {
        return Set.copyOf(lostKeys);
    }

    /** Stops the writers, and returns the acknowledged writes that the cluster does not have. */
    List<WriteJournal.Write> lostWrites() {
        stopWriters();
        Map<String, List<WriteJournal.Write>> writes =
                journal.writes().stream().collect(Collectors.groupingBy(WriteJournal.Write::key));
        Map<String, Object> lists = read(List.copyOf(writes.keySet()), Protocol.Command.LRANGE, "0", "-1");
        List<WriteJournal.Write> lost = new ArrayList<>();
        writes.forEach((key, acknowledged) -> {
            Set<?> numbers = new HashSet<>((List<?>) lists.getOrDefault(key, List.of()));
            acknowledged.stream()
                    .filter(write -> !numbers.contains(String.valueOf(write.number())))
                    .forEach(lost::add);
        });
        note(lost.size() + " of " + journal.writes().size() + " writes are lost"
                + lost.stream().map(write -> "\n  " + write).collect(Collectors.joining()));
        return lost;
    }

    /** Reads the keys with the given command. The result omits the keys that stay unreadable. */
    private Map<String, Object> read(List<String> names, Protocol.Command command, String... arguments) {
        Map<String, Object> values = new HashMap<>();
        List<HostAndPort> seeds = presentPods().stream().map(cluster::address).toList();
        try (ClusterClient client = new ClusterClient(seeds, cluster.access())) {
            Waiting.untilNothing("all keys read", RECOVERY, () -> {
                client.refresh();
                names.stream()
                        .filter(key -> !values.containsKey(key))
                        .forEach(key -> client.call(command, key, arguments)
                                .ifPresent(answer -> values.put(key, answer.value())));
                return values.size() == names.size() ? Optional.empty() : Optional.of(client.lastError());
            });
        } catch (IllegalStateException e) {
            note(e.getMessage());
        }
        return values;
    }

    private void stopWriters() {
        bulk.ifPresent(BulkWrites::close);
        journal.close();
    }

    @Override
    public void close() {
        stopWriters();
        cluster.close();
    }
}
