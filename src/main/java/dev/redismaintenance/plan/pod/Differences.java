package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.PlacementRisks;
import dev.redismaintenance.plan.SnapshotNodeMatcher;
import dev.redismaintenance.plan.MovedPodRisks;
import dev.redismaintenance.plan.Situation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * In what does the cluster differ from what was recorded? One clause a node. What other maintenances have taken, they give back: spares they have lent,
 * slots they have told to go, and whoever was in the shard of a node that is in maintenance are not told. That the node's pod runs on
 * another machine is told where the next failure would cost more there ({@link PlacementRisks}), or where roles were chosen for
 * that reason ({@link MovedPodRisks}). A new node ID in the same role is no difference.
 */
public final class Differences {
    private Differences() {
    }

    public static List<String> of(Situation s) {
        if (s.recorded().isEmpty() || s.visits()) {
            return List.of();
        }
        if (s.view().blind()) {
            return List.of("the shards are unknown, because no server could be asked");
        }
        List<String> down = DownNodeRules.needsNoRestore(s) ? DownNodeRules.remarks(s) : List.of();
        List<String> nodes = nodes(s).toList();
        return Stream.of(down.stream(), nodes.stream(), workers(s, !nodes.isEmpty())).flatMap(clauses -> clauses).toList();
    }

    private static Stream<String> workers(Situation s, boolean rolesDiffer) {
        Map<String, String> machines = new HashMap<>();
        s.view().all().forEach(m -> m.machine().ifPresent(machine -> machines.put(m.name(), machine)));
        Placement recorded = s.recorded().orElseThrow().placement();
        Optional<MovedPodRisks> relocation = MovedPodRisks.of(s);
        if (relocation.isEmpty()) {
            return PlacementRisks.worse(recorded, machines).stream();
        }
        MovedPodRisks moved = relocation.get();
        Optional<String> chosen = moved.avoidedRisk().filter(risk -> rolesDiffer)
                .map(risk -> "the roles differ so that no worker or zone has too many primaries: " + moved.message()
                        + ". With the recorded roles, " + risk.message());
        Optional<String> remaining = moved.warning().or(() -> PlacementRisks.fewerCopies(recorded, machines));
        return Stream.concat(chosen.stream(), remaining.stream());
    }

    private static Stream<String> nodes(Situation s) {
        Set<NodeId> reserved = s.reservedByOthers();
        Placement recorded = s.recorded().orElseThrow().placement();
        SnapshotNodeMatcher nodes = new SnapshotNodeMatcher(recorded, s.view());
        Predicate<NodeId> away = id -> reserved.contains(id) || reserved.contains(nodes.id(id));
        Predicate<NodeId> taken = away.or(id -> s.lent().contains(id) || s.lent().contains(nodes.id(id)));
        // the maintenance of its primary gives no shard back to a node that has stopped replicating for its own maintenance
        Predicate<NodeId> detached = id -> id.equals(recorded.node())
                && (nodes.member(id).filter(m -> m.role() == Role.PRIMARY && m.slots().isEmpty()).isPresent() || ChangesByOthers.exist(s));
        return recorded.positions().values().stream()
                .filter(was -> !taken.test(was.id()) && (was.primary().filter(away).isEmpty() || detached.test(was.id())))
                // the recorded position of a node that was down is only what the others remembered
                .filter(was -> !was.id().equals(recorded.node()) || !DownNodeRules.needsNoRestore(s))
                .sorted(Comparator.comparing(Position::podName).thenComparing(Position::id))
                .flatMap(was -> difference(was, s, nodes).stream());
    }

    private static Optional<String> difference(Position was, Situation s, SnapshotNodeMatcher nodes) {
        Optional<Member> is = nodes.member(was.id());
        if (is.filter(m -> m.voter() || !m.isolated() && !ChangesByOthers.isForgotten(s.view(), m)).isEmpty()) {
            return Optional.of(name(was, s.view()) + " is no longer a member");
        }
        Position later = s.recorded().orElseThrow().placement().afterwards().getOrDefault(was.id(), was);
        return stands(is.get(), was, s.guests(), nodes) || stands(is.get(), later, s.guests(), nodes) ? Optional.empty()
                : Optional.of(name(was, s.view()) + " was " + text(was.role(), was.primary().map(nodes::id), was.slots(), s.view())
                + " and is " + text(is.get().role(), is.get().primary(), is.get().slots(), s.view()));
    }

    private static boolean stands(Member is, Position was, SlotRanges guests, SnapshotNodeMatcher nodes) {
        return is.role() == was.role() && is.slots().minus(guests).equals(was.slots().minus(guests))
                && (is.primary().equals(was.primary()) || is.primary().equals(was.primary().map(nodes::id)));
    }

    /** Its pod may have been away when the snapshot was taken, or may be away now. */
    private static String name(Position was, ClusterView view) {
        return was.podName().isEmpty() ? view.nameOf(was.id()) : was.podName();
    }

    private static String text(Role role, Optional<NodeId> primary, SlotRanges slots, ClusterView view) {
        return role == Role.PRIMARY ? slots.asRole()
                : "replica of " + primary.map(p -> view.member(p).map(Member::name).orElse(p.brief())).orElse("an unknown node");
    }
}
