package dev.redismaintenance.plan.machine;

import java.util.Optional;

/**
 * The present worker and readiness of a pod.
 *
 * @param machine the worker that the pod is bound to; empty until the pod is scheduled
 * @param unreadyCause why the pod does not become ready, if something is wrong
 */
public record PodLocation(
        String uid, Optional<String> machine, boolean ready, boolean terminating, Optional<String> unreadyCause) {}
