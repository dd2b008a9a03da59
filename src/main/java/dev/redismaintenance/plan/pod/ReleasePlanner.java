package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.plan.Hold;
import dev.redismaintenance.plan.Situation;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * Decides between hold and release. The label, the webhook's answer, {@code Ready} and {@code Drainable} all come from this pure function.
 *
 * <ol>
 * <li>A pod that the cluster needs is held, and so is one of which that is unknown ({@link DeletionCost}).</li>
 * <li>A pod whose maintenance has done its work is released.</li>
 * <li>A release lasts while the first rule allows it, and the pod is still to leave.</li>
 * <li>A hold has to protect something. So the webhook's pods are also released if their maintenance does not advance.</li>
 * </ol>
 */
public final class ReleasePlanner {

    private ReleasePlanner() {}

    public static Release decide(Situation s, ReleaseRequest request) {
        DeletionCost cost = DeletionCost.of(s);
        return new Release(cause(s, request, cost), cost);
    }

    private static Release.Cause cause(Situation s, ReleaseRequest request, DeletionCost cost) {
        if (!isAcceptable(s, request, cost)) {
            return Release.Cause.NEEDED;
        }
        if (request.progress() == ReleaseRequest.Progress.PREPARED) {
            return Release.Cause.PREPARED;
        }
        if (request.progress() == ReleaseRequest.Progress.ENDING
                || s.mark().filter(Mark::open).isPresent()) {
            return Release.Cause.IN_SERVICE;
        }
        boolean stalled = request.progress() == ReleaseRequest.Progress.STALLED;
        DisruptionApproval approval = s.pod().map(PodFacts::leave).orElse(DisruptionApproval.NONE);
        // without the webhook, the label says that the safety checks pass
        if (approval.released() && (!stalled || request.kind().isPresent() || approval.unneeded())) {
            return Release.Cause.CONFIRMED;
        }
        return request.kind().isPresent() ? withoutMaintenance(s, request, cost) : Release.Cause.AWAITS_MAINTENANCE;
    }

    /**
     * An update keeps the volume claims but no emptyDir, and may be what repairs a server whose container a script keeps running. The
     * webhook does not hold a container that crashes. An override of the checks never stops a primary.
     */
    private static boolean isAcceptable(Situation s, ReleaseRequest request, DeletionCost cost) {
        boolean repairs = cost == DeletionCost.VOLUME
                && request.is(LeaveRequest.Kind.Update)
                && s.pod()
                        .map(PodFacts::reach)
                        .filter(server -> server.started().isPresent() && !server.restartsWithData())
                        .isPresent();
        boolean overridden = s.target().filter(Member::voter).isEmpty()
                && !s.view().blind()
                && !Collections.disjoint(
                        s.rights().overrides().gates(), Set.of(GateName.RedundancyKept, GateName.ClusterHealthy));
        return cost.isHarmless() || repairs || overridden;
    }

    private static Release.Cause withoutMaintenance(Situation s, ReleaseRequest request, DeletionCost cost) {
        if (DeletionCost.isNoClusterNode(s)) {
            return Release.Cause.UNNEEDED;
        }
        if (!request.isSteady() || s.remembered().failover().isPresent()) {
            return Release.Cause.AWAITS_MAINTENANCE;
        }
        if (cost == DeletionCost.NOTHING || cost == DeletionCost.VOLUME) {
            return Release.Cause.UNNEEDED;
        }
        boolean stalled = request.progress() == ReleaseRequest.Progress.STALLED && request.hold() != Hold.TURN;
        if (!stalled || cost != DeletionCost.COPY || staysForPrimary(s, request)) {
            return Release.Cause.AWAITS_MAINTENANCE;
        }
        return request.is(LeaveRequest.Kind.Update) && updatedWithoutCopy(s).isPresent()
                ? Release.Cause.AWAITS_COPY
                : Release.Cause.UNNEEDED;
    }

    /**
     * A drain that a primary holds up gains nothing from a replica's eviction, and a local volume would keep that copy down meanwhile. The
     * exception is a replica that its primary waits for.
     */
    private static boolean staysForPrimary(Situation s, ReleaseRequest request) {
        return request.is(LeaveRequest.Kind.Drain)
                && !s.subject().movesFirst()
                && s.pod().flatMap(PodFacts::kubernetesNode).stream()
                        .flatMap(worker -> s.view().onMachine(worker).stream())
                        .flatMap(id -> s.view().member(id).stream())
                        .anyMatch(Member::voter);
    }

    /** Returns a replica that the update has replaced, and that has no copy although its primary works. A bad update would take all. */
    static Optional<Member> updatedWithoutCopy(Situation s) {
        Optional<Revision> own = s.pod()
                .flatMap(PodFacts::revision)
                .filter(old -> s.target().filter(Member::receivesStream).isPresent());
        Optional<Member> cutOff = TlsSplit.cutOff(s.view());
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
