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
 * Restores the function libraries ({@code FUNCTION LOAD}) of a replica that the operator has turned into an empty
 * primary. {@code CLUSTER REPLICATE NO ONE} and {@code CLUSTER RESET SOFT} delete them with the keys
 * ({@code emptyData}).
 *
 * <p>The operator stores no copy of the libraries. It reads which libraries an empty primary lacks, and copies them
 * from other nodes. So the operator can be restarted between the deletion and the restore.
 */
public final class FunctionLibraryRestorer {
    private final Situation s;
    private final Placement placement;

    private FunctionLibraryRestorer(Situation situation) {
        this.s = situation;
        this.placement = situation.recorded().orElseThrow().placement();
    }

    /**
     * Returns the next step that copies missing function libraries to a node, or empty if no library is missing.
     *
     * @param slotsReturn whether the node in maintenance is about to get its slots back
     */
    public static Optional<Decision> next(Situation s, boolean slotsReturn) {
        FunctionLibraryRestorer functions = new FunctionLibraryRestorer(s);
        return functions.ofTarget(slotsReturn).or(functions::ofSpares);
    }

    /**
     * Returns an error message if the node would lose its function libraries for good. A replica must stop replicating
     * to take its slots back, which deletes the libraries. The message names the ACL permissions that the operator
     * needs to restore them.
     */
    static Optional<String> wouldBeLost(Member node) {
        boolean lost =
                node.profile().filter(p -> p.hasLibraries() && !mayRestore(p)).isPresent();
        // Redis's atomic slot migration copies the function libraries with the slots, so it loses none.
        return lost && node.report().filter(r -> r.wayTo(r).bringsLibraries()).isEmpty()
                ? Optional.of(node.name()
                        + " must stop replicating to take its slots back, which deletes its function libraries: grant +"
                        + OptionalPermission.FUNCTION_LIST.right() + " +" + OptionalPermission.FUNCTION_LOAD.right()
                        + ", so that the operator can restore them")
                : Optional.empty();
    }

    /**
     * Returns the step that restores the function libraries of the node in maintenance. If a former replica of that
     * node is now a primary, the node gets that primary's libraries. In any case, it gets the libraries that all
     * primaries have in common.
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
     * Returns the step that gives a spare node its own function libraries back. A spare is a node that the operator has
     * borrowed as a temporary replica. ACL permissions are not checked again here: if one was revoked since the spare
     * was borrowed, the step fails and names it.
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
