package dev.redismaintenance.plan.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import dev.redismaintenance.snapshot.LoansText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the operator restores the Redis function libraries of a node. The planner decides each step only from the
 * servers' present state, as after a restart of the operator.
 */
class FunctionLibraryRestorerTest {
    private static final Map<String, String> BOTH = Map.of("carts", "code", "sums", "code");

    private static Story withLibraries(Topology topology, Flavour flavour, String target, String... primaries) {
        Story story = Story.of(topology, flavour, Timing.PROMPT, target);
        Stream.of(primaries)
                .forEach(pod -> BOTH.keySet().forEach(name -> story.cluster().loadLibrary(pod, name)));
        return story;
    }

    private static Story backAsReplica(Flavour flavour) {
        Story story = withLibraries(Topology.of(3, 1, 0), flavour, "cache-0", "cache-0", "cache-1", "cache-2");
        story.maintenance().demoteNode(false);
        story.enters().cluster().personReplicates("cache-0", "cache-1");
        return story.tick(5);
    }

    private static Story withSpare(String... primariesWithLibraries) {
        Story story = withLibraries(Topology.of(3, 0, 1), Flavour.VALKEY_8, "cache-0", primariesWithLibraries);
        story.maintenance().demoteNode(true);
        return story;
    }

    @ParameterizedTest
    @EnumSource
    void a_node_that_stops_replicating_has_its_functions_again_before_its_slots(Flavour flavour) {
        Story story = backAsReplica(flavour).off().stopsBefore(Step.MoveSlots.class);
        assertEquals(BOTH, story.cluster().libraries("cache-0"));
        story.leaves();
    }

    @Test
    void a_copy_that_was_interrupted_is_completed_and_a_library_of_the_owner_is_kept() {
        Story story = backAsReplica(Flavour.VALKEY_9).off().stopsBefore(Step.CopyFunctions.class);
        story.cluster().loadLibrary("cache-0", "sums", "newer code");
        story.leaves();
        assertEquals(
                Map.of("carts", "code", "sums", "newer code"), story.cluster().libraries("cache-0"));
    }

    @Test
    void a_library_that_only_another_primary_has_is_not_copied() {
        Story story = withLibraries(Topology.of(3, 0, 0), Flavour.VALKEY_9, "cache-0", "cache-1");
        assertEquals(Map.of(), story.enters().leaves().cluster().libraries("cache-0"));
    }

    @Test
    void without_the_permission_to_restore_them_they_are_not_deleted() {
        Story story = backAsReplica(Flavour.VALKEY_9);
        story.cluster().deny("cache-0", "function|load");
        story.off()
                .isRefused(
                        Reason.CannotRestore, "deletes its function libraries", "+function|load", "skipShardsRestore");
        assertEquals(BOTH, story.cluster().libraries("cache-0"));
        story.cluster().allowAll("cache-0");
        assertEquals(BOTH, story.leaves().cluster().libraries("cache-0"));
    }

    @Test
    void a_spare_ends_with_the_libraries_that_it_had() {
        Story story = withSpare("cache-0");
        story.cluster().loadLibrary("cache-3", "sums");
        story.enters().leaves().isAsBefore();
        assertEquals(Map.of("sums", "code"), story.cluster().libraries("cache-3"));
        assertEquals(Map.of(), withSpare("cache-0").enters().leaves().cluster().libraries("cache-3"));
    }

    @Test
    void a_library_that_its_owner_has_deleted_meanwhile_stays_deleted() {
        Story story = withSpare("cache-0", "cache-3").enters();
        story.cluster().deleteLibrary("cache-3", "sums");
        assertEquals(Map.of("carts", "code"), story.leaves().cluster().libraries("cache-3"));
    }

    @ParameterizedTest
    @CsvSource({"own, code", "sums, other code"})
    void a_spare_with_a_library_that_the_shard_lacks_is_not_lent(String name, String code) {
        Story story = withSpare("cache-0");
        story.cluster().loadLibrary("cache-3", name, code);
        story.isRefused(Reason.NoEligibleReplica, "cache-3 has function libraries", "(" + name + ")")
                .nothingChanged();
    }

    @ParameterizedTest
    @ValueSource(strings = {"function|list", "function|load"})
    void a_spare_whose_libraries_could_not_be_restored_is_not_lent(String permission) {
        Story story = withSpare("cache-0", "cache-3");
        story.cluster().deny("cache-3", permission);
        story.isRefused(Reason.NoEligibleReplica, "cache-3 would lose its function libraries", "+" + permission)
                .nothingChanged();
    }

    @Test
    void the_dry_run_foresees_the_copy() {
        Story story = backAsReplica(Flavour.VALKEY_9).off().stopsBefore(Step.LetGo.class);
        Rehearsal rehearsal =
                Rehearsal.of(story.situation(), story.maintenance().request(), false);
        assertEquals(
                1,
                rehearsal.steps().stream()
                        .filter(step -> step.step() instanceof Step.CopyFunctions)
                        .count());
        assertTrue(rehearsal.end() instanceof Decision.Done, rehearsal.end()::toString);
    }

    @Test
    void the_libraries_of_a_spare_are_recorded_with_its_loan_and_older_records_are_read() {
        NodeId spare = new NodeId("a".repeat(40));
        List<Loan> loans = List.of(
                new Loan(spare, Optional.empty(), List.of("carts", "sums_2")),
                new Loan(spare, Optional.of(spare)),
                new Loan(spare, Optional.of(spare), List.of("carts")).onReturn(),
                new Loan(spare, Optional.empty(), List.of("carts"), Optional.of(new NodeId("b".repeat(40)))));
        assertEquals(loans, LoansText.read(LoansText.write(loans)));
        assertEquals(List.of(new Loan(spare, Optional.empty())), LoansText.read(spare + "="));
    }
}
