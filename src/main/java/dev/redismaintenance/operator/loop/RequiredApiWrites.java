package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.kubernetes.ResourceQuotaLimit;
import dev.redismaintenance.kubernetes.WriteRefusalReason;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.WorkerPlanner;
import dev.redismaintenance.plan.machine.WorkerRehearsal;
import dev.redismaintenance.plan.machine.WorkerSituation;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lists the writes to the Kubernetes API that a maintenance needs in order to begin. The list is a pure function of the
 * observation.
 *
 * @param snapshots the largest number of additional ConfigMaps that exist at the same time
 * @param maintenances the largest number of additional NodeMaintenances that exist at the same time
 */
record RequiredApiWrites(List<PlannedWrite> writes, long snapshots, long maintenances) {
    private static final Set<String> SNAPSHOT_KEYS = Set.of("configmaps", "count/configmaps");
    private static final String MAINTENANCE_KEY = "count/nodemaintenances.redis-maintenance.dev";

    static RequiredApiWrites ofPod(NodeMaintenance resource, PodPlan plan, Instant now) {
        Request request = plan.seen().orElseThrow().request(now);
        List<PlannedWrite> writes = new ArrayList<>(writesToEnter(plan.situation(), request));
        writes.addAll(lease(resource));
        return new RequiredApiWrites(writes, 1, 0);
    }

    static RequiredApiWrites ofMachine(NodeMaintenance resource, WorkerObservation seen, Instant now) {
        WorkerSituation s = seen.situation();
        Set<String> moving = s.rehearsed().stream()
                .filter(WorkerRehearsal.One::moves)
                .map(WorkerRehearsal.One::pod)
                .collect(Collectors.toSet());
        List<PlannedWrite> writes = new ArrayList<>();
        long snapshots = 0;
        long maintenances = 0;
        for (String pod : seen.ahead().keySet()) {
            Observation look = seen.ahead().get(pod);
            Situation situation = look.situation();
            writes.addAll(writesToEnter(situation, look.asked().toPlan(now)));
            writes.add(
                    new PlannedWrite.CreateMaintenance(Children.make(resource, pod, moving.contains(pod), seen.all())));
            // Count the objects that need room in a ResourceQuota at the same time. A pod that is first moved to
            // another worker adds none, because its NodeMaintenance ends before the next one is created.
            if (!moving.contains(pod)) {
                maintenances++;
                snapshots +=
                        situation.recorded().isEmpty() && situation.target().isPresent() ? 1 : 0;
            }
        }
        if (!MaintenanceIntent.dryRun(resource)) {
            // The maintenance of a worker takes its first step before it writes its first status, so a refused status
            // or event would otherwise show too late.
            writes.add(new PlannedWrite.WriteStatus(resource));
            writes.add(new PlannedWrite.CreateEvent());
        } else if (WorkerPlanner.foreseen(s, true).stream().anyMatch(one -> one.step() instanceof Step.CordonNode)) {
            s.cordon()
                    .ifPresent(cordon -> writes.add(
                            new PlannedWrite.ChangeCordon(s.kubernetesNode(), cordon, cordon.with(s.self()))));
        }
        writes.addAll(lease(resource));
        return new RequiredApiWrites(writes, snapshots, maintenances);
    }

    /**
     * Returns the write of the Lease that locks the namespace, but only for a dry run. A real maintenance takes that
     * Lease before it changes anything, so it notices a missing permission in time anyway.
     */
    private static List<PlannedWrite> lease(NodeMaintenance resource) {
        return MaintenanceIntent.dryRun(resource)
                ? List.of(new PlannedWrite.TakeLease(NamespaceLease.NAME))
                : List.of();
    }

    private static List<PlannedWrite> writesToEnter(Situation s, Request request) {
        List<PlannedWrite> writes = new ArrayList<>();
        String name = SnapshotMap.name(request.podName(), request.uid());
        boolean kept = s.recorded()
                .filter(old -> old.thisActivation() || !request.overwriteSnapshot())
                .isPresent();
        if (s.target().isPresent() && !kept) {
            writes.add(new PlannedWrite.CreateSnapshot(name, s.toRecord(request)));
        }
        s.pod().filter(pod -> pod.mark().isEmpty()).ifPresent(pod -> {
            writes.add(new PlannedWrite.MarkPod(
                    pod.name(), new Mark(request.name(), request.reason(), request.since(), name, false)));
            if (pod.inService().declared()) {
                writes.add(new PlannedWrite.CloseReadinessGate(pod));
            }
        });
        return writes;
    }

    /**
     * Returns a copy that has only the first write of each kind. Admission policies rarely treat the pods of one
     * cluster differently, so one write stands for the others.
     */
    RequiredApiWrites sample() {
        Map<Class<?>, PlannedWrite> first = new LinkedHashMap<>();
        writes.forEach(write -> first.putIfAbsent(write.getClass(), write));
        return new RequiredApiWrites(List.copyOf(first.values()), snapshots, maintenances);
    }

    boolean hasSeveralOfAKind() {
        return snapshots > 1 || maintenances > 1;
    }

    /** Returns the message about the first quota that has too little room. */
    Optional<String> exceeded(List<ResourceQuotaLimit> quotas) {
        return quotas.stream()
                .filter(quota -> count(quota) > 0 && count(quota) > quota.limit() - quota.used())
                .findFirst()
                .map(quota -> "ResourceQuota " + quota.name() + " has too little room for the "
                        + (quota.resource().equals(MAINTENANCE_KEY) ? "NodeMaintenances" : "snapshots")
                        + " of the pods: it limits " + quota.resource() + " to " + quota.limit() + ", with "
                        + quota.used()
                        + " in use, and this maintenance needs " + count(quota) + " more. "
                        + WriteRefusalReason.QUOTA.advice());
    }

    private long count(ResourceQuotaLimit quota) {
        if (SNAPSHOT_KEYS.contains(quota.resource())) {
            return snapshots;
        }
        return quota.resource().equals(MAINTENANCE_KEY) ? maintenances : 0;
    }
}
