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
 * Remembers which connections had sharded subscriptions on a server before the server's shard changed.
 *
 * <p>A server ends the sharded subscriptions of each slot that gets another owner ({@code clusterDelSlot}). That also
 * happens in a failover, and on replicas. The server keeps the connections open, and most client libraries subscribe
 * again only on a new connection. The operator therefore closes these connections. It has to note them beforehand,
 * because nothing marks them afterwards.
 *
 * @param runId the run ID of the server. The IDs of connections are meaningless after a restart
 * @param shard a digest of the primary and the slots of the server's shard, as the server itself reported them
 * @param channels the number of shard channels of each connection, by the ID of the connection
 */
public record ShardSubscribers(NodeId node, String runId, String shard, Map<Long, Integer> channels) {
    /**
     * If one of these is a connection's last command, the client is still waiting for messages, and the connection is
     * safe to close. After any other command, the client has unsubscribed or has noticed that its subscription has
     * ended. Closing that connection could make a write fail.
     */
    private static final Set<String> OF_SUBSCRIBERS =
            Set.of("ssubscribe", "subscribe", "psubscribe", "unsubscribe", "punsubscribe", "ping");

    public ShardSubscribers {
        channels = Map.copyOf(channels);
    }

    /**
     * Notes the connections that have shard channels.
     *
     * @param before the server's report. The caller must read it before the connections, so that a change of the shard
     *     between the two reads is not missed
     */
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

    /**
     * Returns whether the same server process now reports another primary or other slots for its shard. Only then can
     * the server have ended a subscription.
     */
    public boolean shardChanged(NodeReport now) {
        return runId.equals(now.runId()) && !shard.equals(shard(now));
    }

    /** Returns the IDs of the connections that have lost a sharded subscription, or were closed, since this record. */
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
