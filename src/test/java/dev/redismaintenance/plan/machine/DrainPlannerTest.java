package dev.redismaintenance.plan.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.machine.DrainPlanner.Leaving;
import dev.redismaintenance.plan.machine.DrainPlanner.PodTurn;
import dev.redismaintenance.plan.machine.DrainPlanner.Pods;
import dev.redismaintenance.plan.machine.DrainPlanner.Running;
import dev.redismaintenance.plan.machine.DrainPlanner.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DrainPlannerTest {
    private static final Duration CORDON_FOR = Duration.ofSeconds(5);
    private static final Duration LONG_AGO = Duration.ofDays(1);
    private static final ClusterId CACHE = new ClusterId(1);
    private static final ClusterId QUEUE = new ClusterId(2);

    private static Leaving leaving(String worker, Signal signal, boolean certain, int seconds, Duration waited) {
        return new Leaving(
                new DrainTarget.Worker(worker),
                "why",
                signal,
                certain,
                Duration.ofSeconds(seconds),
                true,
                waited,
                Set.of(CACHE),
                false);
    }

    private static Leaving cordoned(String worker, int seconds) {
        return leaving(worker, Signal.REQUEST, false, seconds, LONG_AGO);
    }

    private static Leaving tainted(String worker) {
        return leaving(worker, Signal.ANNOUNCEMENT, true, 0, LONG_AGO);
    }

    private static Leaving evicted(String name) {
        return leaving(name, Signal.EVICTION, true, 0, LONG_AGO);
    }

    private static Running running(String worker, Duration time, Pods pods, PodTurn... turns) {
        return new Running(
                worker,
                new DrainTarget.Worker(worker),
                time,
                time,
                pods,
                time,
                false,
                0,
                "it is over",
                List.of(turns),
                Set.of());
    }

    private static Running released(String worker, int quiet) {
        return running(
                worker,
                Duration.ofSeconds(quiet),
                Pods.HERE,
                new PodTurn(worker + "-0", CACHE, false, true, Pods.HERE, false));
    }

    private static Running waiting(String worker, ClusterId cluster) {
        return running(worker, Duration.ZERO, Pods.HERE, new PodTurn(worker, cluster, true, false, Pods.HERE, false));
    }

    private static Running gone(String worker, Pods where, Duration away) {
        return running(worker, away, where, new PodTurn(worker + "-0", CACHE, false, true, where, false));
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
        Leaving empty = new Leaving(
                new DrainTarget.Worker("a"), "", Signal.REQUEST, true, LONG_AGO, false, LONG_AGO, Set.of(), false);
        assertEquals(List.of(), next(List.of(empty)));
    }

    @Test
    void it_ends_when_the_worker_is_schedulable_again_or_gone() {
        assertEnds("a", false, next(List.of(), released("a", 0)));
    }

    @Test
    void it_ends_when_all_its_pods_run_elsewhere_and_the_worker_does_not_come_back() {
        Running moved = gone("a", Pods.ELSEWHERE, Duration.ofMinutes(14));
        assertEquals(List.of(), next(List.of(cordoned("a", 60)), moved), "it may be back soon");
        assertEnds("a", true, next(List.of(cordoned("a", 60)), gone("a", Pods.ELSEWHERE, Duration.ofMinutes(15))));
        assertEnds("a", true, next(List.of(tainted("a")), moved));
    }

    @Test
    void several_workers_begin_at_once_and_the_oldest_cordon_comes_first() {
        List<Leaving> all = List.of(cordoned("a", 10), cordoned("b", 11), cordoned("c", 12));
        assertEquals(begins("c", "b", "a"), next(all));
        assertEquals(begins("b", "a"), next(all, released("c", 29)));
    }

    @Test
    void a_pod_that_has_left_is_awaited_for_a_bounded_time() {
        assertTrue(Pods.UNPLACED.areAwaited(Duration.ofSeconds(9)), "a place may be found");
        assertFalse(Pods.UNPLACED.areAwaited(Duration.ofSeconds(10)), "there is none");
        assertTrue(Pods.ARRIVING.areAwaited(Duration.ofMinutes(14)));
        assertFalse(Pods.ARRIVING.areAwaited(Duration.ofMinutes(15)), "it is not ready for so long");
    }

    @Test
    void pods_that_run_elsewhere_serve_again_when_a_pod_of_their_cluster_waits() {
        List<Leaving> all = List.of(cordoned("a", 10), cordoned("b", 11));
        Running moved = gone("b", Pods.ELSEWHERE, Duration.ofSeconds(5));
        assertEnds("b", true, next(all, moved, waiting("a", CACHE)));
        assertEquals(List.of(), next(all, moved, waiting("a", QUEUE)));
    }

    @Test
    void a_cluster_that_is_stuck_on_a_worker_does_not_keep_the_moved_pod_of_another_in_maintenance() {
        Running half = running(
                "b",
                Duration.ZERO,
                Pods.HERE,
                new PodTurn("b-cache-0", CACHE, false, true, Pods.ELSEWHERE, false),
                new PodTurn("b", QUEUE, true, false, Pods.HERE, false));
        assertEnds("b-cache-0", true, next(List.of(cordoned("a", 10), cordoned("b", 11)), half, waiting("a", CACHE)));
    }

    @Test
    void a_worker_without_evictions_gives_its_turn_to_one_that_waits_in_its_cluster_and_gets_another() {
        List<Leaving> all = List.of(cordoned("a", 100), cordoned("b", 100));
        assertEquals(List.of(), next(all, released("a", 29), waiting("b", CACHE)));
        assertEnds("a", false, next(all, released("a", 30), waiting("b", CACHE)));
        assertEquals(List.of(), next(all, released("a", 30), waiting("b", QUEUE)));
        Leaving again = leaving("a", Signal.REQUEST, false, 140, Duration.ofSeconds(2));
        assertEquals(begins("a"), next(List.of(again, cordoned("b", 140)), released("b", 1)));
    }

    @Test
    void a_maintenance_keeps_its_turn_while_no_other_worker_waits() {
        assertEquals(List.of(), next(List.of(cordoned("a", 9999)), released("a", 9999)));
    }

    @Test
    void a_taint_takes_no_turn_away_and_makes_way_for_a_real_drain() {
        assertEquals(List.of(), next(List.of(tainted("a"), tainted("b")), released("a", 9999), waiting("b", CACHE)));
        List<Leaving> drained = List.of(tainted("a"), tainted("b"), cordoned("c", 10));
        assertEnds("b", false, next(drained, released("a", 1), waiting("b", CACHE), waiting("c", CACHE)));
        assertEnds("a", false, next(drained, released("a", 30), waiting("c", CACHE)));
    }

    @Test
    void an_eviction_that_is_repeated_each_minute_keeps_its_turn_against_other_evictions_but_not_against_a_drain() {
        assertEquals(List.of(), next(List.of(evicted("a"), evicted("b")), released("a", 89), waiting("b", CACHE)));
        assertEnds("a", false, next(List.of(evicted("a"), evicted("b")), released("a", 90), waiting("b", CACHE)));
        assertEnds("a", false, next(List.of(evicted("a"), cordoned("b", 10)), released("a", 30), waiting("b", CACHE)));
    }

    @Test
    void one_that_a_person_has_deleted_is_not_made_again_before_the_cordon_is_over() {
        assertEquals(List.of(), DrainPlanner.next(List.of(cordoned("a", 100)), List.of(), Set.of("a"), CORDON_FOR));
        assertEquals(
                List.of(new DrainAction.Forget("a")), DrainPlanner.next(List.of(), List.of(), Set.of("a"), CORDON_FOR));
        assertEquals(
                List.of(),
                next(List.of(leaving("a", Signal.REQUEST, false, 100, Duration.ofSeconds(1)))),
                "it is not known yet who has ended it");
    }

    @Test
    void a_worker_gets_no_second_maintenance_while_its_first_is_ending() {
        Running ending = new Running(
                "a",
                new DrainTarget.Worker("a"),
                Duration.ZERO,
                Duration.ZERO,
                Pods.HERE,
                Duration.ZERO,
                true,
                0,
                "",
                List.of(),
                Set.of());
        assertEquals(begins("b"), next(List.of(cordoned("a", 100), cordoned("b", 100)), ending));
    }
}
