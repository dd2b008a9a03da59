package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.observe.LiveSnapshot;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.report.PodDecision;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.PatchCommandAdvice;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.FailoverPacing;
import dev.redismaintenance.plan.pod.FullSyncLoop;
import dev.redismaintenance.plan.pod.LeavePlanner;
import dev.redismaintenance.plan.pod.LegacySettingsRestorer;
import dev.redismaintenance.plan.pod.MovedPodPlanner;
import dev.redismaintenance.plan.pod.ReadyConditionGuard;
import dev.redismaintenance.plan.pod.SavePlanner;
import dev.redismaintenance.plan.pod.SnapshotPlanner;
import dev.redismaintenance.plan.pod.UnplannedPromotion;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import dev.redismaintenance.plan.rehearsal.SaveForecast;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * Decides the next step for the maintenance of a pod. It is a pure function: it makes no call and changes no memory.
 *
 * <ol>
 * <li>Settings that only earlier versions of the operator changed are restored first, even if the maintenance has to
 *     wait for something else ({@link LegacySettingsRestorer}).</li>
 * <li>A problem that prevents all work leads to a refusal, unless the resource asks for something that the problem does
 *     not affect.</li>
 * <li>A pod that is no longer on its worker serves where it runs now, or prepares to move back
 *     ({@link MovedPodPlanner}).</li>
 * <li>A dry run simulates all steps to the end ({@link Rehearsal}).</li>
 * <li>{@link EnterPlanner} decides on the way into maintenance, and {@link LeavePlanner} on the return to service. A
 *     snapshot that the user has requested is taken first ({@link SnapshotPlanner}).</li>
 * <li>After a slot migration, the servers save before the pod is released or the maintenance ends
 *     ({@link SavePlanner}).</li>
 * <li>A step that the operator's settings do not allow is refused. During a failover, a step waits
 *     ({@link FailoverPacing}).</li>
 * <li>A pod that needs no further step is evicted if the maintenance of its worker asks for the eviction
 *     ({@link PodEvictionDecider}).</li>
 * </ol>
 */
final class PodDecider {
    private final MaintenanceRequest asked;
    private final Observation seen;
    private final Situation situation;
    private final Optional<ManagingOperator> manager;
    private final OperatorSettings settings;
    private final PodEvictionDecider eviction;
    private final Instant now;

    PodDecider(PodDecisionInput wish, OperatorSettings settings) {
        this.asked = wish.asked();
        this.seen = wish.seen();
        this.situation = wish.situation();
        this.manager = wish.manager();
        this.settings = settings;
        this.eviction = new PodEvictionDecider(wish);
        this.now = wish.now();
    }

    PodDecision decide() {
        PodDecision planned = plan();
        Decision decision =
                asked.wants() && !asked.dryRun() ? eviction.insteadOf(planned.decision()) : planned.decision();
        return planned.with(PatchCommandAdvice.addTo(decision, asked));
    }

    private PodDecision plan() {
        if (seen.live().filter(LiveSnapshot::isOutdated).isPresent() && !asked.dryRun()) {
            return PodDecision.of(Decisions.act(
                    new Step.UpdateRecord(),
                    Reason.TakingSnapshot,
                    "recording the requests of pod " + asked.pod() + " in its snapshot"));
        }
        boolean outOfPatience = situation.remembered().outOfPatience();
        Optional<Decision> upgrade = outOfPatience
                ? Optional.empty()
                : LegacySettingsRestorer.decide(
                        situation, asked.dryRun(), asked.state().byEarlierVersion());
        if (upgrade.isPresent()) {
            return PodDecision.of(upgrade.get());
        }
        Request request = situation.remembered().reverted().replicaRole()
                ? seen.request(now).staying()
                : seen.request(now);
        Optional<Decision> blocked = seen.hindrance(outOfPatience);
        if (blocked.isEmpty() && asked.wants() && situation.hasLeft()) {
            Decision away = asked.dryRun()
                    ? MovedPodPlanner.rest(situation, request)
                    : afterSaves(MovedPodPlanner.decide(situation, request), request);
            return PodDecision.of(FailoverPacing.apply(refuseIfNotAllowed(away), situation, request.name(), now));
        }
        if (blocked.isEmpty() && asked.dryRun()) {
            Rehearsal rehearsal = Rehearsal.of(situation, request, asked.wants());
            // Stop a running slot migration, because someone may have set dryRun in the middle of it.
            return new PodDecision(
                    SaveForecast.refusal(rehearsal).orElseGet(() -> withoutRelease(rehearsal.decision())),
                    Optional.of(rehearsal),
                    situation.slots().moving());
        }
        Optional<Decision> reverted = blocked.isEmpty() ? refusalOfReverted(request) : Optional.empty();
        if (reverted.isPresent()) {
            return PodDecision.of(reverted.get());
        }
        Decision planned = blocked.orElseGet(() -> asked.wants()
                ? ReadyConditionGuard.apply(
                        afterSaves(EnterPlanner.decide(situation, request), request), situation, request)
                : afterSaves(LeavePlanner.decide(situation, request, outOfPatience), request));
        Decision decided = seen.wanted()
                .map(w -> SnapshotPlanner.decide(planned, situation, request, w, seen.blocked()))
                .orElse(planned);
        Decision explained = FullSyncLoop.explain(
                decided,
                situation,
                asked.isStalledBy(Reason.CopyRestarts),
                manager.map(ManagingOperator::abortedSyncWarning));
        Decision paced = FailoverPacing.apply(refuseIfNotAllowed(explained), situation, request.name(), now);
        return new PodDecision(
                namingRevertedSettings(paced),
                Optional.empty(),
                outOfPatience && situation.slots().moving());
    }

    private Decision afterSaves(Decision planned, Request request) {
        return SavePlanner.apply(planned, situation, asked.wants(), asked.wants() || !request.skipShardsRestore());
    }

    /**
     * Keeps a dry run from reporting {@code Ready=True} only because another NodeMaintenance has already taken the pod
     * out of service. A user would then shut the worker down, although the pod serves again as soon as that other
     * maintenance ends.
     */
    private Decision withoutRelease(Decision rehearsed) {
        boolean watches = situation
                .recorded()
                .filter(r -> asked.wants() && !r.admission().listed())
                .isPresent();
        return watches && rehearsed instanceof Decision.Done
                ? new Decision.Planned(
                        Reason.Planned,
                        "dry run: no step is needed, because another NodeMaintenance has pod "
                                + asked.pod()
                                + " in maintenance. To keep it there when that one ends, set dryRun: false",
                        rehearsed.gates())
                : rehearsed;
    }

    /**
     * Refuses to go on if another program has twice given the node its slots back, or twice removed the pod's
     * maintenance label. Every further attempt to move the slots would copy the whole shard again. Without the label,
     * nobody can tell that the pod is in maintenance.
     */
    private Optional<Decision> refusalOfReverted(Request request) {
        RememberedFacts.Reverted reverted = situation.remembered().reverted();
        if (reverted.slots()) {
            boolean promoted = UnplannedPromotion.since(situation, request).isPresent();
            return Optional.of(refusal(
                    "got slots back twice", promoted ? ", unless the other node of its shard keeps failing" : ""));
        }
        return reverted.label() ? Optional.of(refusal("lost its maintenance label twice", "")) : Optional.empty();
    }

    private Decision refusal(String what, String otherCause) {
        String who = manager.map(m -> "the operator that manages " + m.name()).orElse("an operator of the cluster");
        String how = manager.map(ManagingOperator::howToPause).orElse(ManagingOperator.ANY_PAUSE);
        return Decisions.refuse(
                Reason.UndoneByOthers,
                MessageText.followedBy(
                        "pod " + asked.pod() + " " + what + ", most likely by " + who + otherCause
                                + ". Pause that operator, " + how,
                        "To continue, change this NodeMaintenance, for example with reason: paused"));
    }

    /**
     * Adds the server settings that another program keeps reverting to the message. These settings guard only against
     * rare events, so the node stays in maintenance without them.
     */
    private Decision namingRevertedSettings(Decision decided) {
        Set<String> changed = situation.remembered().reverted().settings();
        return changed.isEmpty() || decided.reason() != Reason.InMaintenance
                ? decided
                : new Decision.Done(
                        decided.reason(),
                        decided.message() + "; another program has changed " + String.join(" and ", changed)
                                + " back twice, so the operator no longer sets it",
                        decided.gates());
    }

    private Decision refuseIfNotAllowed(Decision planned) {
        return Reunion.ifAllowed(planned, situation, settings.healRestartedClusters());
    }
}
