package dev.redismaintenance.tools.e2e;

/** A difference between the cluster of a {@link DisruptionCase} and {@code k8s/samples/servers/valkey-cluster.yaml}. */
enum Variation {
    /** A restarted server keeps its node ID, and has no keys. */
    NO_PERSISTENCE,
    /** The test client loads only 1 MB, instead of the megabytes that {@code E2E_MB} sets. */
    LITTLE_DATA,
    /** Each shard has 1 GB instead of its share of {@code E2E_MB}, and the servers have the memory for it. */
    LARGE_SHARDS,
    /**
     * A primary waits 15 seconds before it sends a full sync ({@code repl-diskless-sync-delay}), so a new replica's pod
     * is ready long before it has the data.
     */
    SLOW_COPY,
    /** Three primaries, one on each worker. */
    NO_REPLICAS,
    /** The first worker has a primary and its only replica. */
    SHARD_ON_ONE_WORKER,
    /** The pod that a rolling update or a scale-down stops first is a primary. In the sample it is always a replica. */
    LAST_POD_PRIMARY,
    /** The pods' resize policy restarts the server's container when its CPU request changes. */
    RESTARTING_RESIZE,
    VALKEY_8,
    /** Each volume is bound to the worker on which its pod first ran. */
    LOCAL_VOLUMES,
    /** The servers have an emptyDir instead of a persistent volume, so each recreated pod has a new Redis node ID. */
    NO_VOLUMES
}
