package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.gate.Overrides;
import dev.redismaintenance.gate.Peer.Is;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest.Origin;
import dev.redismaintenance.operator.resource.MaintenanceRequest.State;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainActivity.Demand;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainActivity.Whereabouts;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.machine.DrainAction;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Test;

class MaintenanceOrderTest {
    private final List<MaintenanceRequest> requests = new ArrayList<>();
    private final Map<String, PodFacts> pods = new HashMap<>();
    private final Map<DrainTarget, Demand> demands = new HashMap<>();
    private final Map<String, Whereabouts> whereabouts = new HashMap<>();

    /**
     * Adds an automatic maintenance of a worker with one pod, as the newest of all. Returns the maintenance of that
     * pod.
     */
    private MaintenanceRequest drain(String worker, Signal signal, MaintenanceStage stage) {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setNodeName(worker);
        MaintenanceRequest root = request(worker, spec, Optional.empty(), stage);
        NodeMaintenanceSpec own = new NodeMaintenanceSpec();
        own.setPodName("pod-" + worker);
        MaintenanceRequest pod = stage.servesNothing()
                ? request(worker + "-pod", own, Optional.of(root), stage)
                : root.forPod("pod-" + worker);
        requests.add(pod);
        pods.put(pod.pod(), pod(pod, worker, stage.servesNothing()));
        demands.put(root.target(), new Demand(signal, Duration.ZERO, Duration.ZERO, 0));
        return pod;
    }

    private MaintenanceRequest request(
            String name, NodeMaintenanceSpec spec, Optional<MaintenanceRequest> owner, MaintenanceStage stage) {
        Map<Text, String> texts = stage.servesNothing() ? Map.of(Text.SNAPSHOT, name) : Map.of();
        ProgressRecord progress = new ProgressRecord(1, stage, Optional.empty(), Set.of(), texts);
        return new MaintenanceRequest(
                "ns",
                name,
                name,
                TimeText.of(Instant.ofEpochSecond(requests.size())),
                spec,
                new Origin(
                        true,
                        Optional.of(StopRequest.Kind.Drain),
                        MaintenanceScope.PART,
                        1,
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        Overrides.NONE),
                owner,
                new State(
                        Optional.of(1L),
                        Optional.empty(),
                        false,
                        stage,
                        progress,
                        Set.of(),
                        "",
                        Optional.empty(),
                        false));
    }

    private static PodFacts pod(MaintenanceRequest m, String worker, boolean closed) {
        Optional<Mark> mark =
                Optional.of(new Mark(m.name(), "", "", m.name(), false)).filter(any -> closed);
        return new PodFacts(
                m.pod(),
                m.pod(),
                Optional.empty(),
                Optional.of(worker),
                Optional.empty(),
                true,
                true,
                true,
                false,
                List.of(),
                mark,
                0,
                Optional.empty(),
                InServiceGate.NOT_DECLARED,
                Reach.UNKNOWN,
                Optional.empty(),
                List.of(),
                DisruptionApproval.NONE);
    }

    private void rests(MaintenanceRequest m, int seconds, int fruitless) {
        Duration time = Duration.ofSeconds(seconds);
        demands.compute(m.target(), (target, demand) -> new Demand(demand.signal(), time, time, fruitless));
    }

    private MaintenanceOrder order() {
        return new MaintenanceOrder(
                requests,
                new LiveSnapshotIndex(requests, List.of(), pods),
                pods,
                new DrainActivity(demands, whereabouts));
    }

    private List<String> givingWay() {
        return order().givingWay().stream().map(DrainAction.End::maintenance).toList();
    }

    private boolean goesFirst(MaintenanceRequest other, MaintenanceRequest own) {
        Set<Is> facts = Is.of(Map.of(
                Is.WANTING,
                true,
                Is.BEGUN,
                other.isSaved(),
                Is.SETTLED,
                other.effective().stage().settled()));
        return order().place(other, own, facts, true).contains(Is.BEFORE_WORKER);
    }

    @Test
    void of_two_drains_that_have_not_begun_the_older_goes_first() {
        MaintenanceRequest older = drain("b", Signal.REQUEST, MaintenanceStage.ENTERING);
        MaintenanceRequest younger = drain("a", Signal.REQUEST, MaintenanceStage.ENTERING);

        assertTrue(goesFirst(older, younger));
        assertFalse(goesFirst(younger, older));
    }

    @Test
    void a_real_drain_goes_before_an_older_taint_even_while_it_is_stalled() {
        MaintenanceRequest tainted = drain("a", Signal.ANNOUNCEMENT, MaintenanceStage.ENTERING);
        for (MaintenanceStage stage :
                List.of(MaintenanceStage.ENTERING, MaintenanceStage.QUEUED, MaintenanceStage.STALLED)) {
            MaintenanceRequest drained = drain("b", Signal.REQUEST, stage);

            assertTrue(goesFirst(drained, tainted), stage::name);
            assertFalse(goesFirst(tainted, drained), stage::name);
        }
    }

    @Test
    void a_pod_that_has_left_is_awaited_for_a_bounded_time() {
        MaintenanceRequest gone = drain("a", Signal.REQUEST, MaintenanceStage.RELEASED);
        MaintenanceRequest next = drain("b", Signal.REQUEST, MaintenanceStage.QUEUED);
        BiPredicate<Pods, Integer> awaited = (place, seconds) -> {
            whereabouts.put(gone.uid(), new Whereabouts(place, Duration.ofSeconds(seconds), false));
            return goesFirst(gone, next);
        };

        assertTrue(awaited.test(Pods.UNPLACED, 9), "a place may be found");
        assertFalse(awaited.test(Pods.UNPLACED, 10), "there is none");
        assertTrue(awaited.test(Pods.ARRIVING, 899));
        assertFalse(awaited.test(Pods.ARRIVING, 900), "it is not ready for so long");
    }

    @Test
    void a_worker_without_evictions_gives_its_turn_to_one_that_waits_and_its_next_turn_lasts_twice_as_long() {
        MaintenanceRequest unused = drain("a", Signal.REQUEST, MaintenanceStage.RELEASED);
        drain("b", Signal.REQUEST, MaintenanceStage.QUEUED);

        rests(unused, 29, 0);
        assertEquals(List.of(), givingWay());
        rests(unused, 30, 0);
        assertEquals(List.of("a"), givingWay());
        rests(unused, 59, 1);
        assertEquals(List.of(), givingWay());
        rests(unused, 60, 1);
        assertEquals(List.of("a"), givingWay());
    }

    @Test
    void a_worker_keeps_its_turn_while_no_other_waits_or_only_a_taint_does() {
        rests(drain("a", Signal.REQUEST, MaintenanceStage.RELEASED), 9999, 0);
        assertEquals(List.of(), givingWay());

        drain("b", Signal.ANNOUNCEMENT, MaintenanceStage.QUEUED);
        assertEquals(List.of(), givingWay());
    }

    @Test
    void an_eviction_that_is_repeated_each_minute_keeps_its_turn_against_other_evictions_but_not_against_a_drain() {
        MaintenanceRequest evicted = drain("a", Signal.EVICTION, MaintenanceStage.RELEASED);
        drain("b", Signal.EVICTION, MaintenanceStage.QUEUED);
        rests(evicted, 89, 0);
        assertEquals(List.of(), givingWay());
        rests(evicted, 90, 0);
        assertEquals(List.of("a"), givingWay());

        rests(evicted, 30, 0);
        drain("c", Signal.REQUEST, MaintenanceStage.QUEUED);
        assertEquals(List.of("a"), givingWay());
    }

    @Test
    void a_pod_that_stays_closed_on_another_worker_serves_again_when_a_pod_of_its_cluster_waits() {
        MaintenanceRequest moved = drain("a", Signal.REQUEST, MaintenanceStage.RELEASED);
        whereabouts.put(moved.uid(), new Whereabouts(Pods.ELSEWHERE, Duration.ofSeconds(5), false));
        // The operator does not return a pod to service on another worker if the pod was recreated under another name.
        pods.remove(moved.pod());
        assertEquals(List.of(), givingWay());

        drain("b", Signal.REQUEST, MaintenanceStage.QUEUED);
        assertEquals(List.of("a-pod"), givingWay(), "the other clusters of the worker keep their maintenances");
    }
}
