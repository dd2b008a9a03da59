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
 * Finds the commands that a step needs and that the operator's Redis user may not run. Commands that only repair a
 * node, such as {@code CLUSTER FORGET}, are never required in advance. If a server refuses such a command, the
 * maintenance stalls, and the cluster is no worse off than before the attempt.
 */
final class MissingAclCommands {
    private static final String FAILOVER = "cluster|failover";
    private static final String REPLICATE = "cluster|replicate";
    private static final String RESET = "cluster|reset";
    private static final String MEET = "cluster|meet";
    private static final String CONFIG_SET = "config|set";
    private static final Set<String> OF_SOME_STEPS =
            Set.of(FAILOVER, REPLICATE, RESET, MEET, CONFIG_SET, "cluster|forget");

    private MissingAclCommands() {}

    /**
     * Returns, for each node, the commands that the operator's Redis user lacks in its ACL to bring the cluster into
     * the state {@code after}.
     */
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
            // a node that the operator borrows as a temporary replica has to leave the shard again later, so the
            // commands for that are required now
            return commandsToDetach(lent.loan().spare(), view);
        }
        if (step instanceof Step.LetGo letGo) {
            return commandsToDetach(letGo.node(), view);
        }
        if (step instanceof Step.Replicate replicate) {
            return changesShard(replicate, view) ? commandsToDetach(replicate.node(), view) : Set.of(REPLICATE);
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

    private static Set<String> commandsToDetach(NodeId node, ClusterView view) {
        boolean staysMember =
                view.report(node).filter(NodeReport::letsGoAsMember).isPresent();
        return staysMember ? Set.of(REPLICATE) : Set.of(REPLICATE, RESET, MEET);
    }

    /**
     * Returns whether the operator has to change {@code cluster-allow-replica-migration} to keep the node in its shard.
     * No change is needed if the node's own configuration already has the operator's value.
     */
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
