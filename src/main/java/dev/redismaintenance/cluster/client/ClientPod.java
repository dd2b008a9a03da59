package dev.redismaintenance.cluster.client;

import java.util.Optional;

/**
 * The pod from which a client connects.
 *
 * @param workload the kind and name of the pod's controller
 */
public record ClientPod(String namespace, String name, Optional<String> workload) {}
