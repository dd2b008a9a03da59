package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.PodWorkerPresence;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.member.Membership;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.plan.member.Succession;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the next step for a pod that has moved off the worker of its maintenance.
 *
 * <ol>
 * <li>The pod becomes an ordinary node at once: it joins the cluster, replicates its shard, and loses its maintenance
 *     label. It takes its primary role back only when the maintenance ends.</li>
 * <li>When the former worker is back, the pod enters maintenance once more, so that it can be evicted and return. The
 *     operator accepts a failover for that return, but no copy of the shard. The pod stays where it is if it has a new
 *     node ID, or if somebody else has changed its role ({@link ChangesByOthers}).</li>
 * </ol>
 */
public final class MovedPodPlanner {
    private static final Set<Reason> COPIES = Set.of(
            Reason.CountingSlots,
            Reason.PreparingMove,
            Reason.MovingSlots,
            Reason.MovingReplicaDuty,
            Reason.WaitingForFailedNode);

    private final Situation s;
    private final Request request;

    private MovedPodPlanner(Situation situation, Request request) {
        this.s = situation;
        this.request = request;
    }

    public static Decision decide(Situation situation, Request request) {
        MovedPodPlanner planner = new MovedPodPlanner(situation, request);
        return situation.servesElsewhere() ? planner.serve() : planner.prepareEviction();
    }

    /** Returns the status for a pod that serves on another worker and needs no step at the moment. */
    public static Decision rest(Situation s, Request request) {
        String message = "pod " + request.podName() + " has left worker "
                + s.subject().machine().orElseThrow() + ", and serves elsewhere";
        // the other maintenances wait until this pod is ready, so the message names an unready pod as the cause
        boolean ready = s.pod().filter(pod -> pod.ready() && !pod.terminating()).isPresent();
        String first = s.goesBeforeReturn()
                .filter(peer -> s.subject().presence() == PodWorkerPresence.GOING_HOME)
                .map(peer -> ready ? ". It moves back after " + peer.request() : ". It is not ready yet")
                .orElse("");
        return new Decision.Done(Reason.InMaintenance, message + first, List.of());
    }

    private Decision serve() {
        if (!s.begun()
                || s.otherOnPod().isPresent()
                || s.pod().filter(PodFacts::terminating).isPresent()) {
            return rest(s, request);
        }
        Optional<Decision> step = s.target().filter(Member::reachable).flatMap(this::join);
        // remove the maintenance label even if the pod cannot join the cluster yet. Otherwise there can be a deadlock:
        // joining waits for other maintenances, and they do not accept a labelled pod as a copy of its shard
        return step.filter(Decision::changes).or(this::unmark).or(() -> step).orElseGet(() -> rest(s, request));
    }

    private Optional<Decision> join(Member node) {
        Recorded recorded = s.recorded().orElseThrow();
        Succession succession = new Succession(s, recorded);
        if (!recorded.placement().node().equals(node.id())) {
            return Optional.of(succession.claim(request.podName()));
        }
        if (ChangesByOthers.removed(s)) {
            return Optional.empty();
        }
        return Reunion.next(s)
                .or(() -> Membership.mend(s, node.id()))
                .or(succession::goOn)
                .or(() -> SnapshotShardFinder.rejoin(s, node));
    }

    private Optional<Decision> unmark() {
        return s.mark()
                .map(mark -> Decisions.act(
                        new Step.RemoveMark(),
                        Reason.Reopening,
                        "putting pod " + request.podName() + " back into service"));
    }

    private Decision prepareEviction() {
        if (s.recorded().filter(recorded -> !recorded.predecessors().isEmpty()).isPresent()) {
            return Decisions.refuse(Reason.StaysElsewhere, "it has another node ID than on its old worker");
        }
        if (ChangesByOthers.exist(s) || wasPromotedByOthers()) {
            return Decisions.refuse(
                    Reason.StaysElsewhere, "its role has changed since it left, and a restart could undo that");
        }
        Request move = request.in(MaintenanceScope.MOVE);
        Decision next = ReadyConditionGuard.apply(EnterPlanner.decide(s, move), s, move);
        return COPIES.contains(next.reason())
                ? Decisions.refuse(Reason.NoEligibleReplica, "it has become a primary, and no replica can take over")
                : next;
    }

    /**
     * Returns whether a former replica has become a primary outside any maintenance, for example in an election.
     * Evicting the pod to move it back would undo that promotion for good. A promotion by another maintenance does not
     * matter, because that maintenance reverses it anyway.
     */
    private boolean wasPromotedByOthers() {
        Optional<Member> primary = s.target().filter(Member::voter);
        return primary.isPresent()
                && s.recorded()
                        .filter(recorded -> recorded.placement().own().role() == Role.REPLICA)
                        .isPresent()
                && s.peers().stream().noneMatch(peer -> peer.begun() && mayBeOfShard(peer, primary.get()));
    }

    private boolean mayBeOfShard(Peer peer, Member primary) {
        return peer.node()
                .flatMap(s.view()::primaryOf)
                .filter(other -> other.voter() && !other.id().equals(primary.id()))
                .isEmpty();
    }
}
