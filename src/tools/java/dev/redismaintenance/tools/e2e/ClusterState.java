package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Placement;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The role, the slots and the worker of each server.
 *
 * @param machines the worker of each server, by node ID
 */
record ClusterState(Placement placement, Map<String, String> machines) {

    static ClusterState of(ServerPods servers) {
        return new ClusterState(
                servers.settled(),
                servers.pods().stream()
                        .collect(Collectors.toMap(
                                servers::id, (Pod pod) -> pod.getSpec().getNodeName())));
    }

    /** Counts the servers that run on the same worker as before. */
    long backFrom(ClusterState before) {
        return machines.entrySet().stream()
                .filter(server -> server.getValue().equals(before.machines.get(server.getKey())))
                .count();
    }

    /** Whether a majority of the primaries, and a copy of each shard, remain whichever machine is lost. */
    boolean survivesAnyMachine() {
        Map<String, Long> primaries = machines.entrySet().stream()
                .filter(server -> placement.of(server.getKey()).primary())
                .collect(Collectors.groupingBy(Map.Entry::getValue, Collectors.counting()));
        long all = primaries.values().stream().mapToLong(Long::longValue).sum();
        return primaries.values().stream().allMatch(there -> 2 * there < all)
                && machines.keySet().stream()
                        .collect(Collectors.groupingBy(
                                this::shard, Collectors.mapping(machines::get, Collectors.toSet())))
                        .values()
                        .stream()
                        .allMatch(where -> where.size() > 1);
    }

    private String shard(String id) {
        Placement.Position position = placement.of(id);
        return position.primary() ? id : position.primaryId();
    }
}
