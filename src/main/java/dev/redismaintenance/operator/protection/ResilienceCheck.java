package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.WorkerLoss;
import dev.redismaintenance.plan.repair.PlacementRepairSearch;
import dev.redismaintenance.plan.repair.RepairAdvice;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Judges whether a cluster survives the failure of any one worker, and of any one zone. This is a pure function. */
final class ResilienceCheck {
    private ResilienceCheck() {}

    /**
     * Returns the view with each former primary shown as the replica that it reports itself to be. After a failover,
     * the other nodes list the former primary as an empty primary until it has told each of them its new role.
     */
    static ClusterView withOwnRoles(ClusterView view) {
        ClusterView corrected = view;
        for (Member node : view.all()) {
            Optional<NodeId> primary = node.report()
                    .flatMap(report -> report.own().primary())
                    .filter(id -> node.emptyPrimary()
                            && view.member(id).filter(Member::voter).isPresent());
            corrected = primary.isPresent() ? corrected.afterReplicate(node.id(), primary) : corrected;
        }
        return corrected;
    }

    private static boolean hasRisk(List<Position> nodes, List<FailureDomain> domains) {
        return domains.stream()
                .anyMatch(domain -> !WorkerLoss.worstFirst(nodes, domain).isEmpty());
    }

    /**
     * @param manager the resource of another operator that manages the cluster
     * @param repairs whether this operator repairs the placement itself. The message then has no commands, because a
     *     user who ran them would interfere with the repair
     */
    static ConditionResult of(ClusterView view, Optional<String> manager, boolean repairs) {
        if (view.blind() || view.voters().findAny().isEmpty()) {
            return ConditionResult.of(ProtectionReason.ClusterUnread);
        }
        List<FailureDomain> domains = FailureDomain.all(view);
        Set<NodeId> idle =
                view.all().stream().filter(m -> !works(view, m)).map(Member::id).collect(Collectors.toSet());
        List<Position> all = WorkerLoss.positions(view);
        List<Position> working =
                all.stream().filter(node -> !idle.contains(node.id())).toList();
        boolean primaryDown = view.voters().anyMatch(voter -> idle.contains(voter.id()));
        Optional<ConditionResult> misplaced = domains.stream()
                .flatMap(domain -> placement(view, domain, manager, repairs).stream())
                .findFirst();
        // Report a missing primary or replica before a bad spread over the workers, because the spread cannot be judged
        // reliably then. The worker of a node that is down may be unknown, and a new cluster's roles may change.
        boolean lacks = primaryDown || hasRisk(working, domains);
        List<Member> missing = view.all().stream()
                .filter(m -> idle.contains(m.id()) && (m.voter() || m.role() == Role.REPLICA))
                .sorted(Comparator.comparing(Member::name))
                .toList();
        if (lacks && !missing.isEmpty()) {
            ProtectionReason reason = ProtectionReason.CopyMissing;
            return new ConditionResult(
                    reason.status(),
                    reason.name(),
                    reason.sentence() + " This concerns "
                            + Plural.some(missing.stream().map(Member::name).toList()) + ". "
                            + repair(view, missing.getFirst()));
        }
        return misplaced.orElseGet(() -> ConditionResult.of(
                domains.size() > 1 ? ProtectionReason.SurvivesZone : ProtectionReason.SurvivesWorker));
    }

    /** Returns the next step for a node that does not work. */
    private static String repair(ClusterView view, Member node) {
        Optional<Member> primary = view.primaryOf(node.id()).filter(other -> node.role() == Role.REPLICA);
        if (node.pod().isEmpty()) {
            return "No running pod has that node. Start its pod again. If its files are lost, run CLUSTER FORGET "
                    + node.id().value() + " on each server, and the next verdict says how to replace it.";
        }
        if (!node.reachable()) {
            return "Find out why " + node.name() + " does not answer: kubectl describe pod " + node.name() + " -n "
                    + node.pod().orElseThrow().reach().container().namespace();
        }
        if (primary.filter(own -> TakeoverChecks.promotionDisabled(node, own)).isPresent()) {
            return "Set " + Setting.REPLICA_NO_FAILOVER + " to no on " + node.name() + ", also in its configuration.";
        }
        return primary.flatMap(own -> BrokenReplicationLink.repair(view, node, own))
                .map(why -> "The cause: " + why)
                .orElse("Wait if " + node.name() + " is copying or has just started. Otherwise its log says why.");
    }

    private static boolean works(ClusterView view, Member node) {
        if (node.role() != Role.REPLICA) {
            return node.reachable() && !node.failing();
        }
        return node.receivesStream()
                && !node.failing()
                && view.primaryOf(node.id())
                        .filter(primary -> TakeoverChecks.promotionDisabled(node, primary))
                        .isEmpty();
    }

    private static Optional<ConditionResult> placement(
            ClusterView view, FailureDomain domain, Optional<String> manager, boolean repairs) {
        List<Position> nodes = WorkerLoss.positions(view);
        List<WorkerLoss.Risk> risks = WorkerLoss.worstFirst(nodes, domain);
        if (risks.isEmpty()) {
            return Optional.empty();
        }
        boolean ofShard = !WorkerLoss.ofCopies(nodes, domain).isEmpty();
        ProtectionReason ofWorker = ofShard ? ProtectionReason.ShardOnOneWorker : ProtectionReason.MajorityOnOneWorker;
        ProtectionReason ofZone = ofShard ? ProtectionReason.ShardInOneZone : ProtectionReason.MajorityInOneZone;
        ProtectionReason reason = domain.equals(FailureDomain.WORKER) ? ofWorker : ofZone;
        String named = WorkerLoss.describe(risks);
        String advice = repairs
                ? "The operator repairs this, and the field status.repair has the steps"
                : new RepairAdvice(domain).of(view, PlacementRepairSearch.plan(view, manager.isEmpty()));
        return Optional.of(new ConditionResult(
                reason.status(),
                reason.name(),
                Character.toUpperCase(named.charAt(0)) + named.substring(1) + ". " + advice));
    }
}
