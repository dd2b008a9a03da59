package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tells which of the denied commands a step needs. Those that only repair a node, such as {@code CLUSTER FORGET}, are never demanded
 * beforehand: if one is refused, the maintenance stalls with a cluster that is no worse off than without it.
 */
final class StepCommands {
    private static final String FAILOVER = "cluster|failover";
    private static final String REPLICATE = "cluster|replicate";
    private static final String RESET = "cluster|reset";
    private static final String MEET = "cluster|meet";
    private static final String CONFIG_SET = "config|set";
    private static final Set<String> OF_SOME_STEPS =
            Set.of(FAILOVER, REPLICATE, RESET, MEET, CONFIG_SET, "cluster|forget");

    private StepCommands() {}

    /** Returns by node the denied commands without which the cluster cannot get from its present state to the other. */
    static Map<NodeId, List<String>> lacking(Situation s, ClusterView after, Optional<Step> step) {
        if (s.denied().isEmpty()) {
            return Map.of();
        }
        Set<String> needed = new HashSet<>(step.map(one -> of(one, s.view())).orElse(Set.of()));
        if (after.voters()
                .anyMatch(m -> s.view().member(m.id()).filter(Member::voter).isEmpty())) {
            needed.add(FAILOVER);
        }
        if (changesSetting(s)) {
            needed.add(CONFIG_SET);
        }
        Map<NodeId, List<String>> lacking = new TreeMap<>();
        s.denied()
                .forEach((id, commands) -> lacking.put(
                        id,
                        commands.stream()
                                .filter(command -> needed.contains(command) || !OF_SOME_STEPS.contains(command))
                                .toList()));
        lacking.values().removeIf(List::isEmpty);
        return Collections.unmodifiableMap(lacking);
    }

    private static Set<String> of(Step step, ClusterView view) {
        if (step instanceof Step.RecordLoan lent) {
            // the spare is detached when it goes home, or to another shard
            return toLetGo(lent.loan().spare(), view);
        }
        if (step instanceof Step.LetGo letGo) {
            return toLetGo(letGo.node(), view);
        }
        if (step instanceof Step.Replicate replicate) {
            return changesShard(replicate, view) ? toLetGo(replicate.node(), view) : Set.of(REPLICATE);
        }
        return Set.of();
    }

    private static boolean changesShard(Step.Replicate step, ClusterView view) {
        return view.member(step.node())
                .flatMap(Member::primary)
                .filter(id -> !id.equals(step.primary()))
                .flatMap(view::member)
                .filter(Member::voter)
                .isPresent();
    }

    private static Set<String> toLetGo(NodeId node, ClusterView view) {
        boolean staysMember =
                view.report(node).filter(NodeReport::letsGoAsMember).isPresent();
        return staysMember ? Set.of(REPLICATE) : Set.of(REPLICATE, RESET, MEET);
    }

    /** The node is kept in its shard by a setting, unless its owner has set the same. */
    private static boolean changesSetting(Situation s) {
        String name = Setting.ALLOW_REPLICA_MIGRATION;
        return s.target()
                .flatMap(node -> s.recorded()
                        .flatMap(r -> r.placement().setting(node.id(), name))
                        .or(() -> node.setting(name)))
                .filter(Setting.given(name)::equals)
                .isEmpty();
    }
}
