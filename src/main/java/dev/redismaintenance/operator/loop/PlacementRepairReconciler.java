package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.gate.OtherOperations;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.KnownClusters;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.operator.observe.PlacementRepairObserver;
import dev.redismaintenance.operator.underway.PendingFailovers;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.repair.ClusterStabilityCheck;
import dev.redismaintenance.plan.repair.RepairDecision;
import dev.redismaintenance.plan.repair.RepairPlanner;
import dev.redismaintenance.plan.repair.RepairReason;
import dev.redismaintenance.plan.repair.RepairSituation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Repairs the placement of a cluster, as one part of a {@link ClusterPass}. It begins no repair while a maintenance or
 * a rolling update affects the cluster. It holds the Lease only for the time of one step, because another process can
 * continue from the stored record. Servers that have lost contact are connected first.
 */
record PlacementRepairReconciler(
        PlacementRepairObserver survey, PlacementRepairStepRunner runner, ClusterReconnector reconnector, Pace pace) {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementRepairReconciler.class);

    /**
     * The time between two passes while a repair changes the cluster. A drain that begins meanwhile waits at most this
     * long until the repair notices it.
     */
    private static final Duration WHILE_CHANGING = Duration.ofSeconds(1);

    private static final Duration WHILE_REFUSED = Duration.ofSeconds(30);

    /** Returns whether the repair has changed the cluster. The maintenances then need a new observation. */
    boolean run(PassContext pass, ClusterMemory cluster, ServerAnswerCache answers, PassResult result) {
        NamespaceMemory namespace = pass.namespace();
        WorkItem item = new WorkItem.Cluster(namespace.name(), cluster);
        boolean changed = false;
        for (PlacementRepairRequest request : survey.kubernetes().repairRequests(namespace.name())) {
            LogContext.begin(namespace.name(), request.report().name());
            try {
                changed |= namespace.itemOf(request.pods()).equals(item)
                        && (reconnector.run(pass, request, answers, result)
                                || (request.report().needsRepair() && repair(pass, cluster, request, answers, result)));
            } catch (KubernetesException e) {
                // A conflict is normal here. The periodic check of the cluster writes the same ProtectedCluster, and
                // the cache may lack the last record of the repair.
                LOG.atLevel(e.conflict() ? Level.DEBUG : Level.WARN)
                        .log("the repair of the cluster tries again: {}", e.getMessage());
                result.again(e.conflict() ? pace.waiting() : pace.refused());
            } catch (RuntimeException e) {
                result.failRepair(e, WHILE_REFUSED);
            } finally {
                LogContext.end();
            }
        }
        return changed;
    }

    private boolean repair(
            PassContext pass,
            ClusterMemory cluster,
            PlacementRepairRequest request,
            ServerAnswerCache answers,
            PassResult result)
            throws KubernetesException {
        NamespaceMemory namespace = pass.namespace();
        PlacementRepairProgress record = request.report().repair();
        Optional<String> busy = survey.busy(namespace.name(), request, pass.requests());
        if (busy.isPresent()
                && record.change().isEmpty()
                && record.recentFailover(pass.now()).isEmpty()) {
            // No retry is scheduled here, because the next periodic check of the cluster asks for a new pass.
            cluster.repair().disturbed();
            return false;
        }
        PlacementRepairObserver.Seen seen = survey.look(namespace.name(), request, busy, answers, pass.now());
        ClusterView view = seen.situation().view();
        if (!view.blind() && !identify(namespace, request, view, pass.now()).equals(cluster)) {
            result.wake(namespace.itemOf(request.pods()));
            return false;
        }
        RepairSituation s = withMemory(seen.situation(), cluster);
        runner.closeEndedSubscribers(namespace, request, seen, cluster);
        RepairDecision decision = new RepairPlanner(s).decide();
        if (decision instanceof RepairDecision.Act act) {
            boolean taken = runner.take(namespace, request, seen, cluster, act);
            result.again(taken ? pace.handover() : WHILE_CHANGING);
            return taken;
        }
        next(decision, s, cluster).ifPresent(result::again);
        return false;
    }

    private static ClusterMemory identify(
            NamespaceMemory namespace, PlacementRepairRequest request, ClusterView view, Instant now) {
        KnownClusters known = namespace.clusters();
        ClusterMemory assumed = request.pods().stream()
                .flatMap(pod -> known.ofPod(pod.name()).stream())
                .findFirst()
                .orElseGet(known::unknown);
        return known.identify(view, Set.of(), assumed, now);
    }

    /**
     * Adds what one reading of the cluster cannot show: which failovers are pending, and for how long the cluster has
     * been stable. A failover that the repair has recorded in the ProtectedCluster is pending too, even if another
     * operator pod has requested it, so that maintenances wait for it.
     */
    private static RepairSituation withMemory(RepairSituation s, ClusterMemory cluster) {
        PendingFailovers failovers = cluster.failovers();
        s.record()
                .recentFailover(s.now())
                .filter(last -> s.view()
                        .member(last.node())
                        .filter(node -> !node.voter())
                        .isPresent())
                .ifPresent(last -> failovers.inherit(RepairPlanner.NAME, last.node(), true, s.view(), last.at()));
        failovers.observe(s.view(), s.now());
        Situation remembered = s.cluster()
                .with(OtherOperations.NONE.after(cluster.foreignFailovers().look(s.view(), s.now())))
                .with(RememberedFacts.ofFailovers(failovers.pending(), failovers.elections()));
        if (ClusterStabilityCheck.disturbance(s).isPresent()) {
            cluster.repair().disturbed();
            return s.with(remembered, Duration.ZERO);
        }
        return s.with(remembered, cluster.repair().rests(ClusterStabilityCheck.fingerprint(s.view()), s.now()));
    }

    private Optional<Duration> next(RepairDecision decision, RepairSituation s, ClusterMemory cluster) {
        if (s.record().change().isPresent() || cluster.repair().hasJustStepped(s.now())) {
            boolean settled =
                    decision instanceof RepairDecision.Done && s.view().agreed();
            return Optional.of(WHILE_CHANGING).filter(delay -> !settled);
        }
        if (decision instanceof RepairDecision.Done) {
            return Optional.empty();
        }
        boolean needsPerson =
                decision.reason() == RepairReason.StepRefused || decision.reason() == RepairReason.StepUndone;
        return Optional.of(needsPerson ? WHILE_REFUSED : pace.refused());
    }
}
