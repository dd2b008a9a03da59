package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.PendingDeletion.Phase;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.replica.Candidates;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Plans the steps before a deletion, a resize or a scale-down: the snapshot, and the failover of a primary. The pod
 * gets no maintenance label before its server has stopped, because a change of the pod would fail the request.
 *
 * <p>The snapshot also gives the pod its turn. It is taken only once {@link DeletionRule} lets the pod go, and from
 * then on the pod counts as terminating for all other requests. So two copies of a shard never rely on each other.
 */
public final class DeletionPlanner {

    private final Situation s;
    private final DeletionRule rule;

    private DeletionPlanner(DeletionRule rule) {
        this.s = rule.s();
        this.rule = rule;
    }

    /** Returns empty unless the request is a deletion, a resize or a scale-down. */
    public static Optional<DeletionPlanner> of(Situation s) {
        return DeletionRule.of(s).map(DeletionPlanner::new);
    }

    /** Returns whether the request has passed, and the node owns no slot. The rest is done as for an eviction. */
    boolean isOver() {
        Phase phase = rule.deletion().phase();
        return (phase == Phase.STOPPED || phase == Phase.DEFERRED) && s.begun() && !isPrimary();
    }

    public boolean isPrimary() {
        return DeletionFailover.isPrimary(s);
    }

    /** Returns whether the pod has a node that a snapshot can record. */
    public boolean isMember() {
        return s.target().filter(node -> !node.isolated() || node.voter()).isPresent();
    }

    /** Returns whether an earlier maintenance is returning this pod to service, and could promote it at any moment. */
    public boolean mayBePromoted() {
        return s.mark().filter(mark -> mark.open()).isPresent()
                && s.target().filter(Member::reachable).isPresent();
    }

    /** @param snapshot returns the step that records the node, or empty if it is recorded */
    Decision next(String pod, Supplier<Optional<Decision>> snapshot) {
        Phase phase = rule.deletion().phase();
        if (phase == Phase.EXPIRED || phase == Phase.STOPPED) {
            String what = phase == Phase.EXPIRED ? " was not stopped after all" : " has stopped without a handover";
            return Decisions.wait(Reason.WaitingForPod, "pod " + pod + what + ", so this maintenance ends");
        }
        DeletionVerdict verdict = rule.verdict();
        boolean unsettled = !s.view().agreed() && s.remembered().failover().isPresent();
        if (unsettled && s.begun() && !(verdict instanceof DeletionVerdict.AfterFailover)) {
            return Decisions.wait(Reason.WaitingForViews, "the nodes do not agree on the result of a failover yet");
        }
        return switch (verdict) {
            case DeletionVerdict.Later(String cause) -> held(pod, cause);
            case DeletionVerdict.Refused(String cause) -> held(pod, cause);
            case DeletionVerdict.AfterFailover(Member replica) -> snapshot.get().orElseGet(() -> failOver(replica));
            case DeletionVerdict.Released() ->
                recorded(pod, snapshot)
                        .orElseGet(() -> Decisions.wait(
                                Reason.WaitingForRelease, "pod " + pod + " owns no slot, and may be stopped"));
            case DeletionVerdict.KeysStay kept ->
                recorded(pod, snapshot).orElseGet(() -> withoutHandover(pod, kept.cause()));
            case DeletionVerdict.Regardless(String cause) ->
                recorded(pod, snapshot).orElseGet(() -> withoutHandover(pod, cause));
        };
    }

    private Optional<Decision> recorded(String pod, Supplier<Optional<Decision>> snapshot) {
        if (s.begun() || isMember()) {
            return snapshot.get();
        }
        return Optional.of(Decisions.refuse(
                Reason.NotAClusterMember, "no cluster lists pod " + pod + ", so there is nothing to record"));
    }

    private static Decision held(String pod, String cause) {
        return Decisions.wait(Reason.WaitingForReplica, "pod " + pod + " must not stop yet, because " + cause);
    }

    private static Decision withoutHandover(String pod, String cause) {
        return Decisions.wait(Reason.WaitingForPod, "pod " + pod + " stops without a handover, because " + cause);
    }

    private Decision failOver(Member to) {
        // wait for another node's failover to end, because two simultaneous failovers fail (measured)
        if (s.takeovers().stream()
                .anyMatch(other -> other.from().isPresent() && other.to().isEmpty())) {
            return Decisions.wait(Reason.WaitingForHandover, "somebody else's failover is under way");
        }
        Member from = s.target().orElseThrow();
        String message = "failing over the shard of " + from.name() + " (slots " + from.slots() + ") to " + to.name()
                + to.pod().map(PodFacts::besides).orElse("");
        return Candidates.prepare(s, from, to)
                .orElseGet(() -> Decisions.act(new Step.Handover(from.id(), to.id()), Reason.HandingOver, message));
    }
}
