package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.plan.HoldPurpose;
import dev.redismaintenance.plan.Situation;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * Decides whether a pod may stop (is released) or is held. The pod's label, the webhook's answer, {@code Ready} and
 * {@code Drainable} all come from this pure function.
 *
 * <ol>
 * <li>A pod is held if the cluster needs it, or if the operator cannot tell whether the cluster needs it
 *     ({@link DeletionCost}).</li>
 * <li>A pod whose maintenance has done its work is released.</li>
 * <li>A released pod stays released while the first rule allows that, and while somebody still wants to stop the
 *     pod.</li>
 * <li>Holding a pod has to protect something. A pod that the webhook holds is therefore also released if the cluster
 *     does not need the pod and its maintenance makes no progress.</li>
 * </ol>
 */
public final class ReleasePlanner {

    private ReleasePlanner() {}

    public static ReleaseDecision decide(Situation s, ReleaseRequest request) {
        DeletionCost cost = DeletionCost.of(s);
        return new ReleaseDecision(cause(s, request, cost), cost);
    }

    private static ReleaseDecision.Cause cause(Situation s, ReleaseRequest request, DeletionCost cost) {
        if (!isAcceptable(s, request, cost)) {
            return ReleaseDecision.Cause.NEEDED;
        }
        if (request.progress() == ReleaseRequest.Progress.PREPARED) {
            return ReleaseDecision.Cause.PREPARED;
        }
        if (request.progress() == ReleaseRequest.Progress.ENDING
                || s.mark().filter(Mark::open).isPresent()) {
            return ReleaseDecision.Cause.IN_SERVICE;
        }
        boolean stalled = request.progress() == ReleaseRequest.Progress.STALLED;
        DisruptionApproval approval = s.pod().map(PodFacts::leave).orElse(DisruptionApproval.NONE);
        // a pod that was allowed to stop stays so. The exception is a stalled maintenance whose pod the webhook does
        // not guard: its drainable label promises that the safety checks pass, so it is withdrawn
        if (approval.released() && (!stalled || request.kind().isPresent() || approval.unneeded())) {
            return ReleaseDecision.Cause.CONFIRMED;
        }
        return request.kind().isPresent()
                ? withoutMaintenance(s, request, cost)
                : ReleaseDecision.Cause.AWAITS_MAINTENANCE;
    }

    /**
     * Returns whether the cost of stopping the pod is acceptable. Two cases are accepted beside a harmless cost.
     *
     * <ul>
     * <li>An update may replace a pod whose server is down, because the update may be the repair. The update keeps the
     *     volume claims, but it would lose data in an emptyDir. (The webhook does not hold a crashing container
     *     without an emptyDir at all.)</li>
     * <li>A person has overridden the safety checks. An override never lets a primary with slots stop.</li>
     * </ul>
     */
    private static boolean isAcceptable(Situation s, ReleaseRequest request, DeletionCost cost) {
        boolean repairs = cost == DeletionCost.VOLUME
                && request.is(StopRequest.Kind.Update)
                && s.pod()
                        .filter(pod -> pod.reach().started().isPresent() || DownServerFiles.mayEndWithPod(pod))
                        .filter(pod -> !pod.reach().restartsWithData() && !DownServerFiles.endWithPod(s.view(), pod))
                        .isPresent();
        boolean overridden = s.target().filter(Member::voter).isEmpty()
                && !s.view().blind()
                && !Collections.disjoint(
                        s.rights().overrides().gates(), Set.of(GateName.RedundancyKept, GateName.ClusterHealthy));
        return cost.isHarmless() || repairs || overridden;
    }

    private static ReleaseDecision.Cause withoutMaintenance(Situation s, ReleaseRequest request, DeletionCost cost) {
        if (DeletionCost.isNoClusterNode(s)) {
            return ReleaseDecision.Cause.UNNEEDED;
        }
        if (!request.isSteady() || s.remembered().failover().isPresent()) {
            return ReleaseDecision.Cause.AWAITS_MAINTENANCE;
        }
        if (cost == DeletionCost.NOTHING || cost == DeletionCost.VOLUME) {
            return ReleaseDecision.Cause.UNNEEDED;
        }
        boolean stalled = request.progress() == ReleaseRequest.Progress.STALLED && request.hold() != HoldPurpose.TURN;
        if (!stalled || cost != DeletionCost.COPY || staysForPrimary(s, request)) {
            return ReleaseDecision.Cause.AWAITS_MAINTENANCE;
        }
        return request.is(StopRequest.Kind.Update) && updatedWithoutCopy(s).isPresent()
                ? ReleaseDecision.Cause.AWAITS_COPY
                : ReleaseDecision.Cause.UNNEEDED;
    }

    /**
     * Returns whether a replica should keep running because a primary on the same worker still blocks the drain.
     * Evicting the replica would not speed the drain up, and with a local volume the replica would stay down meanwhile.
     * The exception is a replica that has to move to another worker before it can take over from its primary.
     */
    private static boolean staysForPrimary(Situation s, ReleaseRequest request) {
        return request.is(StopRequest.Kind.Drain)
                && !s.subject().movesFirst()
                && s.pod().flatMap(PodFacts::kubernetesNode).stream()
                        .flatMap(worker -> s.view().onMachine(worker).stream())
                        .flatMap(id -> s.view().member(id).stream())
                        .anyMatch(Member::voter);
    }

    /**
     * Returns a replica that the update has replaced, and that does not replicate although its primary works. The
     * update then has to pause, because a faulty update would otherwise break all replicas.
     */
    static Optional<Member> updatedWithoutCopy(Situation s) {
        Optional<Revision> own = s.pod()
                .flatMap(PodFacts::revision)
                .filter(old -> s.target().filter(Member::receivesStream).isPresent());
        Optional<Member> cutOff = ClusterBusTlsMismatch.cutOff(s.view());
        return own.flatMap(old -> s.view().all().stream()
                .filter(m -> (m.role() == Role.REPLICA && !m.receivesStream()) || cutOff.equals(Optional.of(m)))
                .filter(m -> m.pod()
                        .flatMap(PodFacts::revision)
                        .filter(r -> r.owner().equals(old.owner()) && !r.equals(old))
                        .isPresent())
                .filter(m -> cutOff.equals(Optional.of(m))
                        || s.view()
                                .primaryOf(m.id())
                                .filter(p -> p.voter() && p.reachable())
                                .isPresent())
                .findFirst());
    }
}
