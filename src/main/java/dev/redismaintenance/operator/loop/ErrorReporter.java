package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says in the status why a resource could not be looked after. What is thrown would be read only by who reads the log, while {@code Ready}
 * would go on saying what was so once.
 */
final class ErrorReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorReporter.class);
    /** An API server that is away for a moment says nothing of the cluster. */
    private static final Duration PASSING = Duration.ofSeconds(10);

    private static final int LONGEST = 500;
    private static final Set<String> SUMMARY =
            Set.of(ConditionType.Ready.name(), ConditionType.Stalled.name(), ConditionType.Reconciling.name());

    private final StatusWriter writer;
    private final NamespaceLease lease;
    private final Traces traces;
    private final Map<String, Instant> since = new ConcurrentHashMap<>();

    ErrorReporter(StatusWriter writer, NamespaceLease lease, Traces traces) {
        this.traces = traces;
        this.writer = writer;
        this.lease = lease;
    }

    /** What the API server does not let this operator do. */
    static Trouble forbidden(KubernetesException e) {
        return new Trouble(e.namespaceEnds() ? Reason.NamespaceTerminating : Reason.MissingPermission, e.getMessage());
    }

    void over(String uid) {
        since.remove(uid);
    }

    /** Whoever threw it is told by it still: it is tried again. */
    void tell(NodeMaintenance resource, Exception why, Instant now) {
        Instant first = since.computeIfAbsent(resource.getMetadata().getUid(), uid -> now);
        if (why instanceof KubernetesException && Duration.between(first, now).compareTo(PASSING) < 0) {
            return;
        }
        try {
            if (lease.otherOperator(resource.getMetadata().getNamespace()).isEmpty()) {
                writer.write(resource, status(resource, why, now));
            }
        } catch (KubernetesException | RuntimeException e) {
            LOG.warn("nor can the status say so: {}", e.getMessage());
            why.addSuppressed(e);
        }
    }

    /** What was found before stands, but for what it came to. */
    private NodeMaintenanceStatus status(NodeMaintenance resource, Exception why, Instant now)
            throws KubernetesException {
        NodeMaintenanceStatus status = Optional.ofNullable(resource.getStatus())
                .map(Serialization::clone)
                .orElseGet(NodeMaintenanceStatus::new);
        Long generation = resource.getMetadata().getGeneration();
        ConditionList conditions = new ConditionList(status.getConditions(), generation, TimeText.of(now));
        Decision told = told(
                resource,
                "the operator could not process this NodeMaintenance",
                words(why) + ". Its log has the details");
        conditions.add(ConditionType.Ready, ConditionStatus.False, told.reason(), told.message());
        conditions.add(ConditionType.Stalled, ConditionStatus.True, told.reason(), told.message());
        status.getConditions().stream()
                .filter((Condition c) -> !SUMMARY.contains(c.getType()))
                .forEach(conditions::keep);
        status.setConditions(conditions.list());
        status.setObservedGeneration(generation);
        return status;
    }

    /** It is tried again, unless whoever asked goes by the first answer. */
    private Decision told(NodeMaintenance resource, String what, String why) throws KubernetesException {
        boolean touched = !resource.getSpec().isGiveUpWhenRefused() || traces.of(resource);
        return GiveUpPolicy.instead(resource, Decisions.refuse(Reason.InternalError, what + ": " + why), false, touched)
                .orElseGet(() -> Decisions.refuse(Reason.InternalError, what + " and tries again: " + why));
    }

    private static String words(Exception why) {
        String words = why instanceof KubernetesException
                ? why.getMessage()
                : why.getClass().getSimpleName() + ": " + why.getMessage();
        return words.length() <= LONGEST ? words : words.substring(0, LONGEST) + "...";
    }
}
