package dev.redismaintenance.ground;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.args.ClusterResetType;
import redis.clients.jedis.exceptions.JedisException;

/** How do empty servers become one cluster? With the protocol alone, in the order that the servers' own tool uses. */
final class ClusterForming {

    private static final Duration BOUND = Duration.ofSeconds(40);

    // Members are asked how they are after half the node timeout, and a first copy otherwise waits five seconds for
    // others to share it with. Both only while the cluster is formed.
    private static final Map<String, String> HASTE = Map.of("cluster-node-timeout", "1000", "repl-diskless-sync-delay", "0");

    // A larger cluster keeps its own node timeout: with the short one, its pings would take all CPU time, and members would seem to fail.
    private static final int MOST_FOR_HASTE = 30;

    private final ClusterSpec spec;
    private final RedisCluster cluster;

    ClusterForming(ClusterSpec spec, RedisCluster cluster) {
        this.spec = spec;
        this.cluster = cluster;
    }

    void form() {
        Map<String, Map<String, String>> before = new LinkedHashMap<>();
        cluster.pods().forEach(pod -> before.put(pod, cluster.settings(pod, HASTE.keySet().toArray(String[]::new))));
        if (!large()) {
            cluster.pods().forEach(pod -> cluster.configure(pod, HASTE));
        }
        try {
            join();
        } catch (IllegalStateException | JedisException e) {
            // Only this set-up is ever tried again: the operator has no part in it, so it can hide none of its faults.
            System.err.println("The cluster did not form, and is reset for a second attempt: " + e.getMessage());
            cluster.pods().forEach(this::reset);
            join();
        } finally {
            before.forEach(cluster::configure);
        }
    }

    private boolean large() {
        return spec.size() > MOST_FOR_HASTE;
    }

    private Duration bound() {
        return large() ? BOUND.multipliedBy(spec.size()).dividedBy(MOST_FOR_HASTE) : BOUND;
    }

    private void reset(String pod) {
        try (Jedis jedis = cluster.jedis(pod)) {
            jedis.clusterReset(ClusterResetType.HARD);
        }
    }

    private void join() {
        List<String> pods = cluster.pods();
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < pods.size(); i++) {
            try (Jedis jedis = cluster.jedis(pods.get(i))) {
                ids.add(jedis.clusterMyId());
                if (i < spec.primaries()) {
                    jedis.clusterAddSlotsRange(spec.firstSlot(i), spec.firstSlot(i + 1) - 1);
                }
                // Different epochs from the start: else the servers have to sort out collisions first.
                jedis.clusterSetConfigEpoch(i + 1);
            }
        }
        try (Jedis first = cluster.jedis(pods.get(0))) {
            pods.stream().skip(1).forEach(pod -> first.sendCommand(Protocol.Command.CLUSTER, "MEET", cluster.ip(pod),
                    String.valueOf(cluster.port(pod)), String.valueOf(cluster.busPort(pod))));
        }
        Waiting.untilNothing("cluster members to know each other", bound(), () -> strangers(ids));
        for (int i = 0; i < pods.size(); i++) {
            if (spec.isReplica(i)) {
                try (Jedis jedis = cluster.jedis(pods.get(i))) {
                    jedis.clusterReplicate(ids.get(spec.shard(i)));
                }
            }
        }
        cluster.awaitHealthy(bound());
    }

    private Optional<String> strangers(List<String> ids) {
        for (String pod : cluster.pods()) {
            List<NodeLine> view = cluster.view(pod);
            if (view.size() != ids.size() || view.stream().anyMatch(line -> line.hasAny("handshake"))) {
                return Optional.of(pod + " sees " + view.size() + " members");
            }
        }
        return Optional.empty();
    }
}
