package dev.redismaintenance.plan.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.machine.DrainPlanner.Leaving;
import dev.redismaintenance.plan.machine.DrainPlanner.Running;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrainPlannerTest {
    private static final Duration CORDON_FOR = Duration.ofSeconds(5);
    private static final Duration LONG_AGO = Duration.ofDays(1);

    private static Leaving leaving(String worker, boolean certain, int seconds, Duration waited) {
        return new Leaving(
                new DrainTarget.Worker(worker), "why", certain, Duration.ofSeconds(seconds), true, waited, false);
    }

    private static Leaving cordoned(String worker, int seconds) {
        return leaving(worker, false, seconds, LONG_AGO);
    }

    private static Leaving tainted(String worker) {
        return leaving(worker, true, 0, LONG_AGO);
    }

    private static Running released(String worker) {
        return gone(worker, Pods.HERE, Duration.ZERO);
    }

    private static Running gone(String worker, Pods where, Duration away) {
        return new Running(worker, new DrainTarget.Worker(worker), where, away, false, "it is over", List.of());
    }

    private static List<DrainAction> next(List<Leaving> leaving, Running... running) {
        return DrainPlanner.next(leaving, List.of(running), Set.of(), CORDON_FOR);
    }

    private static List<DrainAction> begins(String... workers) {
        return Stream.of(workers)
                .<DrainAction>map(worker -> new DrainAction.Begin(new DrainTarget.Worker(worker), "why", false))
                .toList();
    }

    private static void assertEnds(String maintenance, boolean stay, List<DrainAction> actions) {
        assertEquals(1, actions.size(), actions::toString);
        DrainAction.End end = (DrainAction.End) actions.get(0);
        assertEquals(maintenance, end.maintenance());
        assertEquals(stay, end.stay(), end.why());
    }

    @Test
    void a_maintenance_begins_for_a_worker_that_has_been_cordoned_for_long_enough() {
        assertEquals(List.of(), next(List.of(cordoned("a", 4))));
        assertEquals(begins("a"), next(List.of(cordoned("a", 5))));
    }

    @Test
    void a_removal_is_not_waited_for() {
        assertEquals(begins("a"), next(List.of(tainted("a"))));
    }

    @Test
    void nothing_begins_where_it_is_not_needed() {
        Leaving empty = new Leaving(new DrainTarget.Worker("a"), "", true, LONG_AGO, false, LONG_AGO, false);
        assertEquals(List.of(), next(List.of(empty)));
    }

    @Test
    void it_ends_when_the_worker_is_schedulable_again_or_gone() {
        assertEnds("a", false, next(List.of(), released("a")));
    }

    @Test
    void it_ends_when_all_its_pods_run_elsewhere_and_the_worker_does_not_come_back() {
        Running moved = gone("a", Pods.ELSEWHERE, Duration.ofMinutes(14));
        assertEquals(List.of(), next(List.of(cordoned("a", 60)), moved), "it may be back soon");
        assertEnds("a", true, next(List.of(cordoned("a", 60)), gone("a", Pods.ELSEWHERE, Duration.ofMinutes(15))));
        assertEnds("a", true, next(List.of(tainted("a")), moved));
    }

    @Test
    void several_workers_begin_at_once() {
        List<Leaving> all = List.of(cordoned("a", 10), cordoned("b", 11), cordoned("c", 12));
        assertEquals(begins("a", "b", "c"), next(all));
        assertEquals(begins("a", "b"), next(all, released("c")));
    }

    @Test
    void a_worker_that_has_given_its_turn_up_gets_another_maintenance() {
        Leaving again = leaving("a", false, 140, Duration.ofSeconds(2));
        assertEquals(begins("a"), next(List.of(again, cordoned("b", 140)), released("b")));
    }

    @Test
    void one_that_a_person_has_deleted_is_not_made_again_before_the_cordon_is_over() {
        assertEquals(List.of(), DrainPlanner.next(List.of(cordoned("a", 100)), List.of(), Set.of("a"), CORDON_FOR));
        assertEquals(
                List.of(new DrainAction.Forget("a")), DrainPlanner.next(List.of(), List.of(), Set.of("a"), CORDON_FOR));
        assertEquals(
                List.of(),
                next(List.of(leaving("a", false, 100, Duration.ofSeconds(1)))),
                "it is not known yet who has ended it");
    }

    @Test
    void a_worker_gets_no_second_maintenance_while_its_first_is_ending() {
        Running ending = new Running("a", new DrainTarget.Worker("a"), Pods.HERE, Duration.ZERO, true, "", List.of());
        assertEquals(begins("b"), next(List.of(cordoned("a", 100), cordoned("b", 100)), ending));
    }
}
