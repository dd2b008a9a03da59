package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.member.OutdatedNodeAddresses;
import dev.redismaintenance.plan.pod.FailoverPacing;
import dev.redismaintenance.plan.replica.Candidates;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides the next step of a placement repair, which spreads primaries and replicas over the workers. The planner makes
 * a new plan each time it reads the cluster. Only a swap of replicas that is under way is stored, so that a restarted
 * operator finishes its second move.
 */
public record RepairPlanner(RepairSituation s) {
    /**
     * Identifies the repair in places that otherwise take the name of a NodeMaintenance. The spaces ensure that no
     * resource has this name.
     */
    public static final String NAME = "the repair of the placement";

    private static final int MOST_ATTEMPTS = 2;

    public RepairDecision decide() {
        if (s.record().change().isPresent()) {
            return new ReplicaSwapPlanner(s, s.record().change().get()).decide();
        }
        PlacementRepairProgress remembered = s.currentRecord();
        if (!remembered.equals(s.record())) {
            return new RepairDecision.Act(remembered, Optional.empty(), "The earlier steps are forgotten");
        }
        if (s.busy().isPresent() || s.view().blind()) {
            return waitForRest(ClusterStabilityCheck.disturbance(s).orElseThrow());
        }
        RepairPlan plan = allowed(s.view());
        return plan.changes().isEmpty() ? withoutStep() : next(plan.changes().getFirst());
    }

    /**
     * Describes the remaining steps of the repair for a person. If the placement annotation allows no step, describes
     * the steps that the operator would take with {@code placement=repair}.
     */
    public List<String> steps() {
        Optional<ReplicaSwapPlanner> moves = s.record().change().map(change -> new ReplicaSwapPlanner(s, change));
        ClusterView after = moves.map(ReplicaSwapPlanner::viewAfter).orElse(s.view());
        RepairPlan plan = allowed(after);
        RepairPlan shown = plan.changes().isEmpty()
                ? PlacementRepairSearch.plan(after, s.manager().isEmpty())
                : plan;
        return Stream.concat(moves.stream().flatMap(planner -> planner.steps().stream()), shown.steps().stream())
                .toList();
    }

    private RepairPlan allowed(ClusterView view) {
        return s.mode() == PlacementMode.KEEP
                ? new RepairPlan(List.of(), false)
                : PlacementRepairSearch.plan(view, s.mayCopy());
    }

    private RepairDecision withoutStep() {
        if (!PlacementRepairSearch.isNeeded(s.view())) {
            return new RepairDecision.Done(RepairReason.NotNeeded, "The placement needs no repair");
        }
        if (!s.mayCopy()
                && !PlacementRepairSearch.plan(s.view(), s.manager().isEmpty())
                        .changes()
                        .isEmpty()) {
            return new RepairDecision.Done(
                    RepairReason.OnlyReported,
                    "The operator takes these steps if you set " + PlacementMode.ANNOTATION + "=repair");
        }
        String copies = s.manager()
                .map(name -> ", and the operator that manages " + name + " decides which shard a pod has")
                .orElse(", and no replica can change its shard without harm");
        return ClusterStabilityCheck.disturbance(s)
                .or(() -> ClusterStabilityCheck.unsettled(s.view()))
                .filter(why -> s.mode() != PlacementMode.KEEP)
                .map(RepairPlanner::waitForRest)
                .orElse(new RepairDecision.Done(
                        RepairReason.NoStepHelps, "No failover helps" + copies + ". See the condition Resilient"));
    }

    private RepairDecision next(PlacementChange change) {
        Optional<String> unrest = ClusterStabilityCheck.disturbance(s)
                .or(() -> ClusterStabilityCheck.unsettled(s.view()))
                .or(this::awaitedFailover);
        if (unrest.isPresent()) {
            return waitForRest(unrest.get());
        }
        PlacementRepairProgress.Attempt attempt = attempt(change);
        if (s.record().attempts().stream().filter(attempt::repeats).count() >= MOST_ATTEMPTS) {
            return new RepairDecision.Wait(
                    RepairReason.StepUndone,
                    "This step was undone or has failed twice, so the operator has stopped for a day: "
                            + change.steps().getFirst() + ". To try again earlier, set " + PlacementMode.ANNOTATION
                            + "=keep for a minute");
        }
        RepairDecision decision = switch (change) {
            case PlacementChange.Failover failover -> failOver(failover, attempt);
            case PlacementChange.Copies copies -> begin(copies, attempt);
        };
        Duration rest = ClusterStabilityCheck.before(change, s.view());
        return decision instanceof RepairDecision.Act && s.rested().compareTo(rest) < 0
                ? new RepairDecision.Wait(
                        RepairReason.WaitingForRest,
                        "The repair goes on when the cluster has rested for " + rest.toSeconds() + " s")
                : decision;
    }

    private Optional<String> awaitedFailover() {
        return s.record()
                .recentFailover(s.now())
                .flatMap(last -> s.view().member(last.node()))
                .filter(node -> !node.voter())
                .map(node -> node.name() + " has not taken over yet");
    }

    private PlacementRepairProgress.Attempt attempt(PlacementChange change) {
        Member node = switch (change) {
            case PlacementChange.Failover failover -> failover.to();
            case PlacementChange.Copies copies -> copies.first().node();
        };
        return new PlacementRepairProgress.Attempt(
                change instanceof PlacementChange.Failover,
                node.id(),
                node.report().orElseThrow().runId(),
                s.now());
    }

    /**
     * Returns the step for a failover. If a {@code CLUSTER MEET} has to correct outdated addresses first, that step
     * does not use up one of the failover's limited attempts.
     */
    private RepairDecision failOver(PlacementChange.Failover failover, PlacementRepairProgress.Attempt attempt) {
        Situation cluster = s.cluster();
        Decision checked = OutdatedNodeAddresses.before(cluster, failover.to())
                .orElseGet(() -> Candidates.handOver(
                        cluster,
                        failover.from(),
                        failover.to(),
                        UnavailableNodes.of(Set.of()),
                        failover.from().id(),
                        Reason.RestoringShards,
                        failover.steps().getFirst()));
        Decision paced = FailoverPacing.apply(checked, cluster, NAME, s.now());
        if (paced instanceof Decision.Act act) {
            PlacementRepairProgress record =
                    act.step() instanceof Step.Handover ? s.record().plus(attempt) : s.record();
            return new RepairDecision.Act(record, act.step(), act.message());
        }
        return held(paced);
    }

    /**
     * Checks and records a change of replicas. Both moves are checked before the first move starts, because a refused
     * second move would leave a shard without its replica.
     */
    private RepairDecision begin(PlacementChange.Copies copies, PlacementRepairProgress.Attempt attempt) {
        Situation cluster = s.cluster();
        for (PlacementChange.Attachment one : copies.all()) {
            List<String> lacking = ShardChangeRequirements.lacking(cluster, one.node());
            if (!lacking.isEmpty()) {
                return denied(lacking, one.node());
            }
            Set<NodeId> touched = Stream.concat(Stream.of(one.primary().id()), one.node().primary().stream())
                    .collect(Collectors.toSet());
            Decision checked = Decisions.copy(
                    cluster,
                    one.node(),
                    one.primary(),
                    UnavailableNodes.of(Set.of()),
                    touched,
                    Reason.RestoringShards,
                    one.text());
            if (!(checked instanceof Decision.Act)) {
                return held(checked);
            }
            cluster = cluster.with(cluster.view()
                    .afterReplicate(one.node().id(), Optional.of(one.primary().id())));
        }
        List<Member> pinned = ShardChangeRequirements.toPin(copies);
        for (Member node : pinned) {
            if (Decisions.settingsDenied(cluster, node.id())) {
                return denied(List.of("config|set"), node);
            }
        }
        PlacementRepairProgress.Change change = new PlacementRepairProgress.Change(
                move(copies.first()),
                copies.second().map(this::move),
                PlacementRepairProgress.Phase.PREPARED,
                pinned.stream().map(Member::id).toList(),
                s.now(),
                s.now());
        return new RepairDecision.Act(
                s.record().plus(attempt).with(Optional.of(change)),
                Optional.empty(),
                copies.steps().getFirst());
    }

    private PlacementRepairProgress.Move move(PlacementChange.Attachment attachment) {
        return new PlacementRepairProgress.Move(
                attachment.node().id(),
                ShardChangeRequirements.slotOf(attachment.primary()),
                s.view().primaryOf(attachment.node().id()).filter(Member::voter).map(ShardChangeRequirements::slotOf));
    }

    private static RepairDecision denied(List<String> commands, Member node) {
        return new RepairDecision.Wait(
                RepairReason.StepRefused,
                "The Redis user lacks +" + String.join(" +", commands) + " on " + node.name() + ". Grant that");
    }

    private static RepairDecision held(Decision decision) {
        return decision instanceof Decision.Refuse
                ? new RepairDecision.Wait(RepairReason.StepRefused, "The next step is refused. " + decision.message())
                : new RepairDecision.Wait(RepairReason.Repairing, "The next step waits: " + decision.message());
    }

    private static RepairDecision waitForRest(String why) {
        return new RepairDecision.Wait(RepairReason.WaitingForRest, "The repair waits, because " + why);
    }
}
