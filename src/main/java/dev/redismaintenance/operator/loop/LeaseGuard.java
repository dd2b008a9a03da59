package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.report.StatusWriter;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps two operator processes from working in one namespace at the same time. A process may act only while it holds
 * the {@link NamespaceLease}, and may write a status only while no other operator process holds that Lease.
 */
record LeaseGuard(Kubernetes kubernetes, ReconciliationListener listener, Pace pace) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseGuard.class);
    private static final Duration LAST_RECONCILIATION = Duration.ofSeconds(5);

    /**
     * How soon an operator pod checks again while another one holds the Lease that locks the namespace. The time is
     * short, because the other pod may release the Lease at any moment and leave work behind.
     */
    private static final Duration STAND_BY = Duration.ofSeconds(1);

    /**
     * The result of an attempt to lock the namespace with its Lease, before a decision is carried out.
     *
     * @param decision the original decision, or a wait if someone else holds the Lease
     * @param deferred when to try again, if this operator pod must neither act nor write a status now
     */
    record Admission(Decision decision, Optional<ReconcileResult> deferred) {}

    /** Takes the Lease if the decision changes something. */
    Admission admit(MaintenanceInPass r, Decision decision) throws KubernetesException {
        Optional<NamespaceLease.Holder> other = decision.changes() ? r.lease().take(r.name()) : Optional.empty();
        if (other.isEmpty()) {
            return new Admission(decision, Optional.empty());
        }
        r.memory().forcedOpening().reset();
        Decision wait = new Decision.Wait(Reason.WaitingForLease, other.get().message(), decision.gates());
        return new Admission(wait, other.filter(NamespaceLease.Holder::operator).map(holder -> standBy(r, holder)));
    }

    /**
     * Returns when to try again if this process must not write the status, or empty if it may. The status belongs to
     * another process if that process holds the Lease, or has written a status since this process read the resource.
     */
    Optional<ReconcileResult> deferReport(MaintenanceInPass r, boolean skipped) throws KubernetesException {
        Optional<NamespaceLease.Holder> other = r.lease().otherOperator();
        if (other.isPresent()) {
            return Optional.of(standBy(r, other.get()));
        }
        boolean overtaken = !skipped && !r.lease().holds() && new StatusWriter(kubernetes).overtaken(r.resource());
        return overtaken ? Optional.of(ReconcileResult.after(pace.afterStep())) : Optional.empty();
    }

    /**
     * Lets this operator pod skip a reconciliation while another one holds the Lease that locks the namespace. Returns
     * when to check again, or empty if the reconciliation has to run.
     *
     * <p>It also runs now and then if the holder is late with renewing the Lease while a Redis pod is allowed to stop.
     * The holder may be frozen, and could then not take that permission back when it becomes unsafe.
     */
    Optional<Duration> standBy(PassContext pass, Collection<MaintenanceInPass> resources) throws KubernetesException {
        NamespaceMemory namespace = pass.namespace();
        namespace
                .lease()
                .noteMaintenances(pass.all().stream()
                        .map(m ->
                                m.getMetadata().getUid() + "/" + m.getMetadata().getResourceVersion())
                        .collect(Collectors.toSet()));
        Optional<NamespaceLease.Holder> other = namespace.lease().recentOtherOperator();
        if (other.isEmpty()) {
            resources.forEach(r -> r.memory().standingBy().set(Optional.empty()));
            return Optional.empty();
        }
        boolean due = false;
        for (MaintenanceInPass r : resources) {
            Instant since = r.memory()
                    .standingBy()
                    .updateAndGet(at -> at.or(() -> Optional.of(pass.now())))
                    .orElseThrow();
            due |= !pass.now().isBefore(since.plus(pace.refused()));
            leaveToOther(r);
        }
        // A healthy holder renews the Lease after a quarter of its duration. After a third, the holder is late.
        boolean holderIsLate = other.get()
                        .left()
                        .compareTo(other.get().duration().multipliedBy(2).dividedBy(3))
                <= 0;
        if (due && holderIsLate) {
            resources.forEach(r -> r.memory().standingBy().set(Optional.of(pass.now())));
        }
        boolean observes = due
                && holderIsLate
                && kubernetes.pods(namespace.name()).stream()
                        .anyMatch(pod -> pod.leave().released());
        return observes
                ? Optional.empty()
                : Optional.of(standBy(namespace, other.get()).again());
    }

    private ReconcileResult standBy(MaintenanceInPass r, NamespaceLease.Holder holder) {
        LOG.debug("{} is at work in this namespace", holder.name());
        leaveToOther(r);
        return standBy(r.namespace(), holder);
    }

    /**
     * Resets the deadlines and metrics of a NodeMaintenance that another operator pod handles now. They would be
     * outdated if this operator pod took over again later.
     */
    private void leaveToOther(MaintenanceInPass r) {
        r.memory().resetDeadlines();
        listener.gone(r.namespace().name(), r.name());
    }

    private ReconcileResult standBy(NamespaceMemory namespace, NamespaceLease.Holder holder) {
        namespace.clusters().all().forEach(cluster -> cluster.foreignFailovers().forget());
        return ReconcileResult.after(
                Collections.min(List.of(STAND_BY, pace.refused(), holder.left().plus(pace.waiting()))));
    }

    /**
     * Stops all work on slots at shutdown. It gives up the Lease of each namespace whose work has stopped in time, and
     * lets the other Leases expire.
     */
    void releaseAll(OperatorMemory memory, Duration patience) {
        memory.stopTakingLeases();
        long deadline = System.nanoTime() + patience.toNanos();
        memory.all().forEach(namespace -> namespace.workers().end(Duration.ZERO));
        for (NamespaceMemory namespace : memory.all()) {
            List<String> busy = namespace.workers().end(Duration.ofNanos(deadline - System.nanoTime()));
            if (busy.isEmpty()) {
                release(namespace);
            } else {
                LOG.warn(
                        "slots are still moving for {} in namespace {}; the next process goes on with what is left half-way",
                        String.join(", ", busy),
                        namespace.name());
            }
        }
    }

    private static void release(NamespaceMemory namespace) {
        try {
            if (namespace
                    .reconciliations()
                    .writeLock()
                    .tryLock(LAST_RECONCILIATION.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    namespace.lease().release();
                } finally {
                    namespace.reconciliations().writeLock().unlock();
                }
            }
        } catch (KubernetesException e) {
            LOG.warn(
                    "the Lease {} of namespace {} could not be released and runs out by itself: {}",
                    NamespaceLease.NAME,
                    namespace.name(),
                    e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
