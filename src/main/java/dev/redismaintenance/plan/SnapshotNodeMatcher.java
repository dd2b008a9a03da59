package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Matches the nodes that the operator recorded before a maintenance (the snapshot) with the nodes of the present
 * cluster. Comparing IDs is not enough: a pod without a volume returns with a new node ID, and perhaps a new name.
 */
public final class SnapshotNodeMatcher {
    private final Map<NodeId, Member> present = new HashMap<>();
    private final Set<NodeId> added;

    public SnapshotNodeMatcher(Placement recorded, ClusterView view) {
        recorded.positions().keySet().forEach(id -> view.member(id).ifPresent(m -> present.put(id, m)));
        List<Member> newcomers = new ArrayList<>(view.all().stream()
                .filter(m ->
                        !recorded.positions().containsKey(m.id()) && m.pod().isPresent() && isMember(m, view))
                .toList());
        List<Position> missing = new ArrayList<>(recorded.positions().values().stream()
                .filter(p ->
                        member(p.id()).filter(m -> m.reachable() || m.voter()).isEmpty())
                .sorted(Comparator.comparing(Position::id))
                .toList());
        match(missing, newcomers, (was, is) -> is.name().equals(was.podName()));
        match(missing, newcomers, (was, is) -> isRenamed(was, is, recorded, view));
        added = newcomers.stream().map(Member::id).collect(Collectors.toSet());
    }

    /** Returns the nodes that have joined the cluster during the maintenance, and do not replace an earlier node. */
    public Set<NodeId> added() {
        return added;
    }

    /** Returns the member with this recorded ID, or the member that has replaced that node. */
    public Optional<Member> member(NodeId recorded) {
        return Optional.ofNullable(present.get(recorded));
    }

    /** Translates a node ID from before the maintenance into the ID of the node that has replaced it, if any. */
    public NodeId id(NodeId recorded) {
        return member(recorded).map(Member::id).orElse(recorded);
    }

    /**
     * Returns whether the node belongs to the cluster. A node that the operator has just reset with
     * {@code CLUSTER RESET} knows no other node, but is still a member if some primary knows it.
     */
    private static boolean isMember(Member node, ClusterView view) {
        return !node.isolated()
                || view.voters().anyMatch(primary -> primary.row(node.id()).isPresent());
    }

    private void match(List<Position> missing, List<Member> newcomers, BiPredicate<Position, Member> replaces) {
        for (Position was : List.copyOf(missing)) {
            newcomers.stream().filter(is -> replaces.test(was, is)).findFirst().ifPresent(is -> {
                present.put(was.id(), is);
                newcomers.remove(is);
                missing.remove(was);
            });
        }
    }

    /**
     * Returns whether a new replica is the recorded pod under a new name. That is never so in a StatefulSet, which
     * keeps the names of its pods.
     */
    private static boolean isRenamed(Position was, Member is, Placement recorded, ClusterView view) {
        return is.role() == Role.REPLICA
                && is.pod()
                        .flatMap(p -> p.reach().controller())
                        .filter(c -> !c.statefulSet())
                        .isPresent()
                && view.ofPod(was.podName()).isEmpty()
                && view.primaryOf(is.id())
                        .filter(p -> p.slots().intersects(recorded.shardSlots(was.id())))
                        .isPresent();
    }
}
