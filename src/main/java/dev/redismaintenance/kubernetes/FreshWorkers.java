package dev.redismaintenance.kubernetes;

/** Reads Kubernetes Nodes from the API server, where their watch could be behind. */
@FunctionalInterface
public interface FreshWorkers {
    /** Returns whether the Kubernetes Node is cordoned or marked for removal. */
    boolean isLeaving(String kubernetesNode) throws KubernetesException;
}
