package dev.redismaintenance.api;

/** Says when the maintenance of a Kubernetes Node may evict pods, so that they are recreated on other Nodes. */
public enum EvictPods {
    /** Only where otherwise no copy of a shard, or no majority, would remain outside the machine. */
    WhenNeeded,
    /** In addition, each pod as soon as it is in maintenance. */
    Always,
    Never
}
