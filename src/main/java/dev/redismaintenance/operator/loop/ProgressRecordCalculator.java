package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.PendingSavesText;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.PendingSaves;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.WorkerPod;
import dev.redismaintenance.plan.machine.WorkerSituation;
import dev.redismaintenance.plan.pod.UnplannedPromotion;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Computes the {@link ProgressRecord} that follows from a decision. This is a pure function. */
record ProgressRecordCalculator(MaintenanceRequest asked, Decision decision, boolean stalled) {

    private static final Set<Reason> AFTER_FAILOVER = Set.of(Reason.WaitingForHandover, Reason.WaitingForViews);
    private static final Set<Reason> EVICTING = Set.of(Reason.EvictingPods, Reason.BudgetRefuses);
    private static final Set<Reason> CLEANING_UP =
            Set.of(Reason.CleaningUp, Reason.ReturningToService, Reason.Restored);
    /**
     * With these reasons, the operator may have failed to read the snapshot of roles and slots that the maintenance
     * still needs. The progress record then keeps the snapshot's name instead of forgetting it.
     */
    private static final Set<Reason> SNAPSHOT_UNSEEN =
            Set.of(Reason.SnapshotMissing, Reason.MissingPermission, Reason.ApiServerRefuses);

    /** Returns the record for a pass that could not observe the cluster. The record keeps its earlier facts. */
    ProgressRecord unobserved() {
        ProgressRecord before = asked.progress();
        return record(false, before.facts(), before.texts());
    }

    ProgressRecord ofPod(Situation s, Request request) {
        ProgressRecord before = asked.progress();
        boolean entering = asked.wants();
        // To move a pod back to its original worker, the operator takes it out of service again and then evicts it.
        // Keep recording the pod as serving until it is out of service, so that it is not evicted too early.
        boolean serves = s.servesElsewhere()
                || s.mark().isEmpty()
                || (before.is(Fact.SERVES) && decision.reason() == Reason.Closing);
        boolean unseen = s.recorded().isEmpty() && SNAPSHOT_UNSEEN.contains(decision.reason());
        Optional<String> snapshot = s.recorded()
                .filter(r -> r.thisActivation() && (r.admission().listed() || !entering || !asked.dryRun()))
                .map(Recorded::snapshot)
                .or(() -> before.get(Text.SNAPSHOT).filter(name -> unseen));
        boolean failover = !asked.dryRun()
                && ((decision instanceof Decision.Act act && act.step() instanceof Step.Handover)
                        || (before.is(Fact.FAILOVER) && AFTER_FAILOVER.contains(decision.reason())));
        // The role of the node is not recorded during a failover, because it keeps changing until the failover is over.
        Optional<Member> slotless = s.target().filter(node -> entering && s.begun() && !failover && !node.voter());
        Set<Fact> facts = ProgressRecord.holding(Map.of(
                Fact.LEFT,
                entering && s.hasLeft(),
                Fact.SERVES,
                entering && s.hasLeft() && serves,
                Fact.REPLICA,
                slotless.filter(node -> node.role() == Role.REPLICA && !s.hasLeft())
                        .isPresent(),
                Fact.FAILOVER,
                failover,
                Fact.BUDGET,
                decision.reason() == Reason.BudgetRefuses,
                Fact.RESTORED,
                !entering
                        && (CLEANING_UP.contains(decision.reason())
                                || (before.is(Fact.RESTORED)
                                        && (decision instanceof Decision.Done
                                                || s.recorded().isEmpty())))));
        PendingSaves unsaved = decision instanceof Decision.Act act
                ? s.slots().unsaved().before(act.step(), s.view())
                : s.slots().unsaved();
        return record(
                s.slots().moving(),
                facts,
                ProgressRecord.present(Map.of(
                        Text.SNAPSHOT, snapshot,
                        Text.UNSAVED, Optional.of(PendingSavesText.write(unsaved)),
                        Text.SINCE,
                                snapshot.map(
                                        name -> s.mark().flatMap(Mark::time).orElse(request.since())),
                        Text.SLOTLESS,
                                slotless.filter(node -> !s.hasLeft())
                                        .map(node -> before.get(Text.SLOTLESS).orElse(request.now())),
                        Text.PROMOTED,
                                UnplannedPromotion.since(s, request)
                                        .filter(time -> entering)
                                        .map(TimeText::of))));
    }

    ProgressRecord ofWorker(WorkerObservation seen) {
        ProgressRecord before = asked.progress();
        WorkerSituation s = seen.situation();
        boolean entering = asked.wants();
        boolean done = decision instanceof Decision.Done;
        boolean begun = before.is(Fact.CLOSED)
                || seen.children().stream().map(MaintenanceRequest::of).anyMatch(MaintenanceRequest::hasBegun);
        boolean undone =
                isReady() && !entering && (before.is(Fact.UNDONE) || decision.reason() != Reason.NotInMaintenance);
        boolean disowns = decision instanceof Decision.Act act && act.step() instanceof Step.DisownCordon;
        boolean leaving = (asked.dryRun() && !done) ? before.is(Fact.LEAVING) : !entering && (!done || undone);
        Set<Fact> facts = ProgressRecord.holding(Map.of(
                Fact.CLOSED,
                done ? entering : begun,
                Fact.UNCORDONED,
                entering
                        && !s.automatic()
                        && s.cordon().filter(c -> !c.unschedulable()).isPresent()
                        && (disowns || done || s.uncordoned()),
                Fact.LEAVING,
                leaving,
                Fact.UNDONE,
                undone));
        String pending = s.parts().stream()
                .filter(part -> !part.begun())
                .map(WorkerPod::pod)
                .collect(Collectors.joining(","));
        boolean moving = s.parts().stream().anyMatch(part -> part.stage() == MaintenanceStage.MOVING_SLOTS);
        return record(moving, facts, ProgressRecord.present(Map.of(Text.PENDING, Optional.of(pending))));
    }

    private boolean isReady() {
        return decision instanceof Decision.Done && decision.reason() != Reason.HeldByOthers;
    }

    private ProgressRecord record(boolean moving, Set<Fact> facts, Map<Text, String> texts) {
        boolean needsPerson = stalled || decision instanceof Decision.Refuse;
        // While the operator evicts a pod, the pod is already out of service. Record the same stage as just before,
        // when it waited for the permission to stop.
        Reason reason = EVICTING.contains(decision.reason()) && !asked.isOfWorker()
                ? Reason.WaitingForRelease
                : decision.reason();
        MaintenanceStage stage =
                MaintenanceStage.of(asked.wants(), asked.dryRun() && !moving, reason, needsPerson, isReady());
        return new ProgressRecord(
                asked.state().generation().orElseThrow(),
                stage,
                Optional.of(decision.reason()).filter(r -> needsPerson),
                facts,
                texts);
    }
}
