package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The connections that had shard channels on a server before its shard changed.
 *
 * <p>A server ends the shard channels of each slot that gets another owner, also in a failover and on replicas ({@code clusterDelSlot}).
 * It leaves the connections open, and most libraries subscribe again only on a new one. Afterwards nothing marks such a connection, so it
 * has to be known from before.
 *
 * @param runId the IDs of connections mean nothing after a restart
 * @param shard a digest of the primary and the slots of the server's shard, as it saw them itself
 * @param channels the number of shard channels by the ID of the connection
 */
public record ShardSubscribers(NodeId node, String runId, String shard, Map<Long, Integer> channels) {
    /** A connection that has gone on to another command has unsubscribed or has noticed the end. Closing it could fail a write. */
    private static final Set<String> OF_SUBSCRIBERS =
            Set.of("ssubscribe", "subscribe", "psubscribe", "unsubscribe", "punsubscribe", "ping");

    public ShardSubscribers {
        channels = Map.copyOf(channels);
    }

    /** @param before must have been read before the connections, so that no change in between is missed */
    public static ShardSubscribers of(NodeReport before, List<ClientConnection> connections) {
        return new ShardSubscribers(
                before.id(),
                before.runId(),
                shard(before),
                connections.stream()
                        .filter(c -> c.shardChannels() > 0)
                        .collect(Collectors.toMap(ClientConnection::id, ClientConnection::shardChannels)));
    }

    private static String shard(NodeReport report) {
        NodeId primary = report.own().primary().orElse(report.id());
        SlotRanges slots = report.row(primary).map(NodeRow::slots).orElse(SlotRanges.NONE);
        return Integer.toHexString((primary.value() + slots).hashCode());
    }

    /** Returns whether the same process now sees another shard. Only then can it have ended a channel. */
    public boolean shardChanged(NodeReport now) {
        return runId.equals(now.runId()) && !shard.equals(shard(now));
    }

    /** Returns the IDs of the connections that have fewer shard channels in the later list, or are not in it. */
    public List<Long> reducedIn(ShardSubscribers later) {
        return channels.keySet().stream()
                .filter(id -> later.channels.getOrDefault(id, 0) < channels.get(id))
                .sorted()
                .toList();
    }

    /** Returns the IDs of those connections that have lost a shard channel and still wait for its messages. */
    public List<Long> ended(List<ClientConnection> present) {
        return present.stream()
                .filter(c ->
                        c.shardChannels() < channels.getOrDefault(c.id(), 0) && OF_SUBSCRIBERS.contains(c.command()))
                .map(ClientConnection::id)
                .toList();
    }
}
