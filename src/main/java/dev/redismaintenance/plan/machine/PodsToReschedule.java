package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which pods have to run on another machine, so that their shards can leave this one?
 *
 * <p>A shard needs a copy elsewhere, and as many replicas beside it as its {@code min-replicas-to-write} demands. What it lacks is made up
 * for by its replicas on the machine: they disturb nobody when they move. Its primary moves only where they cannot. A shard without
 * replicas gives its slots to other primaries; only where all of these are on the machine too, one of them moves first.
 */
public final class PodsToReschedule {
    private PodsToReschedule() {}

    /**
     * @param name  of the shard's primary
     * @param anyOf pods that could move, the best first
     * @param count how many of them have to
     */
    public record Need(String name, List<String> anyOf, int count) {
        public Need {
            anyOf = List.copyOf(anyOf);
        }
    }

    /**
     * @param here     the nodes on the machine
     * @param released the nodes on machines that may go down at any moment
     */
    public static List<Need> of(ClusterView view, Set<NodeId> here, Set<NodeId> released) {
        List<Need> needs = new ArrayList<>();
        List<Member> alone = new ArrayList<>();
        boolean anotherTakes = false;
        for (Member primary : view.voters().toList()) {
            List<Member> shard = view.shardOf(primary.id()).toList();
            long staying = shard.stream()
                    .filter(m -> !here.contains(m.id()) && !released.contains(m.id()) && m.available())
                    .count();
            anotherTakes |= staying > 0;
            int demanded = primary.report()
                    .flatMap(r -> r.setting(Setting.MIN_REPLICAS_TO_WRITE))
                    .map(Integer::parseInt)
                    .orElse(0);
            int lacking = (int) (1 + demanded - staying);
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
                        Math.min(lacking, replicas.size())));
            } else if (here.contains(primary.id()) && staying == 0 && primary.available()) {
                alone.add(primary);
            }
        }
        if (needs.isEmpty() && !anotherTakes && !alone.isEmpty()) {
            needs.add(new Need(
                    alone.get(0).name(),
                    alone.stream().map(Member::name).sorted().toList(),
                    1));
        }
        return List.copyOf(needs);
    }
}
