package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.plan.machine.StopRequests;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes the StatefulSet controller repeat an update that the webhook has refused, and publishes an event that says why
 * the update waits.
 *
 * <p>After refusals, the controller pauses for up to 1,000 seconds, and only a change of the StatefulSet or of a pod
 * wakes it ({@code updatePod} in {@code stateful_set.go}). The controller's own events are limited to one in five
 * minutes after the first 25 ({@code defaultSpamQPS} in client-go), so they name outdated causes.
 */
record HeldUpdateRetrier(Kubernetes kubernetes, String namespace, Instant now) {
    static final Duration REMINDER = Duration.ofSeconds(30);

    /** An unchanged cause gets a new event after this time, so that the cause appears among the latest events again. */
    private static final Duration SAME_EVENT = Duration.ofMinutes(10);

    /**
     * Removes the annotation about a refused request from pods that the operator no longer protects. The change makes
     * the StatefulSet controller retry its update at once.
     */
    void withdraw(List<PodFacts> unprotected) throws KubernetesException {
        for (PodFacts pod : unprotected) {
            if (pod.leave().request().isPresent()) {
                kubernetes.recordStopRequest(namespace, pod, Optional.empty());
            }
        }
    }

    /**
     * Makes the StatefulSet controller retry each refused update that it has not retried lately, by rewriting an
     * annotation of the pod. The update thus also continues if the webhook has been removed.
     *
     * @param causes what each pod waits for, by the name of the pod
     */
    void remind(List<PodFacts> pods, Map<String, UpdatePlan> updates, Map<String, String> causes)
            throws KubernetesException {
        for (StopRequests.Asked asked : new StopRequests(pods, Set.of(), updates, Duration.ZERO, now).counting()) {
            PodFacts pod = asked.pod();
            if (!now.isBefore(asked.at().plus(REMINDER))) {
                kubernetes.recordStopRequest(
                        namespace,
                        pod,
                        Optional.of(new StopRequest(asked.kind(), now.truncatedTo(ChronoUnit.SECONDS))));
                explain(pod, Optional.ofNullable(causes.get(pod.name())));
            }
        }
    }

    private void explain(PodFacts pod, Optional<String> cause) throws KubernetesException {
        if (cause.isPresent()) {
            String message = "The update waits for pod " + pod.name() + " because " + cause.get();
            kubernetes.controllerEvent(namespace, pod, EventReason.UpdateHeld.event(message, occasion(now)));
        }
    }

    static String occasion(Instant now) {
        return String.valueOf(now.getEpochSecond() / SAME_EVENT.toSeconds());
    }
}
