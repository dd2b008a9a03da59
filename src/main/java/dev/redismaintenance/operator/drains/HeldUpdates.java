package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.plan.machine.LeaveRequests;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps the StatefulSet controller asking, and says why its update waits. That controller pauses for up to 1,000 seconds after refusals,
 * and only a change of the StatefulSet or of a pod wakes it ({@code updatePod} in {@code stateful_set.go}). Its own events are limited to
 * one in five minutes after the first 25 ({@code defaultSpamQPS} in client-go), so they name old causes.
 */
record HeldUpdates(Kubernetes kubernetes, String namespace, Instant now) {
    static final Duration REMINDER = Duration.ofSeconds(30);

    /** The same cause gives a new event after this time, so that it is the latest one again. */
    private static final Duration SAME_EVENT = Duration.ofMinutes(10);

    /** Removes the requests of pods that are no longer protected, which lets their update continue at once. */
    void withdraw(List<PodFacts> unprotected) throws KubernetesException {
        for (PodFacts pod : unprotected) {
            if (pod.leave().request().isPresent()) {
                kubernetes.recordLeaveRequest(namespace, pod, Optional.empty());
            }
        }
    }

    /**
     * Renews the request of each pod for which the controller has not asked lately. If the webhook is gone, the update then continues.
     *
     * @param causes what each pod waits for, by name
     */
    void remind(List<PodFacts> pods, Map<String, UpdatePlan> updates, Map<String, String> causes)
            throws KubernetesException {
        for (LeaveRequests.Asked asked : new LeaveRequests(pods, Set.of(), updates, Duration.ZERO, now).counting()) {
            PodFacts pod = asked.pod();
            if (!now.isBefore(asked.at().plus(REMINDER))) {
                kubernetes.recordLeaveRequest(
                        namespace,
                        pod,
                        Optional.of(new LeaveRequest(asked.kind(), now.truncatedTo(ChronoUnit.SECONDS))));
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
