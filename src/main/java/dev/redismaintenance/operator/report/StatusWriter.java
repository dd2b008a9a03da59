package dev.redismaintenance.operator.report;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ReportedErrors;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.PodFindingsAnnotation;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Writes a status, with the events that its change makes, when it differs from the one that stands. */
public record StatusWriter(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(StatusWriter.class);
    /** These events have the reason that a person has given, which no step repeats. */
    private static final Set<String> WHO_AND_WHY =
            Set.of(EventReason.MarkedClosed.name(), EventReason.Cordoned.name(), EventReason.CordonedByOthers.name());
    private static final Set<String> REFUSALS = Set.of(Reason.MissingPermission.name(), Reason.ApiServerRefuses.name());

    /** @return whether it stands; one that is against the schema is told by an event, and who leaves goes on without it */
    public boolean write(NodeMaintenance resource, NodeMaintenanceStatus status, ReportedErrors errors) throws KubernetesException {
        NodeMaintenanceStatus before = Optional.ofNullable(resource.getStatus()).orElseGet(NodeMaintenanceStatus::new);
        if (status.equals(before)) {
            return true;
        }
        NodeMaintenanceStatus told = errors.invalidStatus().orElse(before);
        // while the status may not be written, each attempt would publish the same events again
        boolean silent = errors.statusForbidden();
        if (!silent) {
            tell(resource, told, status);
        }
        try {
            kubernetes.writeStatus(resource, status);
        } catch (KubernetesException e) {
            boolean first = errors.invalidStatus().isEmpty();
            errors.statusRefused(status, e, MaintenanceIntent.wants(resource));
            if (!e.refused()) {
                throw e;
            }
            tellInvalid(resource, e, first);
            return false;
        }
        errors.statusWritten();
        if (silent) {
            tell(resource, told, status);
        }
        return true;
    }

    /** Stores the findings from which the next status is written, if they have changed. */
    public void store(NodeMaintenance resource, List<PodFindingsAnnotation.Entry> findings) throws KubernetesException {
        if (findings.equals(PodFindingsAnnotation.stored(resource))) {
            return;
        }
        try {
            if (findings.isEmpty()) {
                kubernetes.removeAnnotation(resource, PodFindingsAnnotation.ANNOTATION);
            } else {
                kubernetes.annotateMaintenance(resource, PodFindingsAnnotation.ANNOTATION, PodFindingsAnnotation.write(findings));
            }
        } catch (KubernetesException e) {
            e.unlessForbidden();
            LOG.warn("the findings are only in the status: {}", e.getMessage());
        }
    }

    private void tellInvalid(NodeMaintenance resource, KubernetesException e, boolean first) throws KubernetesException {
        LOG.warn("the status is refused: {}", e.getMessage());
        if (first) {
            tell(resource, EventReason.StatusRefused.event("the API server refuses the new status, so the old one stays. Fix what the API "
                    + "server reports. Ending the maintenance continues anyway. "
                    + e.getMessage(), "" + resource.getMetadata().getGeneration()), true);
        }
        if (MaintenanceIntent.wants(resource)) {
            throw e;
        }
    }

    /**
     * Has another process told of it since it was read here? While nothing is under way nobody holds the Lease and all of them report: who looked
     * earlier is not to have the last word. Between this question and the answer being written milliseconds are left, instead of the seconds of a look.
     */
    public boolean overtaken(NodeMaintenance resource) throws KubernetesException {
        kubernetes.refreshMaintenances(resource.getMetadata().getNamespace());
        return kubernetes.maintenances(resource.getMetadata().getNamespace()).stream()
                .noneMatch(m -> m.getMetadata().getUid().equals(resource.getMetadata().getUid()) && Objects.equals(m.getStatus(),
                        resource.getStatus())
                        && ProgressReader.record(m).equals(ProgressReader.record(resource)));
    }

    private void tell(NodeMaintenance resource, NodeMaintenanceStatus before, NodeMaintenanceStatus status) throws KubernetesException {

        boolean refusalInStatus = ConditionList.find(status.getConditions(), ConditionType.Ready)
                .filter(now -> REFUSALS.contains(now.getReason())).isPresent();
        for (Kubernetes.Event event : Transitions.between(before, status)) {
            // the loop logs steps and states, and the other events of a healthy run only repeat those
            boolean ofReady = ConditionList.find(status.getConditions(), ConditionType.Ready)
                    .filter(now -> now.getReason().equals(event.reason()) && now.getMessage().equals(event.message())).isPresent();
            boolean namesWhoAndWhy = WHO_AND_WHY.contains(event.reason()) && !AutomaticMaintenance.is(resource);
            LOG.atLevel((event.warning() && !ofReady) || namesWhoAndWhy ? Level.INFO : Level.DEBUG).log("{}: {}", event.reason(), event.message());
            tell(resource, event, refusalInStatus);
        }
    }

    /**
     * Publishes the event. An event that the API server refuses keeps no pod from returning to service.
     *
     * @param dispensable the status, or the log, has to name a refusal even if events are what is refused
     */
    private void tell(NodeMaintenance resource, Kubernetes.Event event, boolean dispensable) throws KubernetesException {
        try {
            kubernetes.event(resource, event);
        } catch (KubernetesException e) {
            if (!(e.forbidden() && dispensable) && !(e.refused() && !MaintenanceIntent.wants(resource))) {
                throw e;
            }
            LOG.warn("the event {} is not published: {}", event.reason(), e.getMessage());
        }
    }
}
