package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.api.ProtectedClusterStatus.ClusterCondition;
import dev.redismaintenance.api.ProtectedClusterStatus.Stalled;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.loop.DrainPreview;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.observe.PlacementRepairObserver;
import dev.redismaintenance.operator.observe.RemovedNodeFinder;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.machine.DrainForecast;
import dev.redismaintenance.plan.repair.PlacementRepairSearch;
import dev.redismaintenance.plan.repair.RepairSituation;
import java.time.Clock;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether one Redis cluster serves, is protected, can be drained and would survive the loss of a worker, and writes the
 * result to its ProtectedCluster. The check changes nothing else, so it needs no lock. Several operator pods can run it
 * at once, because a write with an outdated resourceVersion fails.
 */
public record ProtectedClusterCheck(
        Kubernetes kubernetes, ProtectedClusterApi api, DrainPreview preview, DrainSettings settings, Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectedClusterCheck.class);

    /** How a check has ended. */
    enum Result {
        DONE,
        /**
         * The check was skipped because pods are being evicted or returning to service. Its result would be outdated at
         * once, and its queries would slow the drain down.
         */
        POSTPONED,
        /**
         * The check has found for the first time that evictions of the pods are not refused, and has not reported this
         * yet. A second check has to confirm it, because the operator pod that answered the webhook call may not have
         * seen the new annotation yet. The check is also repeated soon while the webhook is starting.
         */
        IN_DOUBT
    }

    /**
     * @param confirming whether this check is to confirm an earlier check that ended {@link Result#IN_DOUBT}
     * @param mayWait whether the status is recent enough for this check to be postponed
     */
    Result run(
            String namespace,
            WorkloadGroup scheduled,
            boolean confirming,
            boolean mayWait,
            FailoverDetector roles,
            WebhookStart webhook)
            throws KubernetesException {
        if (scheduled.workloads().isEmpty()) {
            // Do not delete the ProtectedCluster while two replicas are exchanging their shards. It stores the progress
            // that the operator needs to finish that exchange.
            if (scheduled.repair().change().isPresent()) {
                return Result.POSTPONED;
            }
            api.delete(namespace, scheduled.report().orElseThrow());
            return Result.DONE;
        }
        boolean canWait = !confirming
                && mayWait
                && !shows(scheduled, ProtectionStatus.SERVING, last -> last.status() == ConditionStatus.False)
                && isChanging(namespace, scheduled.pods())
                && !hasNewsOfStall(namespace, scheduled);
        if (canWait && !roles.suggestsOutage()) {
            return Result.POSTPONED;
        }
        ServerAnswerCache answers = new ServerAnswerCache();
        ClusterOverview.Seen seen = preview.cluster(namespace, scheduled.seeds(), answers);
        ClusterView view =
                ResilienceCheck.withOwnRoles(RemovedNodeFinder.withoutRemoved(kubernetes, namespace, seen.view()));
        roles.compareWith(seen);
        WorkloadGroup group = scheduled.as(view, groups(namespace));
        if (group.workloads().isEmpty()) {
            return Result.DONE;
        }
        ConditionResult serving = ServingCheck.of(view, group.pods(), seen.problem());
        if (canWait && serving.status() == ConditionStatus.True) {
            return Result.POSTPONED;
        }
        ConditionResult probed = hold(namespace, group);
        ConditionResult hold =
                shows(group, ProtectionStatus.PROTECTED, probed) ? probed : webhook.explain(probed, clock.instant());
        boolean reported = shows(group, ProtectionStatus.PROTECTED, hold);
        boolean starting = hold.is(ProtectionReason.WebhookStarting);
        if ((hold.status() == ConditionStatus.False && !reported && !confirming)
                || (starting && reported && mayWait && shows(group, ProtectionStatus.SERVING, serving))) {
            return Result.IN_DOUBT;
        }
        ProtectionStatus.Findings found = withForecasts(namespace, group, view, hold, serving, answers);
        // Read the ProtectedClusters again, because another operator pod may have written them during this check.
        List<WorkloadGroup> all = groups(namespace);
        WorkloadGroup latest = scheduled.as(view, all);
        if (!names(latest).equals(names(group)) || !latest.repair().equals(group.repair())) {
            throw KubernetesException.ofConflict(
                    "the workloads or the repair of the cluster have changed during the check", null);
        }
        if (!found.isNoCluster() || !group.workloads().stream().allMatch(OptedInWorkload::onlyByNamespace)) {
            StoredProtectedCluster report = latest.report().isPresent()
                    ? latest.report().get()
                    : create(namespace, group.freeName(view, all), all);
            store(
                    namespace,
                    report,
                    new ProtectionStatus(report.status(), clock.instant()).of(found),
                    found.workloads());
        } else if (latest.report().isPresent()) {
            api.delete(namespace, latest.report().get());
        }
        return starting ? Result.IN_DOUBT : Result.DONE;
    }

    private static boolean shows(WorkloadGroup group, String type, ConditionResult result) {
        return shows(group, type, last -> last.reason().equals(result.reason()));
    }

    private static boolean shows(WorkloadGroup group, String type, Predicate<ClusterCondition> test) {
        return ProtectionStatus.find(group.status(), type).filter(test).isPresent();
    }

    /** Returns whether a maintenance has stalled, or has gone on, since the last status. This method reads only caches. */
    boolean hasNewsOfStall(String namespace, WorkloadGroup group) throws KubernetesException {
        return group.status().isPresent()
                && !stalled(namespace, group).equals(group.status().map(ProtectedClusterStatus::stalled));
    }

    private Optional<Stalled> stalled(String namespace, WorkloadGroup group) throws KubernetesException {
        return StalledMaintenanceFinder.of(
                MaintenanceRequest.of(kubernetes.maintenances(namespace)), group.workloads());
    }

    List<WorkloadGroup> groups(String namespace) {
        return WorkloadGroup.of(api.workloads(namespace), api.reports(namespace));
    }

    private static List<String> names(WorkloadGroup group) {
        return group.workloads().stream().map(OptedInWorkload::name).toList();
    }

    private ConditionResult hold(String namespace, WorkloadGroup group) {
        try {
            return new DryRunEvictionCheck(api, settings).of(namespace, group.workloads());
        } catch (KubernetesException e) {
            return ConditionResult.ofFailure(e.getMessage());
        }
    }

    private ProtectionStatus.Findings withForecasts(
            String namespace,
            WorkloadGroup group,
            ClusterView view,
            ConditionResult hold,
            ConditionResult serving,
            ServerAnswerCache answers) {
        Optional<Stalled> stalled = Optional.empty();
        List<DrainForecast> forecasts = List.of();
        Optional<ConditionResult> unchecked;
        Optional<ManagingOperator> manager = Optional.empty();
        PlacementRepairRequest request = new PlacementRepairRequest(
                group.report().orElseGet(() -> new StoredProtectedCluster("", "", Optional.empty())),
                group.workloads());
        boolean swapping = group.repair().change().isPresent();
        Optional<ProtectedClusterStatus.Repair> repair = RepairStatus.of(request, Optional.empty());
        try {
            stalled = stalled(namespace, group);
            unchecked = inMaintenance(namespace, group.pods(), view)
                    .map(pod -> ConditionResult.of(ProtectionReason.MaintenanceRunning, "Its name is " + pod + "."));
            if (swapping || (unchecked.isEmpty() && PlacementRepairSearch.isNeeded(view))) {
                repair = RepairStatus.of(request, Optional.of(forRepair(namespace, request, answers)));
            }
            if (unchecked.isEmpty()) {
                forecasts = preview.of(
                        namespace, group.pods(), settings.webhookIn(namespace).isPresent(), answers);
                boolean matters = PlacementRepairSearch.isNeeded(view)
                        || view.all().stream().anyMatch(Member::emptyPrimary);
                // To find the Redis operator that manages the cluster, prefer a pod with slots. A node without slots
                // may belong to another owner.
                Optional<PodFacts> owned = Stream.concat(
                                view.voters().flatMap(voter -> voter.pod().stream()), group.pods().stream())
                        .findFirst();
                manager = matters && owned.isPresent()
                        ? kubernetes.keeper(namespace, owned.get().name())
                        : Optional.empty();
            }
        } catch (KubernetesException e) {
            unchecked = Optional.of(ConditionResult.ofFailure(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.error("the drains of the cluster of {}/{} cannot be foreseen", namespace, group.key(), e);
            unchecked = Optional.of(ConditionResult.ofFailure("an error of the operator, which its log shows"));
        }
        Optional<String> reconnection = unchecked.isPresent()
                ? Optional.empty()
                : preview.reconnection(view).map(Decision::message);
        return new ProtectionStatus.Findings(
                group.workloads(),
                view,
                hold,
                forecasts,
                unchecked,
                manager,
                repair,
                swapping,
                serving,
                stalled,
                reconnection);
    }

    private RepairSituation forRepair(String namespace, PlacementRepairRequest request, ServerAnswerCache answers)
            throws KubernetesException {
        PlacementRepairObserver survey = preview.repairs();
        Optional<String> busy =
                survey.busy(namespace, request, MaintenanceRequest.of(kubernetes.maintenances(namespace)));
        return survey.look(namespace, request, busy, answers, clock.instant()).situation();
    }

    /**
     * Returns whether a maintenance is taking steps on one of these pods, or a released pod is about to stop. This
     * method reads only caches.
     */
    private boolean isChanging(String namespace, List<PodFacts> pods) throws KubernetesException {
        Set<String> names = pods.stream().map(PodFacts::name).collect(Collectors.toSet());
        Set<String> workers =
                pods.stream().flatMap(pod -> pod.kubernetesNode().stream()).collect(Collectors.toSet());
        boolean restarting = pods.stream()
                .anyMatch(pod -> !pod.ready() || pod.leave().request().isPresent());
        return kubernetes.maintenances(namespace).stream()
                .filter(m -> MaintenanceIntent.hasNodeName(m)
                        ? workers.contains(m.getSpec().getNodeName())
                        : names.contains(m.getSpec().getPodName()))
                .map(ProgressReader::of)
                .anyMatch(stage -> !stage.settled() || (restarting && stage.servesNothing()));
    }

    /**
     * Returns a pod of the cluster that is in maintenance. The cluster is not judged meanwhile, because its roles are
     * temporary. The NodeMaintenances are read too, because a pod that is being recreated lacks the maintenance label.
     */
    private Optional<String> inMaintenance(String namespace, List<PodFacts> own, ClusterView view)
            throws KubernetesException {
        List<PodFacts> pods = Stream.concat(own.stream(), view.pods()).toList();
        Set<String> names = pods.stream().map(PodFacts::name).collect(Collectors.toSet());
        Stream<String> begun = kubernetes.maintenances(namespace).stream()
                .filter(m -> !MaintenanceIntent.hasNodeName(m)
                        && MaintenanceRequest.of(m).hasBegun()
                        && !ProgressReader.is(m, Fact.RESTORED))
                .map(m -> m.getSpec().getPodName())
                .filter(names::contains);
        return Stream.concat(pods.stream().filter(pod -> pod.mark().isPresent()).map(PodFacts::name), begun)
                .min(Comparator.naturalOrder());
    }

    /**
     * Creates the ProtectedCluster, or reuses an existing ProtectedCluster of that name that lists no workloads. An
     * operator pod may have stopped after it created that resource and before it wrote the first status.
     */
    private StoredProtectedCluster create(String namespace, String name, List<WorkloadGroup> all)
            throws KubernetesException {
        Optional<StoredProtectedCluster> unused = all.stream()
                .flatMap(group -> group.report().stream())
                .filter(report -> report.name().equals(name))
                .findFirst();
        return unused.isPresent() ? unused.get() : api.create(namespace, name);
    }

    /**
     * Writes the status, and then publishes the warnings. With this order, only the operator pod whose write has
     * succeeded publishes the warnings.
     */
    private void store(
            String namespace,
            StoredProtectedCluster report,
            ProtectedClusterStatus status,
            List<OptedInWorkload> workloads)
            throws KubernetesException {
        if (!report.status().equals(Optional.of(status))) {
            api.write(namespace, report, status);
        }
        for (Kubernetes.Event warning : new ProtectionStatus(report.status(), clock.instant()).warnings(status)) {
            LOG.warn("ProtectedCluster {}/{}: {}", namespace, report.name(), warning.message());
            publish(namespace, workloads, warning);
        }
    }

    private void publish(String namespace, List<OptedInWorkload> workloads, Kubernetes.Event warning) {
        boolean ofAnnotation = warning.reason().equals(EventReason.AnnotationMissing.name());
        try {
            for (OptedInWorkload workload : workloads) {
                boolean concerned = !ofAnnotation
                        || workload.inherited()
                        || !workload.removed().isEmpty();
                if (concerned && !workload.pods().isEmpty()) {
                    kubernetes.controllerEvent(namespace, workload.pods().get(0), warning);
                }
            }
        } catch (KubernetesException e) {
            LOG.warn("nor can an event say so: {}", e.getMessage());
        }
    }
}
