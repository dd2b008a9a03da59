package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.report.ClusterReport;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the status of a resource with {@code reportCluster} current. It changes nothing else, so it needs neither the Lease nor a pass
 * of the cluster. A server that does not answer therefore delays no maintenance.
 */
record ClusterReportLoop(Kubernetes kubernetes, ClusterOverview overview, Clock clock) {
    /** The plugin waits for a report that lags behind the pods, and docs/rladmin.md names this time. */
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
            // The maintenances are read first, so a member that is reported as released has its roles of after the
            // handover.
            Set<String> released = released(namespace);
            // The siblings answer while the named pod is away.
            ClusterOverview.Seen seen = overview.look(
                    namespace,
                    pod -> withoutOrdinal(pod.name()).equals(withoutOrdinal(seed)),
                    PodQuery.named(List.of(seed)),
                    new ServerAnswers());
            return report.of(seen, released);
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return report.failed(ErrorReporter.forbidden(e));
        }
    }

    private Set<String> released(String namespace) throws KubernetesException {
        return kubernetes.maintenances(namespace).stream()
                .filter(m -> Intent.wants(m) && !Intent.dryRun(m) && Reported.settled(m))
                .map(m -> m.getSpec().getPodName())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
    }

    private static String withoutOrdinal(String pod) {
        return pod.replaceFirst("-[0-9]+$", "");
    }
}
