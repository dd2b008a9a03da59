package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.idle.ReadyConditionMonitor;
import dev.redismaintenance.operator.memory.WorkItem;
import dev.redismaintenance.threads.WorkQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the results of one reconciliation pass for all its NodeMaintenances. A failure for one resource does not
 * hold up the others.
 */
public final class PassResult {
    private final ErrorReporter errors;
    private final List<ReconcileResult> results = new ArrayList<>();
    private final List<MaintenanceInPass> endedAndDeleted = new ArrayList<>();
    private final List<Failure> failures = new ArrayList<>();
    private final Set<WorkItem> next = new LinkedHashSet<>();
    private final List<RuntimeException> repairErrors = new ArrayList<>();

    /** An exception that has ended the work on one resource. A later pass tries that work again. */
    public record Failure(NodeMaintenance resource, Exception cause) {}

    /** Removes the operator's finalizer from a resource. */
    @FunctionalInterface
    public interface FinalizerRemover {
        void remove(NodeMaintenance resource) throws KubernetesException;
    }

    interface Work<T> {
        T run() throws KubernetesException;
    }

    PassResult(ErrorReporter errors) {
        this.errors = errors;
    }

    /** Runs a part of the work on a resource. Returns empty if that fails. */
    <T> Optional<T> attempt(MaintenanceInPass r, Work<Optional<T>> work) {
        LogContext.begin(r.namespace().name(), r.name());
        try {
            return work.run();
        } catch (KubernetesException | RuntimeException e) {
            fail(r, e);
            return Optional.empty();
        } finally {
            LogContext.end();
        }
    }

    void fail(MaintenanceInPass r, Exception cause) {
        again(WorkQueue.retryAfter(errors.report(r, cause)));
        failures.add(new Failure(r.resource(), cause));
    }

    void failRepair(RuntimeException cause, Duration retry) {
        again(retry);
        repairErrors.add(cause);
    }

    /** Returns the operator's own errors in the repair of a placement. They do not hold up the maintenances. */
    public List<RuntimeException> repairErrors() {
        return List.copyOf(repairErrors);
    }

    /** Runs the last part of the work on a resource. */
    void finish(MaintenanceInPass r, Work<ReconcileResult> work) {
        attempt(r, () -> Optional.of(untilNamespaceEnds(r, work.run()))).ifPresent(result -> {
            results.add(result);
            if (result.released() && r.resource().isMarkedForDeletion()) {
                endedAndDeleted.add(r);
            } else {
                r.memory().errors().succeeded();
            }
        });
    }

    private ReconcileResult untilNamespaceEnds(MaintenanceInPass r, ReconcileResult result) throws KubernetesException {
        boolean ends =
                !result.released() && r.memory().namespaceDeletion().detect(errors.kubernetes(), r.resource(), r.now());
        return ends ? ReconcileResult.after(Duration.ZERO) : result;
    }

    void again(Duration delay) {
        results.add(ReconcileResult.after(delay));
    }

    void wake(WorkItem other) {
        next.add(other);
    }

    Optional<ReadyConditionMonitor.Scope> monitored() {
        return results.stream().flatMap(result -> result.monitored().stream()).reduce(ReadyConditionMonitor.Scope::and);
    }

    /** Returns the time until the next pass, or empty if nothing is left that needs another pass. */
    public Optional<Duration> again() {
        return results.stream().map(ReconcileResult::again).min(Comparator.naturalOrder());
    }

    /**
     * Removes the finalizer of each deleted NodeMaintenance whose maintenance has ended. If a removal fails, it is
     * tried again later, and the status stays unchanged.
     */
    public void removeFinalizers(FinalizerRemover remover) {
        for (MaintenanceInPass r : endedAndDeleted) {
            try {
                remover.remove(r.resource());
            } catch (KubernetesException e) {
                again(WorkQueue.retryAfter(r.memory().errors().failed(r.now())));
                failures.add(new Failure(r.resource(), e));
            }
        }
    }

    public List<Failure> failures() {
        return List.copyOf(failures);
    }

    /** Returns the other clusters and workers that need a pass because of what this pass has found. */
    public Set<WorkItem> next() {
        return Set.copyOf(next);
    }
}
