package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.PlacementRisks;
import dev.redismaintenance.plan.Situation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * In what does the cluster differ from what was recorded? One clause a node. What other maintenances have taken, they give back: spares they have lent,
 * slots they have told to go, and whoever was in the shard of a node that is in maintenance are not told. That the node's pod runs on
 * another machine is told where the next failure would cost more there ({@link PlacementRisks}).
 */
public final class Differences {
    private Differences() {
    }

    public static List<String> of(Situation s) {
        Map<String, String> machines = new HashMap<>();
        s.view().all().forEach(m -> m.machine().ifPresent(machine -> machines.put(m.name(), machine)));
        return Stream.concat(nodes(s), s.recorded().flatMap(r -> PlacementRisks.worse(r.placement(), machines)).stream()).toList();
    }

    private static Stream<String> nodes(Situation s) {
        Set<NodeId> others = s.reservedByOthers();
        others.addAll(s.lent());
        return s.recorded().map(r -> r.placement().positions().values()).orElse(List.of()).stream()
                .filter(was -> !others.contains(was.id()) && was.primary().filter(others::contains).isEmpty())
                .sorted(Comparator.comparing(Position::podName).thenComparing(Position::id)).flatMap(was -> difference(was, s).stream());
    }

    private static Optional<String> difference(Position was, Situation s) {
        Optional<Member> is = s.view().member(was.id());
        if (is.isEmpty()) {
            return Optional.of(name(was, s.view()) + " is no longer a member");
        }
        Position later = s.recorded().orElseThrow().placement().afterwards().getOrDefault(was.id(), was);
        return stands(is.get(), was, s.guests()) || stands(is.get(), later, s.guests()) ? Optional.empty()
                : Optional.of(name(was, s.view()) + " was " + text(was.role(), was.primary(), was.slots(), s.view())
                + " and is " + text(is.get().role(), is.get().primary(), is.get().slots(), s.view()));
    }

    private static boolean stands(Member is, Position was, SlotRanges guests) {
        return is.role() == was.role() && is.slots().minus(guests).equals(was.slots().minus(guests)) && is.primary().equals(was.primary());
    }

    /** Its pod may have been away when the snapshot was taken, or may be away now. */
    private static String name(Position was, ClusterView view) {
        return was.podName().isEmpty() ? view.nameOf(was.id()) : was.podName();
    }

    private static String text(Role role, Optional<NodeId> primary, SlotRanges slots, ClusterView view) {
        return role == Role.PRIMARY ? "primary of [" + slots + "]"
                : "replica of " + primary.map(p -> view.member(p).map(Member::name).orElse(p.brief())).orElse("an unknown node");
    }
}
