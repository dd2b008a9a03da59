package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.report.ClusterReport;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.ReportedStatus;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the status of a NodeMaintenance with {@code reportCluster} current. The report changes nothing else, so it
 * needs no Lease and runs outside the reconciliation of the cluster. A server that does not answer the report therefore
 * delays no maintenance.
 */
record ClusterReportLoop(Kubernetes kubernetes, ClusterOverview overview, Clock clock) {
    /**
     * How often the report is renewed. {@code kubectl rladmin} waits for the next report if the last one is outdated.
     * Update docs/rladmin.md when this value changes.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(3);

    Duration reconcile(NodeMaintenance resource) throws KubernetesException {
        NodeMaintenanceStatus status = observe(resource);
        if (!status.equals(resource.getStatus())) {
            kubernetes.writeStatus(resource, status);
        }
        return INTERVAL;
    }

    private NodeMaintenanceStatus observe(NodeMaintenance resource) throws KubernetesException {
        String namespace = resource.getMetadata().getNamespace();
        String seed = resource.getSpec().getPodName();
        ClusterReport report = new ClusterReport(resource, TimeText.of(clock.instant()));
        try {
            // Read which pods may stop before asking the servers for their roles. In the other order, a failover in
            // between would make the report show a primary that may stop.
            Set<String> released = released(namespace);
            // Also ask the pods whose names differ only in the ordinal, because the named pod may be down.
            ClusterOverview.Seen seen = overview.look(
                    namespace,
                    pod -> withoutOrdinal(pod.name()).equals(withoutOrdinal(seed)),
                    PodQuery.named(List.of(seed)),
                    new ServerAnswerCache());
            return report.of(seen, released);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return report.failed(ErrorReporter.forbidden(e));
        }
    }

    private Set<String> released(String namespace) throws KubernetesException {
        return kubernetes.maintenances(namespace).stream()
                .filter(m -> MaintenanceIntent.wants(m) && !MaintenanceIntent.dryRun(m) && ReportedStatus.settled(m))
                .map(m -> m.getSpec().getPodName())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static String withoutOrdinal(String pod) {
        return pod.replaceFirst("-[0-9]+$", "");
    }
}
