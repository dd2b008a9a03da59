package dev.redismaintenance.plan.machine;

import java.util.Optional;

/**
 * Where a pod is now.
 *
 * @param machine    the Kubernetes Node that it is bound to; empty while no one takes it
 * @param standstill why it does not become ready, where something is wrong
 */
public record PodLocation(
        String uid, Optional<String> machine, boolean ready, boolean terminating, Optional<String> standstill) {}
