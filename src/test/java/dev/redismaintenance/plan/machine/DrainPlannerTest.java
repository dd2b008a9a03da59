package dev.redismaintenance.plan.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.plan.machine.DrainPlanner.Leaving;
import dev.redismaintenance.plan.machine.DrainPlanner.Pods;
import dev.redismaintenance.plan.machine.DrainPlanner.Running;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DrainPlannerTest {
    private static final Duration CORDON_FOR = Duration.ofSeconds(5);
    private static final Duration LONG_AGO = Duration.ofDays(1);

    private static Leaving cordoned(String machine, int seconds) {
        return new Leaving(machine, "it was cordoned", false, Duration.ofSeconds(seconds), true, false, LONG_AGO);
    }

    private static Leaving waited(Leaving l, int seconds) {
        return new Leaving(
                l.machine(), l.why(), l.certain(), l.since(), l.pods(), l.taken(), Duration.ofSeconds(seconds));
    }

    private static Running at(String machine, int quiet) {
        return new Running(machine, machine, Duration.ofSeconds(quiet), Pods.HERE, Duration.ZERO, false);
    }

    private static Running gone(String machine, Pods where, Duration away) {
        return new Running(machine, machine, away, where, away, false);
    }

    private static Optional<DrainAction> next(List<Leaving> leaving, List<Running> running) {
        return DrainPlanner.next(leaving, running, Set.of(), CORDON_FOR);
    }

    private static Optional<DrainAction> begins(String machine) {
        return Optional.of(new DrainAction.Begin(machine, "it was cordoned"));
    }

    @Test
    void a_maintenance_begins_for_a_machine_that_has_been_cordoned_for_long_enough() {
        assertEquals(Optional.empty(), next(List.of(cordoned("a", 4)), List.of()));
        assertEquals(begins("a"), next(List.of(cordoned("a", 5)), List.of()));
    }

    @Test
    void a_removal_is_not_waited_for() {
        Leaving removed = new Leaving("a", "it was cordoned", true, Duration.ZERO, true, false, LONG_AGO);
        assertEquals(begins("a"), next(List.of(removed), List.of()));
    }

    @Test
    void nothing_begins_where_no_pod_asks_for_it_or_a_person_has_asked_already() {
        Leaving empty = new Leaving("a", "", true, LONG_AGO, false, false, LONG_AGO);
        Leaving taken = new Leaving("b", "", true, LONG_AGO, true, true, LONG_AGO);
        assertEquals(Optional.empty(), next(List.of(empty, taken), List.of()));
    }

    @Test
    void it_ends_when_the_machine_is_schedulable_again_or_gone() {
        DrainAction.End end =
                (DrainAction.End) next(List.of(), List.of(at("a", 0))).orElseThrow();
        assertEquals("a", end.maintenance());
    }

    @Test
    void it_ends_when_all_its_pods_run_elsewhere_and_the_machine_does_not_come_back() {
        Running moved = gone("a", Pods.ELSEWHERE, Duration.ofMinutes(14));
        assertEquals(Optional.empty(), next(List.of(cordoned("a", 60)), List.of(moved)), "it may be back soon");
        assertEnds("a", next(List.of(cordoned("a", 60)), List.of(gone("a", Pods.ELSEWHERE, Duration.ofMinutes(15)))));
        Leaving removed = new Leaving("a", "", true, Duration.ZERO, true, false, LONG_AGO);
        assertEnds("a", next(List.of(removed), List.of(moved)));
    }

    private static void assertEnds(String machine, Optional<DrainAction> drain) {
        DrainAction.End end = (DrainAction.End) drain.orElseThrow();
        assertEquals(machine, end.maintenance());
        assertTrue(end.stay(), end.why());
    }

    @Test
    void of_several_machines_one_goes_after_the_other() {
        List<Leaving> all = List.of(cordoned("a", 10), cordoned("b", 11), cordoned("c", 12));
        assertEquals(begins("c"), next(all, List.of()));
        assertEquals(Optional.empty(), next(all, List.of(at("c", 29))));
    }

    @Test
    void pods_that_have_left_serve_again_before_those_of_the_next_machine_leave() {
        List<Leaving> all = List.of(cordoned("a", 10), cordoned("b", 11));
        assertEquals(
                Optional.empty(),
                next(all, List.of(gone("b", Pods.UNPLACED, Duration.ofSeconds(9)))),
                "a place may be found");
        assertEquals(
                begins("a"), next(all, List.of(gone("b", Pods.UNPLACED, Duration.ofSeconds(10)))), "there is none");
        assertEquals(Optional.empty(), next(all, List.of(gone("b", Pods.ARRIVING, Duration.ofMinutes(14)))));
        assertEquals(
                begins("a"),
                next(all, List.of(gone("b", Pods.ARRIVING, Duration.ofMinutes(15)))),
                "it is not ready for so long");
        assertEnds("b", next(all, List.of(gone("b", Pods.ELSEWHERE, Duration.ofSeconds(5)))));
    }

    @Test
    void a_worker_without_evictions_gives_its_turn_to_the_next_and_gets_another() {
        List<Leaving> all = List.of(cordoned("a", 100), cordoned("b", 100));
        assertEquals("a", ((DrainAction.End) next(all, List.of(at("a", 30))).orElseThrow()).maintenance());
        assertEquals(begins("b"), next(List.of(waited(cordoned("a", 101), 1), cordoned("b", 101)), List.of()));
        assertEquals(
                begins("a"), next(List.of(waited(cordoned("a", 140), 40), waited(cordoned("b", 140), 1)), List.of()));
    }

    @Test
    void a_maintenance_keeps_its_turn_while_no_other_worker_waits() {
        assertEquals(Optional.empty(), next(List.of(cordoned("a", 9999)), List.of(at("a", 9999))));
    }

    @Test
    void one_that_a_person_has_deleted_is_not_made_again_before_the_cordon_is_over() {
        assertEquals(
                Optional.empty(), DrainPlanner.next(List.of(cordoned("a", 100)), List.of(), Set.of("a"), CORDON_FOR));
        assertEquals(
                Optional.of(new DrainAction.Forget("a")),
                DrainPlanner.next(List.of(), List.of(), Set.of("a"), CORDON_FOR));
        assertEquals(
                Optional.empty(),
                next(List.of(waited(cordoned("a", 100), 1)), List.of()),
                "it is not known yet who has ended it");
    }

    @Test
    void nothing_begins_while_one_is_ending() {
        Running ending = new Running("a", "a", Duration.ZERO, Pods.HERE, Duration.ZERO, true);
        assertEquals(Optional.empty(), next(List.of(cordoned("a", 100), cordoned("b", 100)), List.of(ending)));
    }
}
