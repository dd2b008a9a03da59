package dev.redismaintenance.cluster.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;

/** Slots that are to go from one primary to another. */
public record Transfer(NodeId from, NodeId to, SlotRanges slots) {
}
