package dev.redismaintenance.tools.e2e;

/** A difference between the cluster of a {@link DisruptionCase} and {@code k8s/samples/servers/valkey-cluster.yaml}. */
enum Variation {
    /** A restarted server keeps its node ID, and has no keys. */
    NO_PERSISTENCE,
    /** The client loads 1 MB instead of {@code E2E_MB}. */
    LITTLE_DATA,
    /** Each shard has 1 GB instead of its share of {@code E2E_MB}, and the servers have the memory for it. */
    LARGE_SHARDS,
    /**
     * A full copy waits for 15 seconds ({@code repl-diskless-sync-delay}), so a pod is ready long before it is in sync.
     */
    SLOW_COPY,
    /** Three primaries, one on each worker. */
    NO_REPLICAS,
    /** The first worker has a primary and its only replica. */
    SHARD_ON_ONE_WORKER,
    /** The pod that a rolling update or a scale-down stops first is a primary. In the sample it is always a replica. */
    LAST_POD_PRIMARY,
    /** A new CPU request restarts the server. */
    RESTARTING_RESIZE,
    VALKEY_8,
    /** Each volume is bound to the worker on which its pod first ran. */
    LOCAL_VOLUMES,
    /** The servers have an emptyDir, so each new pod is a new node. */
    NO_VOLUMES
}
