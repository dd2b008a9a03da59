package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes an exception into the status. Otherwise only the log would show it, while {@code Ready} kept an outdated value. */
record ErrorReporter(Kubernetes kubernetes, Clock clock, BooleanSupplier stopping) {
    private static final Logger LOG = LoggerFactory.getLogger(ErrorReporter.class);
    /** API outages shorter than this leave Ready unchanged. */
    private static final Duration SHORT_OUTAGE = Duration.ofSeconds(10);

    private static final int MAX_MESSAGE_LENGTH = 500;
    private static final Set<String> SUMMARY =
            Set.of(ConditionType.Ready.name(), ConditionType.Stalled.name(), ConditionType.Reconciling.name());

    static Trouble forbidden(KubernetesException e) {
        if (e.namespaceEnds()) {
            return new Trouble(Reason.NamespaceTerminating, e.getMessage());
        }
        return new Trouble(e.refused() ? Reason.ApiServerRefuses : Reason.MissingPermission, e.getMessage());
    }

    /** Writes the exception into the status, and returns for how long the work on the resource has been failing. */
    Duration report(MaintenanceInPass r, Exception why) {
        Instant now = clock.instant();
        Duration failing = r.memory().errors().failed(now);
        if (why instanceof KubernetesException && failing.compareTo(SHORT_OUTAGE) < 0) {
            return failing;
        }
        try {
            if (!stopping.getAsBoolean() && r.lease().otherOperator().isEmpty()) {
                Decision refusal = refusal(r.request(), describe(why) + ". Its log has the details");
                // Write the status first and the progress annotation second, unlike elsewhere. The error may come from
                // writing that annotation, and would then never reach the status.
                new StatusWriter(kubernetes)
                        .write(
                                r.resource(),
                                status(r.resource(), refusal, now),
                                r.memory().errors());
                ProgressRecord progress = new ProgressRecordCalculator(r.request(), refusal, true).unobserved();
                if (ProgressWriter.isDue(r, progress, true)) {
                    new ProgressWriter(kubernetes).write(r, progress);
                }
            }
        } catch (KubernetesException | RuntimeException e) {
            LOG.warn("nor can the status say so: {}", e.getMessage());
            why.addSuppressed(e);
        }
        return failing;
    }

    /** Replaces the summary conditions, and keeps the rest of the status. */
    private NodeMaintenanceStatus status(NodeMaintenance resource, Decision refusal, Instant now) {
        NodeMaintenanceStatus status = Optional.ofNullable(resource.getStatus())
                .map(Serialization::clone)
                .orElseGet(NodeMaintenanceStatus::new);
        ConditionList conditions = new ConditionList(resource, TimeText.of(now));
        conditions.add(ConditionType.Ready, ConditionStatus.False, refusal.reason(), refusal.message());
        conditions.add(ConditionType.Stalled, ConditionStatus.True, refusal.reason(), refusal.message());
        status.getConditions().stream()
                .filter(c -> !SUMMARY.contains(c.getType()))
                .forEach(conditions::keep);
        status.setConditions(conditions.list());
        status.setObservedGeneration(resource.getMetadata().getGeneration());
        return status;
    }

    private Decision refusal(MaintenanceRequest request, String why) throws KubernetesException {
        String what = "the operator could not process this NodeMaintenance";
        boolean touched = !request.spec().isGiveUpWhenRefused() || MaintenanceChangeDetector.exist(kubernetes, request);
        return GiveUpPolicy.instead(request, Decisions.refuse(Reason.InternalError, what + ": " + why), false, touched)
                .orElseGet(() -> Decisions.refuse(Reason.InternalError, what + " and tries again: " + why));
    }

    private static String describe(Exception why) {
        String words = why instanceof KubernetesException
                ? why.getMessage()
                : why.getClass().getSimpleName() + ": " + why.getMessage();
        return words.length() <= MAX_MESSAGE_LENGTH ? words : words.substring(0, MAX_MESSAGE_LENGTH) + "...";
    }
}
