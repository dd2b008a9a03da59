package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ProtectedClusterStatus.Stalled;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds a maintenance of a cluster that needs a person. This is a pure function. */
final class StalledMaintenanceFinder {
    private StalledMaintenanceFinder() {}

    /**
     * Prefers the maintenance of a pod, because that of its worker only repeats the cause. A dry run and a maintenance that
     * was given up hold nothing, so they do not count.
     */
    static Optional<Stalled> of(List<MaintenanceRequest> all, List<OptedInWorkload> workloads) {
        return all.stream()
                .filter(one -> one.stage().stalled() && !one.dryRun() && !one.givenUp())
                .filter(one -> workloads.stream().anyMatch(workload -> concerns(one, workload)))
                .sorted(Comparator.comparing(MaintenanceRequest::isOfWorker).thenComparing(MaintenanceRequest::name))
                .flatMap(one -> one.progress().stalledBy().map(why -> new Stalled(one.name(), why.name())).stream())
                .findFirst();
    }

    /** The name of a pod counts too, because a maintenance can stall for the very reason that its pod is gone. */
    private static boolean concerns(MaintenanceRequest maintenance, OptedInWorkload workload) {
        if (maintenance.isOfWorker()) {
            return workload.pods().stream()
                    .anyMatch(pod -> pod.isOn(maintenance.spec().getNodeName()));
        }
        return maintenance.pod() != null
                && (workload.pods().stream().anyMatch(pod -> pod.name().equals(maintenance.pod()))
                        || maintenance.pod().matches(Pattern.quote(workload.name()) + "-\\d+"));
    }
}
