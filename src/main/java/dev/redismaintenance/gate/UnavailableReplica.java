package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;

/**
 * Describes a replica that cannot take over from its primary until a maintenance or a drain has ended.
 *
 * @param cause why the replica is unavailable, as a clause that follows the name of its pod
 * @param end what brings the replica back, as a sentence without its full stop
 * @param restarts whether the replica returns without anybody's help
 */
public record UnavailableReplica(NodeId node, String pod, String cause, String end, boolean restarts) {}
