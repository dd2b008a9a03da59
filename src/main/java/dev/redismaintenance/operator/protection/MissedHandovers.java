package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ProtectedPods;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.EvictionNotes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports protected pods that were stopped although nothing had released them: the webhook was not called or did not answer, or somebody
 * has deleted the pod.
 */
public final class MissedHandovers {
    private static final Logger LOG = LoggerFactory.getLogger(MissedHandovers.class);

    /** The deletion or scale-down of a StatefulSet can reach its cache later than that of its pods. */
    static final Duration SETTLE = Duration.ofSeconds(2);

    /** An older note is of an eviction that a budget has refused. That pod may serve again. */
    private static final Duration OWN_EVICTION = Duration.ofMinutes(1);

    private final ProtectedPods pods;
    private final Kubernetes kubernetes;
    private final Clock clock;
    private final Runnable counter;
    private final Queue<Stop> stops = new ConcurrentLinkedQueue<>();

    private record Stop(String namespace, PodFacts pod, Instant at) {}

    public MissedHandovers(ProtectedPods pods, Kubernetes kubernetes, Clock clock, Runnable counter) {
        this.pods = pods;
        this.kubernetes = kubernetes;
        this.clock = clock;
        this.counter = counter;
    }

    /** Notes a change of a pod. It does not block. */
    public void changed(String namespace, PodFacts before, Optional<PodFacts> after) {
        Optional<PodFacts> same = after.filter(pod -> pod.uid().equals(before.uid()));
        boolean served = before.reach().started().isPresent() && !before.terminating();
        boolean released = before.leave().drainable()
                || same.filter(pod -> pod.leave().drainable()).isPresent();
        if (served && !released && same.map(PodFacts::terminating).orElse(true)) {
            stops.add(new Stop(namespace, before, clock.instant()));
        }
    }

    /** One thread calls it. */
    public void report() {
        Instant limit = clock.instant().minus(SETTLE);
        while (!stops.isEmpty() && !stops.element().at().isAfter(limit)) {
            Stop stop = stops.remove();
            if (pods.wouldHold(stop.namespace(), stop.pod()) && !isOwnEviction(stop)) {
                report(stop.namespace(), stop.pod());
            }
        }
    }

    /** The operator confirms its own eviction with a fresh look, which can be ahead of the pod's label. It notes the eviction first. */
    private boolean isOwnEviction(Stop stop) {
        try {
            return kubernetes.maintenances(stop.namespace()).stream()
                    .flatMap(m -> EvictionNotes.read(m, stop.at()).stream())
                    .anyMatch(eviction -> eviction.uid().equals(stop.pod().uid())
                            && eviction.age().compareTo(OWN_EVICTION) < 0);
        } catch (KubernetesException e) {
            LOG.warn(
                    "{}: the operator cannot tell whether it has evicted pod {} itself: {}",
                    stop.namespace(),
                    stop.pod().name(),
                    e.getMessage());
            return false;
        }
    }

    private void report(String namespace, PodFacts pod) {
        String cause = pod.leave().request().isPresent()
                ? "The webhook was holding it. Unless someone has deleted the pod, a call of the webhook has failed; "
                        + "automatic.webhook.failurePolicy=Fail prevents that."
                : "It was deleted, or the webhook did not answer: see kubectl get protectedclusters.";
        String message =
                "Pod " + pod.name() + " was stopped without a handover, so its shard may have lost writes. " + cause;
        counter.run();
        LOG.warn("{}: {}", namespace, message);
        try {
            kubernetes.controllerEvent(namespace, pod, EventReason.StoppedWithoutHandover.event(message, pod.uid()));
        } catch (KubernetesException e) {
            LOG.warn("nor can an event say so: {}", e.getMessage());
        }
    }
}
