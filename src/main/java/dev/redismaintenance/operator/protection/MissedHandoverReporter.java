package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.plan.UnpreparedStop;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a primary, or the last copy of a shard, has stopped before the operator could hand its work over. Writes
 * may have been lost then. That happens when somebody deletes the pod, the webhook is not called, the server crashes,
 * or the worker fails. The remaining servers tell which role the stopped pod had ({@link UnpreparedStop}).
 */
public final class MissedHandoverReporter {
    private static final Logger LOG = LoggerFactory.getLogger(MissedHandoverReporter.class);

    /**
     * A stop is reported only after this delay. The deletion or scale-down of a StatefulSet, which makes the stop
     * intentional, can reach the operator's cache later than the deletion of the pods.
     */
    static final Duration SETTLE = Duration.ofSeconds(2);

    /** A reported pod is forgotten after this time, because the pod may never become ready again. */
    private static final Duration REMEMBERED = Duration.ofDays(1);

    private final ProtectedPods pods;
    private final Kubernetes kubernetes;
    private final ProtectedClusterApi api;
    private final Clusters clusters;
    private final Clock clock;
    private final Runnable counter;
    private final Queue<Stop> stops = new ConcurrentLinkedQueue<>();
    private final Queue<Loss> losses = new ArrayDeque<>();

    /**
     * The pods that were reported and have not been ready since. This keeps a crash loop, or a deletion after a crash,
     * from being reported as another stop.
     */
    private final Map<List<String>, Instant> reported = new ConcurrentHashMap<>();

    /** @param ended true if the server's container has ended, and false if the pod has only become unready */
    private record Stop(String namespace, PodFacts pod, boolean ended, Instant at) {
        List<String> key() {
            return List.of(namespace, pod.name());
        }
    }

    private record Loss(Stop stop, UnpreparedStop role) {}

    /** Finds the cluster of some pods. */
    public interface Clusters {
        ClusterOverview.Seen of(String namespace, List<PodFacts> pods, ServerAnswerCache answers)
                throws KubernetesException;
    }

    public MissedHandoverReporter(
            ProtectedPods pods,
            Kubernetes kubernetes,
            ProtectedClusterApi api,
            Clusters clusters,
            Clock clock,
            Runnable counter) {
        this.pods = pods;
        this.kubernetes = kubernetes;
        this.api = api;
        this.clusters = clusters;
        this.clock = clock;
        this.counter = counter;
    }

    /** Notes a change of a pod. It does not block. */
    public void changed(String namespace, PodFacts before, Optional<PodFacts> after) {
        Optional<PodFacts> same = after.filter(pod -> pod.uid().equals(before.uid()));
        boolean ran = before.reach().started().isPresent();
        boolean ended = ran
                && same.filter(pod ->
                                pod.reach().started().equals(before.reach().started()))
                        .isEmpty();
        boolean unready = before.ready() && same.filter(PodFacts::ready).isEmpty();
        boolean released = before.leave().drainable()
                || same.filter(pod -> pod.leave().drainable()).isPresent();
        Stop stop = new Stop(namespace, before, ended, clock.instant());
        if ((ended || unready) && !released && !reported.containsKey(stop.key())) {
            stops.add(stop);
        }
        if (!before.ready() && after.filter(PodFacts::ready).isPresent()) {
            reported.remove(stop.key());
        }
    }

    /**
     * Processes the recorded stops. It queries the servers at once, before an election hides the role that the stopped
     * pod had. It publishes the warning only after {@link #SETTLE}. Only one thread calls this method.
     */
    public void report() {
        Instant now = clock.instant();
        reported.values().removeIf(at -> at.plus(REMEMBERED).isBefore(now));
        ServerAnswerCache answers = new ServerAnswerCache();
        for (int waiting = stops.size(); waiting > 0; waiting--) {
            Stop stop = stops.remove();
            if (!reported.containsKey(stop.key()) && pods.wouldHold(stop.namespace(), stop.pod())) {
                roleToReport(stop, answers).ifPresent(role -> {
                    reported.put(stop.key(), now);
                    losses.add(new Loss(stop, role));
                });
            }
        }
        while (!losses.isEmpty() && !losses.element().stop().at().plus(SETTLE).isAfter(now)) {
            Loss loss = losses.remove();
            if (!isWorkloadRemoved(loss.stop())) {
                publish(loss.stop(), loss.role());
            }
        }
    }

    private Optional<WorkloadGroup> group(Stop stop) {
        String workload = OptedInWorkload.nameOf(stop.pod());
        return WorkloadGroup.of(api.workloads(stop.namespace()), api.reports(stop.namespace())).stream()
                .filter(group ->
                        group.workloads().stream().anyMatch(one -> one.name().equals(workload))
                                || group.report().stream()
                                        .flatMap(r -> r.workloads().stream())
                                        .anyMatch(one -> one.name().equals(workload)))
                .findFirst();
    }

    /** Returns the role that the stopped pod had, or empty if the stop deserves no alert. */
    private Optional<UnpreparedStop> roleToReport(Stop stop, ServerAnswerCache answers) {
        Optional<WorkloadGroup> group = group(stop);
        Optional<ProtectedClusterStatus> status = group.flatMap(WorkloadGroup::status);
        boolean spare = stop.pod().mark().isPresent()
                || status.filter(last -> last.spares().contains(stop.pod().name()))
                        .isPresent();
        boolean noCluster = ProtectionStatus.find(status, ProtectionStatus.PROTECTED)
                .filter(condition -> condition.reason().equals(ProtectionReason.NotACluster.name()))
                .isPresent();
        UnpreparedStop role;
        try {
            ClusterView view = clusters.of(
                            stop.namespace(), group.map(WorkloadGroup::pods).orElse(List.of()), answers)
                    .view();
            role = UnpreparedStop.of(view, stop.pod(), stop.ended(), spare);
        } catch (KubernetesException e) {
            LOG.warn(
                    "{}: the role of the stopped pod {} is not known: {}",
                    stop.namespace(),
                    stop.pod().name(),
                    e.getMessage());
            role = stop.ended() ? UnpreparedStop.UNKNOWN : UnpreparedStop.STILL_RUNS;
        }
        return Optional.of(role)
                .filter(found -> !noCluster && found != UnpreparedStop.STILL_RUNS && found != UnpreparedStop.HARMLESS);
    }

    /**
     * Returns whether the pod has stopped because its workload or namespace was deleted or scaled down. The operator
     * watches no controllers other than StatefulSets. The workload of any other pod counts as deleted if all pods of
     * its cluster are gone or terminating.
     */
    private boolean isWorkloadRemoved(Stop stop) {
        boolean noneLeft = stop.pod().reach().statefulSet().isEmpty()
                && group(stop).stream().flatMap(group -> group.pods().stream()).allMatch(PodFacts::terminating);
        try {
            return noneLeft || !pods.wouldHold(stop.namespace(), stop.pod()) || kubernetes.ends(stop.namespace());
        } catch (KubernetesException e) {
            LOG.warn(
                    "{}: the operator cannot tell whether the namespace is being deleted: {}",
                    stop.namespace(),
                    e.getMessage());
            return false;
        }
    }

    private void publish(Stop stop, UnpreparedStop role) {
        PodFacts pod = stop.pod();
        String what = switch (role) {
            case PRIMARY ->
                "The primary " + pod.name() + " has stopped without a handover, so its shard may have lost writes. ";
            case LAST_COPY -> "Pod " + pod.name() + " has stopped with the last copy of its shard. Keep its volume. ";
            default ->
                "Pod " + pod.name()
                        + " has stopped without a handover. No other server tells whether it was a primary. ";
        };
        String cause = pod.leave().request().isPresent()
                ? "The webhook was holding it. Unless it has crashed or was deleted, a call of the webhook has failed; "
                        + "automatic.webhook.failClosed=Protected prevents that."
                : "Its server or worker has failed, it was deleted by force, stopped while no replica could take over, "
                        + "or the webhook did not answer: see kubectl get protectedclusters.";
        counter.run();
        LOG.warn("{}: {}{}", stop.namespace(), what, cause);
        // Both operator pods derive the same event from this value, so the API server stores the event only once.
        String occasion =
                pod.uid() + pod.reach().started().map(Instant::toString).orElse("");
        try {
            kubernetes.controllerEvent(
                    stop.namespace(), pod, EventReason.StoppedWithoutHandover.event(what + cause, occasion));
        } catch (KubernetesException e) {
            LOG.warn("nor can an event say so: {}", e.getMessage());
        }
    }
}
