package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.NodeId;

/**
 * A replica that a maintenance or a drain keeps from taking over, and that returns when this has ended.
 *
 * @param cause why it is away, as a clause that follows the name of its pod
 * @param end what brings it back, as a sentence without its full stop. A blank follows a command
 * @param restarts it returns without anybody's help
 */
public record AwayReplica(NodeId node, String pod, String cause, String end, boolean restarts) {}
