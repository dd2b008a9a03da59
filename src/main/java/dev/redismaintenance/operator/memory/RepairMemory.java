package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.plan.client.ShardSubscribers;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the operator remembers for the repair of one cluster's placement. A repair waits until the cluster has been
 * stable for a while. If this memory is lost, the repair only waits for that time again.
 */
public final class RepairMemory {
    /** Within this time, gossip has told all nodes about the effect of a repair step. */
    private static final Duration GOSSIP = Duration.ofSeconds(30);

    private final Map<NodeId, ShardSubscribers> subscribers = new ConcurrentHashMap<>();
    private String fingerprint = "";
    private Optional<Instant> stableSince = Optional.empty();
    private Instant ownChangesUntil = Instant.MIN;

    /**
     * Records that the cluster was found healthy, and returns for how long it has been stable. A repair of the
     * placement starts only in a stable cluster.
     *
     * @param present a fingerprint of the cluster's topology. A change restarts the time, unless the repair itself has
     *     just changed the cluster
     */
    public synchronized Duration rests(String present, Instant now) {
        if (stableSince.isEmpty() || (!present.equals(fingerprint) && now.isAfter(ownChangesUntil))) {
            stableSince = Optional.of(now);
        }
        fingerprint = present;
        return Duration.between(stableSince.get(), now);
    }

    public synchronized void disturbed() {
        stableSince = Optional.empty();
        ownChangesUntil = Instant.MIN;
    }

    /** Records a step of the repair. The changes that this step causes do not restart the time of stability. */
    public synchronized void stepped(Instant now) {
        ownChangesUntil = now.plus(GOSSIP);
    }

    /** Returns whether the effect of the last step may still be spreading. */
    public synchronized boolean hasJustStepped(Instant now) {
        return now.isBefore(ownChangesUntil);
    }

    /** Returns the clients that were subscribed to shard channels on each node before the last step. */
    public Map<NodeId, ShardSubscribers> subscribers() {
        return subscribers;
    }
}
