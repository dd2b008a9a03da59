package dev.redismaintenance.api;

/** Says when the maintenance of a Kubernetes Node may evict pods, so that they are recreated on other Nodes. */
public enum EvictPods {
    /**
     * Evicts a pod only if a shard would otherwise have no copy on the other workers, or if those workers would have no
     * majority of the primaries.
     */
    WhenNeeded,
    /** Evicts every pod as soon as it is in maintenance, so that no pod of the Redis cluster stays on the worker. */
    Always,
    Never
}
