package dev.redismaintenance.operator.report;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the failures that would cost more than they did when the snapshot was taken. A pure function. */
final class Risks {
    private static final int MOST_NAMES = 5;

    private final Situation s;
    private final Placement recorded;
    private final Map<NodeId, Position> before;
    private final Set<NodeId> down;

    record Risk(Finding kind, String sentence) {}

    private Risks(Situation situation, Placement recorded, Set<NodeId> down) {
        this.s = situation;
        this.recorded = recorded;
        this.down = down;
        this.before = new HashMap<>(recorded.positions());
        before.putAll(recorded.afterwards());
    }

    /** @param machineDown the nodes on the target's machine count as gone */
    static List<Risk> of(Situation s, boolean machineDown) {
        return s.recorded()
                .map(r -> new Risks(s, r.placement(), machineDown ? s.machineOfTarget() : Set.of()).all())
                .orElse(List.of());
    }

    private List<Risk> all() {
        return Stream.of(fewerVoters().stream(), primariesTogether(), slotsOnOthers().stream(), fewerReplicas())
                .flatMap(risks -> risks)
                .toList();
    }

    private Optional<Risk> fewerVoters() {
        long were = votersBefore().count();
        long are = s.view().voters().count();
        if (s.transfers().isEmpty() || survives(are) >= survives(were)) {
            return Optional.empty();
        }
        String cost = survives(are) == 0
                ? "if one of them fails, no replica is promoted, so its slots are unavailable until it is back, and its keys are "
                        + "lost if it comes back empty"
                : "replicas are promoted after " + Plural.of(survives(are), "failure") + " at a time instead of " + survives(were);
        return Optional.of(new Risk(Finding.FewerVoters, "Only " + are + " of " + were + " primaries vote: " + cost));
    }

    private Stream<Risk> primariesTogether() {
        long voters = s.view().voters().count();
        Map<String, Long> were = countEach(votersBefore().flatMap(p -> p.kubernetesNode().stream()));
        long survived = survives(votersBefore().count());
        // a cluster that survives no failure at all has the first risk
        return countEach(s.view().voters().flatMap(m -> m.machine().stream())).entrySet().stream()
                .filter(on -> on.getValue() > 1 && on.getValue() > survives(voters) && were.getOrDefault(on.getKey(), 0L) <= survived)
                .map(on -> new Risk(
                        Finding.PrimariesTogether,
                        "Kubernetes Node " + on.getKey() + " has " + on.getValue() + " of " + voters
                                + " voting primaries: if it fails, no replica is promoted"));
    }

    private Optional<Risk> slotsOnOthers() {
        List<Member> takers = s.ownersOfShard().stream().filter(m -> !m.id().equals(recorded.node())).toList();
        if (s.transfers().isEmpty() || takers.isEmpty()) {
            return Optional.empty();
        }
        List<Member> alone = takers.stream().filter(m -> staying(m) == 0).toList();
        return Optional.of(new Risk(
                Finding.SlotsOnOthers,
                "The slots of " + recorded.podName() + " are on " + names(takers) + ": a failure there affects these slots too, "
                        + "and can lose keys and writes that have just moved"
                        + (alone.isEmpty() ? "" : "; no replica has a copy of those on " + names(alone))));
    }

    /** Only the shards of this maintenance count: those on its machine, and those that have lent it a replica. */
    private Stream<Risk> fewerReplicas() {
        Stream<NodeId> lenders = s.loans().stream().flatMap(loan -> loan.former().stream());
        Stream<NodeId> leaving = Stream.concat(Stream.of(recorded.node()), down.stream().sorted());
        return Stream.concat(leaving, lenders)
                .flatMap(node -> s.view().primaryOf(node).stream())
                .filter(primary -> primary.voter() && !down.contains(primary.id()))
                .distinct()
                .flatMap(primary -> fewerReplicas(primary).stream());
    }

    private Optional<Risk> fewerReplicas(Member primary) {
        long had = votersBefore()
                .filter(was -> was.slots().intersects(primary.slots()))
                .mapToLong(was -> before.values().stream().filter(p -> p.primary().equals(Optional.of(was.id()))).count())
                .max()
                .orElse(0);
        long has = staying(primary);
        String cost = has == 0
                ? "no replica: if it fails, its slots are unavailable until it is back, and its keys are lost if it comes back empty"
                : Plural.of(has, "replica") + " instead of " + had;
        boolean byMachine = has < s.view().replicasOf(primary.id()).size();
        String subject = (byMachine ? "While the machine is down, " : "Primary ") + primary.name();
        return has < had ? Optional.of(new Risk(Finding.FewerReplicas, subject + " has " + cost)) : Optional.empty();
    }

    private long staying(Member primary) {
        return s.view().replicasOf(primary.id()).stream().filter(m -> !down.contains(m.id())).count();
    }

    private Stream<Position> votersBefore() {
        return before.values().stream().filter(p -> p.role() == Role.PRIMARY && !p.slots().isEmpty());
    }

    /** Returns how many voters may fail at a time, so that more than half remain. */
    private static long survives(long voters) {
        return WorkerLoss.mostPrimaries((int) voters);
    }

    private static Map<String, Long> countEach(Stream<String> machines) {
        return machines.collect(Collectors.groupingBy(machine -> machine, TreeMap::new, Collectors.counting()));
    }

    private static String names(List<Member> members) {
        return members.stream().map(Member::name).sorted().limit(MOST_NAMES).collect(Collectors.joining(", "))
                + (members.size() > MOST_NAMES ? " and " + (members.size() - MOST_NAMES) + " more" : "");
    }
}
