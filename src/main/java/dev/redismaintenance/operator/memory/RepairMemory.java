package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.plan.client.ShardSubscribers;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What a process remembers for the repair of one cluster's placement. A process that forgets it waits for rest once more. */
public final class RepairMemory {
    /** All nodes know of a step by then. */
    private static final Duration GOSSIP = Duration.ofSeconds(30);

    private final Map<NodeId, ShardSubscribers> subscribers = new ConcurrentHashMap<>();
    private String fingerprint = "";
    private Optional<Instant> restsSince = Optional.empty();
    private Instant ownUntil = Instant.MIN;

    /** Notes an observation without a disturbance, and returns for how long the cluster has rested. */
    public synchronized Duration rests(String present, Instant now) {
        if (restsSince.isEmpty() || (!present.equals(fingerprint) && now.isAfter(ownUntil))) {
            restsSince = Optional.of(now);
        }
        fingerprint = present;
        return Duration.between(restsSince.get(), now);
    }

    public synchronized void disturbed() {
        restsSince = Optional.empty();
        ownUntil = Instant.MIN;
    }

    /** Notes a step of the repair, whose effect does not end the rest. */
    public synchronized void stepped(Instant now) {
        ownUntil = now.plus(GOSSIP);
    }

    /** Returns whether the effect of the last step may still be spreading. */
    public synchronized boolean hasJustStepped(Instant now) {
        return now.isBefore(ownUntil);
    }

    /** Returns the sharded subscribers of each node from before a step. */
    public Map<NodeId, ShardSubscribers> subscribers() {
        return subscribers;
    }
}
