package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Restores the function libraries that a node has lost when it was detached from a shard:
 * {@code CLUSTER REPLICATE NO ONE} and {@code CLUSTER RESET SOFT} delete them with the keys ({@code emptyData}).
 *
 * <p>The step that deletes the libraries stores nothing for the step that restores them. Each observation shows which
 * libraries an empty primary lacks, and other nodes still have these libraries. The operator may therefore be restarted
 * between the two steps.
 */
public final class FunctionLibraryRestorer {
    private final Situation s;
    private final Placement placement;

    private FunctionLibraryRestorer(Situation situation) {
        this.s = situation;
        this.placement = situation.recorded().orElseThrow().placement();
    }

    /**
     * Returns the next step that restores libraries, or empty if no library is missing.
     *
     * @param slotsReturn whether the target is to take slots back
     */
    public static Optional<Decision> next(Situation s, boolean slotsReturn) {
        FunctionLibraryRestorer functions = new FunctionLibraryRestorer(s);
        return functions.ofTarget(slotsReturn).or(functions::ofSpares);
    }

    /** Returns why a replica must not be detached from its shard to take its slots back, and the fix. */
    static Optional<String> wouldBeLost(Member node) {
        boolean lost =
                node.profile().filter(p -> p.hasLibraries() && !mayRestore(p)).isPresent();
        // the atomic migration of Redis brings the libraries back with the slots
        return lost && node.report().filter(r -> r.way().bringsLibraries()).isEmpty()
                ? Optional.of(node.name()
                        + " must stop replicating to take its slots back, which deletes its function libraries: grant +"
                        + OptionalPermission.FUNCTION_LIST.right() + " +" + OptionalPermission.FUNCTION_LOAD.right()
                        + ", so that the operator can restore them")
                : Optional.empty();
    }

    /**
     * Restores the libraries of the maintenance's own node. A former replica of that node that is now a primary has
     * exactly the node's libraries. The node also gets the libraries that all primaries have, which is the only source
     * if no replica was promoted.
     */
    private Optional<Decision> ofTarget(boolean slotsReturn) {
        boolean emptyAgain = placement.own().role() == Role.PRIMARY
                && placement.own().slots().isEmpty()
                && !s.loans().isEmpty();
        Optional<Member> target = s.target()
                .filter(node -> node.profile()
                        .filter(FunctionLibraryRestorer::mayRestore)
                        .isPresent());
        return target.filter(node -> slotsReturn || emptyAgain).flatMap(node -> {
            List<Member> promoted = s.view().all().stream()
                    .filter(m -> m.role() == Role.PRIMARY && wasReplicaOf(m, node.id()))
                    .toList();
            Stream<String> own = promoted.stream().flatMap(m -> libraries(m).stream());
            return copy(node, Stream.concat(own, onAllPrimaries()).toList(), promoted);
        });
    }

    private boolean wasReplicaOf(Member m, NodeId primary) {
        return Optional.ofNullable(placement.positions().get(m.id()))
                .filter(was -> was.primary().equals(Optional.of(primary)))
                .isPresent();
    }

    private Stream<String> onAllPrimaries() {
        List<Set<String>> each = s.view()
                .voters()
                .filter(Member::reachable)
                .map(FunctionLibraryRestorer::libraries)
                .toList();
        return each.stream()
                .limit(1)
                .flatMap(Set::stream)
                .filter(name -> each.stream().allMatch(names -> names.contains(name)));
    }

    /**
     * Restores the libraries of the borrowed spares. The operator checked its permissions when it borrowed each spare.
     * If a permission was revoked since, the step fails and names that permission.
     */
    private Optional<Decision> ofSpares() {
        return s.loans().stream()
                .flatMap(
                        loan -> s
                                .view()
                                .member(loan.spare())
                                .flatMap(spare -> copy(spare, loan.libraries(), List.of()))
                                .stream())
                .findFirst();
    }

    /**
     * Copies missing libraries to an empty primary. A library that no primary has any more was deleted on purpose, and
     * stays deleted.
     */
    private Optional<Decision> copy(Member node, Collection<String> wanted, List<Member> firstChoice) {
        if (node.role() != Role.PRIMARY
                || node.voter()
                || node.profile().flatMap(ServerProfile::libraries).isEmpty()) {
            return Optional.empty();
        }
        List<String> missing = wanted.stream()
                .filter(name -> !libraries(node).contains(name))
                .distinct()
                .sorted()
                .toList();
        return Stream.of(
                        firstChoice.stream(),
                        s.ownersOfShard().stream(),
                        s.view().voters())
                .flatMap(donors -> donors)
                .flatMap(donor ->
                        step(
                                donor,
                                node,
                                missing.stream()
                                        .filter(libraries(donor)::contains)
                                        .toList())
                                .stream())
                .findFirst();
    }

    private static Optional<Decision> step(Member from, Member to, List<String> names) {
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of(Decisions.act(
                        new Step.CopyFunctions(from.id(), to.id(), names),
                        Reason.RestoringShards,
                        "restoring function libraries on " + to.name() + " from " + from.name() + ": "
                                + String.join(", ", names)));
    }

    private static boolean mayRestore(ServerProfile profile) {
        return profile.libraries().isPresent()
                && !profile.denied().contains(OptionalPermission.FUNCTION_LIST)
                && !profile.denied().contains(OptionalPermission.FUNCTION_LOAD);
    }

    private static Set<String> libraries(Member m) {
        return m.profile().map(ServerProfile::libraryNames).orElse(Set.of());
    }
}
