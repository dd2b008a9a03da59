package dev.redismaintenance.kubernetes;

/** Reads a worker directly from the API server, for decisions that cannot rely on a watch that may lag. */
@FunctionalInterface
public interface UncachedWorkerCheck {
    /** Returns whether the Kubernetes Node is cordoned or marked for removal. */
    boolean isLeaving(String kubernetesNode) throws KubernetesException;
}
