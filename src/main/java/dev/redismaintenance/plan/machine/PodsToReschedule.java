package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the pods that must move to another worker before the other pods of their shards can stop on this worker.
 *
 * <p>A shard needs one copy on another worker, plus as many replicas as its {@code min-replicas-to-write} demands. If
 * copies are missing, the shard's replicas on this worker move, because that disturbs no client. The primary moves only
 * if the replicas cannot move. A shard without replicas gives its slots to other primaries instead. If all other
 * primaries are on this worker too, one primary moves first.
 */
public final class PodsToReschedule {
    private PodsToReschedule() {}

    /**
     * The pods of one shard that have to move.
     *
     * @param primary the name of the shard's primary
     * @param anyOf the pods that could move, the best first
     * @param count how many of them must move
     * @param onReleasedWorker whether the shard has further copies on workers that another maintenance has declared
     *     safe to shut down
     */
    public record Need(String primary, List<String> anyOf, int count, boolean onReleasedWorker) {
        public Need {
            anyOf = List.copyOf(anyOf);
        }
    }

    /**
     * Returns the moves that the shards on one worker need.
     *
     * @param here the nodes on that worker
     * @param released the nodes on workers that another maintenance has declared safe to shut down
     */
    public static List<Need> of(ClusterView view, Set<NodeId> here, Set<NodeId> released) {
        List<Need> needs = new ArrayList<>();
        List<Member> withoutCopy = new ArrayList<>();
        boolean anyShardStays = false;
        for (Member primary : view.voters().toList()) {
            List<Member> shard = view.shardOf(primary.id()).toList();
            long staying = shard.stream()
                    .filter(m -> !here.contains(m.id()) && !released.contains(m.id()) && m.available())
                    .count();
            anyShardStays |= staying > 0;
            int minReplicas = primary.minReplicasToWrite();
            int lacking = (int) (1 + minReplicas - staying);
            List<String> replicas = shard.stream()
                    .filter(m -> here.contains(m.id()) && !m.id().equals(primary.id()) && m.available())
                    .flatMap(m -> m.pod().stream())
                    .map(PodFacts::name)
                    .sorted()
                    .toList();
            if (shard.stream().anyMatch(m -> here.contains(m.id())) && lacking > 0 && !replicas.isEmpty()) {
                needs.add(new Need(
                        primary.name(),
                        Stream.concat(
                                        replicas.stream(),
                                        here.contains(primary.id()) ? Stream.of(primary.name()) : Stream.of())
                                .toList(),
                        Math.min(lacking, replicas.size()),
                        shard.stream().anyMatch(m -> released.contains(m.id()) && !here.contains(m.id()))));
            } else if (here.contains(primary.id()) && staying == 0 && primary.available()) {
                withoutCopy.add(primary);
            }
        }
        if (needs.isEmpty() && !anyShardStays && !withoutCopy.isEmpty()) {
            needs.add(new Need(
                    withoutCopy.get(0).name(),
                    withoutCopy.stream().map(Member::name).sorted().toList(),
                    1,
                    false));
        }
        return List.copyOf(needs);
    }
}
