package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.PendingDeletion.Phase;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.replica.Candidates;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Plans the failover before a deletion, a resize or a scale-down. The server stops within seconds whatever is decided
 * here. Without the failover, an election would promote a replica anyway, and could lose writes. The failover therefore
 * waits for no other maintenance and skips the safety checks; this class checks only that the failover can succeed. No
 * data is copied, and the pod gets no maintenance label before its server has stopped.
 */
public final class DeletionPlanner {

    private final Situation s;
    private final PendingDeletion deletion;

    private DeletionPlanner(Situation situation, PendingDeletion deletion) {
        this.s = situation;
        this.deletion = deletion;
    }

    /** Returns empty unless the request is a deletion, a resize or a scale-down. */
    public static Optional<DeletionPlanner> of(Situation s) {
        return s.automatic().flatMap(AutomaticRequest::deletion).map(deletion -> new DeletionPlanner(s, deletion));
    }

    /**
     * Returns whether the failover has succeeded and the server has stopped since. What remains is to join the
     * restarted server to the cluster, as after an eviction.
     */
    boolean isOver() {
        return deletion.phase() == Phase.STOPPED && s.begun() && !isPrimary();
    }

    /**
     * Returns whether the node owns slots. The server's report about itself counts too, because the other nodes learn
     * of a failover later.
     */
    public boolean isPrimary() {
        return s.target()
                .filter(node -> node.voter()
                        || node.report().filter(r -> !r.own().slots().isEmpty()).isPresent())
                .isPresent();
    }

    /** Returns whether an earlier maintenance is returning this pod to service, and could promote it at any moment. */
    public boolean mayBePromoted() {
        return s.mark().filter(mark -> mark.open()).isPresent()
                && s.target().filter(Member::reachable).isPresent();
    }

    /**
     * Returns the replica that is in sync and can take over. As a last resort, this can be a replica that is also about
     * to stop. Once that replica is the primary, the webhook refuses its eviction again.
     */
    public Optional<Member> replacement() {
        Set<NodeId> gone = new HashSet<>(s.released());
        gone.addAll(deletion.removed());
        return s.target()
                .filter(node -> node.voter() && node.reachable())
                .flatMap(primary -> new Candidates(s, primary, gone, true)
                        .best(replica -> true)
                        .filter(Member::inSync)
                        .or(() -> new Candidates(s, primary, deletion.removed(), true).lastResort(this::staysForNow)));
    }

    private boolean staysForNow(PodFacts pod) {
        return !pod.leave().drainable() || (!deletion.removed().isEmpty() && awaitsUpdate(pod));
    }

    /**
     * Returns whether a rolling update is waiting to replace the pod. Such a pod outlives a scale-down, because the
     * StatefulSet controller updates no pod before its scale-down is over ({@code updateStatefulSet}).
     */
    private static boolean awaitsUpdate(PodFacts pod) {
        return pod.leave()
                .request()
                .filter(request -> request.kind() == StopRequest.Kind.Update)
                .isPresent();
    }

    /**
     * Returns a replica of this primary that is in another maintenance, and so could take over once that maintenance
     * ends. Replicas that a scale-down or an update is about to stop are left out.
     */
    public Optional<Member> replicaInMaintenance() {
        return s.target().filter(Member::voter).stream()
                .flatMap(primary -> s.view().replicasOf(primary.id()).stream())
                .filter(replica -> !deletion.removed().contains(replica.id()))
                .filter(replica ->
                        replica.pod().filter(DeletionPlanner::awaitsUpdate).isEmpty())
                .filter(replica -> s.peers().stream()
                        .anyMatch(peer -> peer.begun() && peer.node().equals(Optional.of(replica.id()))))
                .findFirst();
    }

    /** Returns why the operator cannot fail over before the pod stops, or empty if nothing prevents that. */
    Optional<Decision> obstacle(String pod) {
        if (deletion.phase() != Phase.WAITING) {
            String what = deletion.phase() == Phase.EXPIRED
                    ? " was not stopped after all"
                    : " has stopped without a handover";
            return Optional.of(
                    Decisions.wait(Reason.WaitingForPod, "pod " + pod + what + ", so this maintenance ends"));
        }
        if (s.target().filter(Member::reachable).isEmpty()) {
            // the server may just have restarted, which the kubelet reports only a moment later
            return Optional.of(
                    s.begun()
                            ? Decisions.wait(Reason.WaitingForPod, "pod " + pod + " does not answer")
                            : Decisions.refuse(
                                    Reason.WaitingForPod,
                                    "pod " + pod + " does not answer, so it stops without a handover"));
        }
        Optional<String> impossible = isPrimary() ? whyNoFailover() : Optional.empty();
        boolean unsettled = !s.view().agreed() && s.remembered().failover().isPresent();
        if (unsettled && (impossible.isPresent() || !isPrimary())) {
            return Optional.of(
                    Decisions.wait(Reason.WaitingForViews, "the nodes do not agree on the result of a failover yet"));
        }
        return impossible.map(
                why -> Decisions.refuse(Reason.NoEligibleReplica, "pod " + pod + " stops without a handover: " + why));
    }

    /**
     * Returns why no failover is possible. A failover during an atomic slot migration of the shard may lose the keys of
     * the migrating slots (valkey#2724).
     */
    private Optional<String> whyNoFailover() {
        ClusterView view = s.view();
        if (replacement().isEmpty()) {
            return Optional.of("no replica that stays is in sync");
        }
        if (DeletionCost.movesSlots(view, s.node().orElseThrow())) {
            return Optional.of("its slots are moving");
        }
        return view.voters().filter(voter -> !voter.failing()).count() < view.quorum()
                ? Optional.of("no majority of the primaries is left to vote")
                : Optional.empty();
    }

    /** Returns the failover, or what it has to wait for. The caller must have checked {@link #obstacle} first. */
    Decision next(String pod) {
        if (!isPrimary()) {
            return Decisions.wait(Reason.WaitingForRelease, "pod " + pod + " owns no slot, and may be stopped");
        }
        // wait for another node's failover to end, because two simultaneous failovers fail (measured)
        if (s.takeovers().stream()
                .anyMatch(other -> other.from().isPresent() && other.to().isEmpty())) {
            return Decisions.wait(Reason.WaitingForHandover, "somebody else's failover is under way");
        }
        Member from = s.target().orElseThrow();
        Member to = replacement().orElseThrow();
        String message = "failing over the shard of " + from.name() + " (slots " + from.slots() + ") to " + to.name()
                + to.pod().map(PodFacts::besides).orElse("");
        return Candidates.notReady(s.view(), from, to)
                .map(why -> Decisions.wait(Reason.WaitingForReplica, why))
                .orElseGet(() -> Decisions.act(new Step.Handover(from.id(), to.id()), Reason.HandingOver, message));
    }

    Set<NodeId> removed() {
        return deletion.removed();
    }
}
