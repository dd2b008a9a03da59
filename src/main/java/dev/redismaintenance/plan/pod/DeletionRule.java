package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.VolumeMount;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.DeletionVerdict.AfterFailover;
import dev.redismaintenance.plan.pod.DeletionVerdict.KeysStay;
import dev.redismaintenance.plan.pod.DeletionVerdict.Later;
import dev.redismaintenance.plan.pod.DeletionVerdict.Refused;
import dev.redismaintenance.plan.pod.DeletionVerdict.Regardless;
import dev.redismaintenance.plan.pod.DeletionVerdict.Released;
import java.util.Optional;

/**
 * Applies the release decision of an eviction to a deletion, a resize or a scale-down. {@link ReleasePlanner} says
 * whether the cluster can do without the pod. If it cannot, this class says what follows, because the operator copies
 * no data for such a request. The webhook and the maintenance both ask this pure function.
 */
public record DeletionRule(Situation s, PendingDeletion deletion) {

    /** Returns empty unless the request is a deletion, a resize or a scale-down. */
    public static Optional<DeletionRule> of(Situation s) {
        return s.automatic().flatMap(AutomaticRequest::deletion).map(deletion -> new DeletionRule(s, deletion));
    }

    public DeletionVerdict verdict() {
        ReleaseDecision release = ReleasePlanner.decide(s, ReleaseRequest.prepared());
        // A scale-down cannot be undone, so the word of the other nodes is not enough for a server that runs.
        if (release.granted() && !(deletion.isScaleDown() && turnsOperatorAway())) {
            return new Released();
        }
        if (deletion.overdue()) {
            return new Regardless("the scheduler or a taint cannot wait any longer");
        }
        if (s.target().filter(Member::reachable).isEmpty()) {
            return ofUnread(release.cost());
        }
        Optional<Member> replica = new DeletionFailover(s, deletion).target();
        if (replica.isPresent()) {
            return new AfterFailover(replica.get());
        }
        Optional<String> awaited = new ReturningCopies(s, deletion).awaited(release.cost());
        if (awaited.isPresent()) {
            return new Later(advice().toWait(awaited.get()));
        }
        return ofNeeded(release.cost(), advice().need(release.cost()));
    }

    /**
     * Returns the verdict for a primary whose failover has turned out to be impossible.
     *
     * @param cause a clause that follows "because"
     */
    public DeletionVerdict withoutFailover(String cause) {
        return ofNeeded(DeletionCost.ELECTION, cause);
    }

    /**
     * Returns the verdict in place of {@code kept}, if the pod's successor may not find the files of its claim.
     *
     * @param why a clause
     */
    public DeletionVerdict withoutClaim(KeysStay kept, String why) {
        return new Refused(advice().toEvict(kept.cause() + ", and " + why));
    }

    private boolean turnsOperatorAway() {
        return s.trouble()
                .filter(cause -> !cause.noAnswer() && cause.reason() != Reason.NotAClusterMember)
                .filter(cause -> s.pod().filter(PodFacts::containerIsDown).isEmpty())
                .isPresent();
    }

    private DeletionVerdict ofUnread(DeletionCost cost) {
        if (cost == DeletionCost.VOLUME || hangs()) {
            return ofDown(cost);
        }
        Optional<Trouble> trouble = s.trouble();
        if (trouble.filter(cause -> cause.reason() == Reason.ServerLoading).isPresent()) {
            return new Later(advice().toWait("its server is loading its data"));
        }
        if (!s.view().blind() && trouble.map(Trouble::noAnswer).orElse(true)) {
            return new Later(advice().toWait("its server does not answer, but another node still has contact with it"));
        }
        return new Refused(trouble.map(cause -> "the operator cannot read its server: " + cause.message())
                .orElseGet(() -> advice().toEvict("the operator cannot read its cluster")));
    }

    /** Returns the verdict for a server that is down or hangs. Its deletion may be the repair, but must keep its data. */
    private DeletionVerdict ofDown(DeletionCost cost) {
        if (deletion.isScaleDown()) {
            return new Refused(
                    advice().toScaleUp("its server is down, and " + DeletionCostText.of(s, DeletionCost.VOLUME)));
        }
        if (DeletionCost.areShardsServed(s)
                || s.pod().filter(pod -> losesData(pod, cost)).isEmpty()) {
            return new Regardless("its server is down or hangs");
        }
        return DeletionCost.mayHaveLastCopy(s)
                ? new Refused(advice().toRevive())
                : new Later(advice().toWait("its server is down or hangs, and no replica has taken over yet"));
    }

    /** A restart in place keeps every volume, and takes nothing from a server that has already stopped. */
    private boolean losesData(PodFacts pod, DeletionCost cost) {
        boolean inPlace = deletion.kind() == StopRequest.Kind.Resize;
        if (cost == DeletionCost.VOLUME || s.target().isEmpty()) {
            return !inPlace && DownServerFiles.endWithPod(s.view(), pod);
        }
        boolean keepsFiles = inPlace ? pod.reach().container().writesVolume() : DownServerFiles.outlastPod(pod);
        return !keepsFiles || !SavedKeys.mayAppend(s.view());
    }

    /**
     * Returns whether the server hangs. Its silence is not enough, because a server that is busy, or that is cut off
     * from the operator's worker, still has its keys. All other nodes, or the kubelet, must have noticed it too.
     */
    private boolean hangs() {
        if (s.trouble().filter(Trouble::noAnswer).isEmpty() || s.view().blind()) {
            return false;
        }
        return s.target()
                .map(s.view()::suspectedByAll)
                .orElseGet(() -> s.pod().filter(PodFacts::ready).isEmpty());
    }

    /** Returns the verdict for a running server that the cluster needs, and will go on needing. */
    private DeletionVerdict ofNeeded(DeletionCost cost, String cause) {
        Member node = s.target().orElseThrow();
        if (cost == DeletionCost.PRIMARY_CRASH) {
            return new Refused(cause);
        }
        if (deletion.isScaleDown()) {
            return new Refused(advice().toMoveSlots(cause));
        }
        boolean hasNothing = !DeletionFailover.isPrimary(s)
                && node.report().filter(report -> report.keys() == 0).isPresent();
        if (cost == DeletionCost.WRITES || hasNothing) {
            return new KeysStay(cause, Optional.empty());
        }
        if (node.emptyPrimary()) {
            // Valkey deletes such keys when it loads its files (verifyClusterConfigWithData).
            return new Refused(advice().toCopyKeys());
        }
        boolean inPlace = deletion.kind() == StopRequest.Kind.Resize;
        Optional<VolumeMount> volume = SavedKeys.volumeOf(node).filter(mount -> inPlace || mount.followsPod());
        if (volume.isEmpty()) {
            return new Refused(advice().toEvict(cause + ", and " + SavedKeys.whyNotKept(node)));
        }
        // Servers that all restart at once return with addresses that none of them knows, and stay apart.
        return deletion.absences().stream()
                .filter(PendingDeletion.Absence::restarts)
                .findFirst()
                .<DeletionVerdict>map(first -> new Later(advice().toWait("pod " + first.pod() + " restarts first")))
                .orElseGet(() -> new KeysStay(cause, volume.get().claim().filter(claim -> !inPlace)));
    }

    private DeletionAdvice advice() {
        return new DeletionAdvice(s, deletion);
    }
}
