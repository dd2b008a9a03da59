package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Placement;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/**
 * Forms and inspects one cluster through the addresses of its pods. With many pods, {@link ServerPods} would run
 * kubectl too often.
 */
record DirectCluster(List<Pod> pods, Optional<String> password) {
    private static final int PORT = 6379;
    private static final int SLOTS = 16384;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    DirectCluster(List<Pod> pods) {
        this(pods, Optional.empty());
    }

    void form(List<Shard> shards) {
        form(shards.stream().map(Shard::primary).toList(), shards);
    }

    /** @param shards the shards that have a replica */
    void form(List<String> primaries, List<Shard> shards) {
        for (int i = 0; i < primaries.size(); i++) {
            int shard = i;
            ask(primaries.get(i), server -> {
                server.clusterAddSlotsRange(
                        shard * SLOTS / primaries.size(), (shard + 1) * SLOTS / primaries.size() - 1);
                return server.clusterSetConfigEpoch(shard + 1L);
            });
        }
        // Each server meets every other server directly, because gossip alone takes long in a large cluster.
        for (int i = 1; i < pods.size(); i++) {
            List<Pod> earlier = pods.subList(0, i);
            ask(
                    pods.get(i),
                    password,
                    server -> earlier.stream()
                            .map(pod -> server.clusterMeet(pod.getStatus().getPodIP(), PORT))
                            .toList());
        }
        Polling.untilNothing("servers that know each other", TIMEOUT, () -> problem(this::strangers));
        for (Shard shard : shards) {
            String id = ask(shard.primary(), Jedis::clusterMyId);
            ask(shard.replica(), server -> server.clusterReplicate(id));
        }
    }

    /** Waits until all servers agree and all replicas are in sync. */
    Placement settled() {
        Polling.untilNothing("a healthy cluster", TIMEOUT, this::healthProblem);
        return placement(pods.get(0));
    }

    Optional<String> healthProblem() {
        return problem(this::sickness).or(this::disagreement);
    }

    String seeds() {
        return pods.stream().map(ServerPods::address).collect(Collectors.joining(","));
    }

    private Optional<String> problem(Function<Jedis, Optional<String>> question) {
        for (Pod pod : pods) {
            Optional<String> problem = ask(pod, password, question);
            if (problem.isPresent()) {
                return Optional.of(pod.getMetadata().getName() + " " + problem.get());
            }
        }
        return Optional.empty();
    }

    private Optional<String> strangers(Jedis server) {
        String nodes = server.clusterNodes();
        boolean known = nodes.lines().count() == pods.size()
                && Stream.of("handshake", "disconnected", ",fail").noneMatch(nodes::contains);
        return known ? Optional.empty() : Optional.of("does not reach all others:\n" + nodes);
    }

    private Optional<String> sickness(Jedis server) {
        if (server.info("replication").contains("master_link_status:down")) {
            return Optional.of("is not in sync");
        }
        return server.clusterInfo().contains("cluster_state:ok")
                ? strangers(server)
                : Optional.of("says that the cluster is down");
    }

    private Optional<String> disagreement() {
        long views = pods.stream().map(this::placement).distinct().count();
        return views == 1 ? Optional.empty() : Optional.of("the servers have " + views + " different views");
    }

    private Placement placement(Pod pod) {
        return Placement.parse(ask(pod, password, Jedis::clusterNodes));
    }

    private <T> T ask(String name, Function<Jedis, T> question) {
        return ask(
                pods.stream()
                        .filter(pod -> pod.getMetadata().getName().equals(name))
                        .findFirst()
                        .orElseThrow(),
                password,
                question);
    }

    static <T> T ask(Pod pod, Function<Jedis, T> question) {
        return ask(pod, Optional.empty(), question);
    }

    static <T> T ask(Pod pod, Optional<String> password, Function<Jedis, T> question) {
        try (Jedis server = new Jedis(pod.getStatus().getPodIP(), PORT)) {
            password.ifPresent(server::auth);
            return question.apply(server);
        }
    }
}
