package dev.redismaintenance.operator.support;

import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Servers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Imitates the commands that another operator, which manages the Redis cluster, sends to the servers. With Valkey 9.1,
 * this class imitates valkey-operator. With every other image, it imitates the redis-operator of OT-CONTAINER-KIT.
 * Every two seconds it
 * <ol>
 * <li>forgets failed nodes whose address belongs to no pod,</li>
 * <li>meets nodes that know no other node,</li>
 * <li>attaches each replica again whose link is down (only as OT-CONTAINER-KIT),</li>
 * <li>makes a primary without slots a replica of its shard's primary, if the shard has a primary,</li>
 * <li>and otherwise moves slots of the other primaries to the primary without slots.</li>
 * </ol>
 *
 * <p>Like both real operators, this class assigns pods to shards by ordinal, and ignores maintenances. valkey-operator
 * moves slots with {@code CLUSTER MIGRATESLOTS}, 400 at a time. The redis-operator moves slots with the servers' own
 * command-line tool.
 */
public final class OtherOperator implements AutoCloseable {
    private static final Duration EVERY = Duration.ofSeconds(2);
    private static final int AT_ONCE = 400;
    private static final long BOUND_SECONDS = 60;

    private final RedisCluster cluster;
    private final String image;
    private final int shards;
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "other-operator");

    /**
     * One server's reply to {@code CLUSTER NODES}, split into fields. {@code own} is the server's own line, and
     * {@code others} are the lines of the other nodes.
     */
    private record Seen(String pod, int shard, String id, List<List<String>> others, List<String> own) {
        boolean primary() {
            return own.get(2).contains("master");
        }

        int slots() {
            return own.stream()
                    .skip(8)
                    .filter(range -> !range.startsWith("["))
                    .mapToInt(Seen::count)
                    .sum();
        }

        boolean idle() {
            return primary() && slots() == 0;
        }

        private static int count(String range) {
            String[] ends = range.split("-");
            return Integer.parseInt(ends[ends.length - 1]) - Integer.parseInt(ends[0]) + 1;
        }
    }

    /**
     * Starts the imitated operator.
     *
     * @param shards the number of shards with which the cluster was created. The pod with ordinal n belongs to shard n
     *     modulo {@code shards}.
     */
    public OtherOperator(RedisCluster cluster, String image, int shards) {
        this.cluster = cluster;
        this.image = image;
        this.shards = shards;
        thread.setDaemon(true);
        thread.start();
    }

    /** Returns a description of each change so far. */
    public List<String> done() {
        return List.copyOf(done);
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                turn();
                TimeUnit.MILLISECONDS.sleep(EVERY.toMillis());
            } catch (InterruptedException e) {
                return;
            } catch (JedisException | IllegalStateException | IOException e) {
                // A pod is just stopping or starting. The next round tries again.
            }
        }
    }

    private void turn() throws IOException, InterruptedException {
        List<Seen> all = new ArrayList<>();
        Set<String> addresses = new TreeSet<>();
        for (String pod : cluster.pods()) {
            look(pod).ifPresent(seen -> {
                all.add(seen);
                addresses.add(cluster.ip(pod));
            });
        }
        forget(all, addresses);
        if (!image.equals("valkey:9.1")) {
            all.stream().filter(seen -> !seen.primary()).forEach(this::attachIfLinkIsDown);
        }
        if (meet(all) || attach(all)) {
            return;
        }
        boolean whole = all.size() == cluster.pods().size();
        Optional<Seen> empty = all.stream().filter(Seen::idle).findFirst();
        if (whole && empty.isPresent()) {
            refill(all, empty.get());
        }
    }

    private Optional<Seen> look(String pod) {
        try (Jedis jedis = cluster.jedis(pod)) {
            List<List<String>> rows = jedis.clusterNodes()
                    .lines()
                    .filter(line -> !line.isBlank())
                    .map(line -> Arrays.asList(line.strip().split(" ")))
                    .toList();
            List<String> own = rows.stream()
                    .filter(row -> row.get(2).contains("myself"))
                    .findFirst()
                    .orElseThrow();
            int ordinal = Integer.parseInt(pod.substring(pod.lastIndexOf('-') + 1));
            return Optional.of(new Seen(
                    pod,
                    ordinal % shards,
                    own.get(0),
                    rows.stream().filter(row -> !row.equals(own)).toList(),
                    own));
        } catch (JedisException | IllegalStateException e) {
            return Optional.empty();
        }
    }

    private void forget(List<Seen> all, Set<String> addresses) {
        for (Seen seen : all) {
            for (List<String> row : seen.others()) {
                boolean failed = List.of(row.get(2).split(",")).contains("fail")
                        || row.get(2).contains("noaddr");
                if (failed && !addresses.contains(row.get(1).split(":")[0])) {
                    try (Jedis jedis = cluster.jedis(seen.pod())) {
                        jedis.clusterForget(row.get(0));
                        done.add(seen.pod() + " forgets " + row.get(0));
                    }
                }
            }
        }
    }

    private boolean meet(List<Seen> all) {
        Optional<Seen> known = all.stream()
                .filter(s -> !s.others().isEmpty() && s.primary() && s.slots() > 0)
                .findFirst();
        List<Seen> alone = all.stream().filter(s -> s.others().isEmpty()).toList();
        known.ifPresent(k -> alone.forEach(a -> {
            meet(a.pod(), k.pod());
            meet(k.pod(), a.pod());
        }));
        return known.isPresent() && !alone.isEmpty();
    }

    private void meet(String via, String met) {
        try (Jedis jedis = cluster.jedis(via)) {
            jedis.clusterMeet(cluster.ip(met), cluster.port(met));
            done.add(via + " meets " + met);
        }
    }

    private boolean attach(List<Seen> all) {
        Map<Seen, Seen> replicas = new LinkedHashMap<>();
        for (Seen idle : all.stream().filter(Seen::idle).toList()) {
            all.stream()
                    .filter(s -> s.shard() == idle.shard() && s.primary() && s.slots() > 0)
                    .findFirst()
                    .ifPresent(primary -> replicas.put(idle, primary));
        }
        replicas.forEach((replica, primary) -> {
            try (Jedis jedis = cluster.jedis(replica.pod())) {
                jedis.clusterReplicate(primary.id());
                done.add(replica.pod() + " replicates " + primary.pod());
            }
        });
        return !replicas.isEmpty();
    }

    /**
     * Repeats {@code CLUSTER REPLICATE} if the replica's link is down. That command aborts a running full copy
     * (measured with OT-CONTAINER-KIT 0.26).
     */
    private void attachIfLinkIsDown(Seen replica) {
        try (Jedis jedis = cluster.jedis(replica.pod())) {
            if (jedis.info("replication").contains("master_link_status:down")) {
                jedis.clusterReplicate(replica.own().get(3));
                done.add(replica.pod() + " is attached again");
            }
        }
    }

    private void refill(List<Seen> all, Seen empty) throws IOException, InterruptedException {
        Seen most = all.stream().max(Comparator.comparingInt(Seen::slots)).orElseThrow();
        if (image.equals("valkey:9.1")) {
            String range = most.own().stream()
                    .skip(8)
                    .filter(text -> !text.startsWith("["))
                    .findFirst()
                    .orElseThrow();
            int first = Integer.parseInt(range.split("-")[0]);
            int last = Math.min(first + AT_ONCE, Integer.parseInt(range.substring(range.indexOf('-') + 1)));
            try (Jedis jedis = cluster.jedis(most.pod())) {
                jedis.sendCommand(
                        Protocol.Command.CLUSTER,
                        "MIGRATESLOTS",
                        "SLOTSRANGE",
                        String.valueOf(first),
                        String.valueOf(last),
                        "NODE",
                        empty.id());
            }
        } else {
            Process tool = new ProcessBuilder(
                            Servers.tool(image).toString(),
                            "--cluster",
                            "rebalance",
                            cluster.address(most.pod()).toString(),
                            "--cluster-use-empty-masters")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                tool.waitFor(BOUND_SECONDS, TimeUnit.SECONDS);
            } finally {
                tool.destroyForcibly();
            }
        }
        done.add(empty.pod() + " is given slots");
    }

    /** Stops the imitated operator, as a person would who pauses the real operator. */
    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return done.stream().collect(Collectors.joining("; "));
    }
}
