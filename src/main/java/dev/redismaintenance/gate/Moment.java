package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.CapacityAvailable;
import static dev.redismaintenance.gate.GateName.ClusterHealthy;
import static dev.redismaintenance.gate.GateName.CommandsPermitted;
import static dev.redismaintenance.gate.GateName.NoOtherOperation;
import static dev.redismaintenance.gate.GateName.QuorumSafe;
import static dev.redismaintenance.gate.GateName.RedundancyKept;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Which gates have a say at which moment? All are asked each time, and what they find is told; only those named here can hold a step up. So
 * a new gate has a say where its author writes it, and nowhere else.
 */
public enum Moment {
    /** Before a maintenance begins, and before each of its steps that changes the cluster. */
    STEP(ClusterHealthy,
            QuorumSafe,
            RedundancyKept,
            CapacityAvailable,
            CommandsPermitted,
            NoOtherOperation),
    /** Slots leave a node and have no place yet: that its own copy goes with them is no reason against it. */
    SLOTS_GO(ClusterHealthy,
            QuorumSafe,
            CapacityAvailable,
            CommandsPermitted,
            NoOtherOperation),
    /** Nobody can take the shard over. That is the better answer than that the shard would have no copy. */
    WITHOUT_HEIR(ClusterHealthy,
            QuorumSafe,
            CapacityAvailable,
            CommandsPermitted,
            NoOtherOperation),
    /** Slots of this maintenance are half-way, and are not left lying for another one's sake. */
    GO_ON_HALF_WAY(ClusterHealthy,
            QuorumSafe,
            RedundancyKept,
            CapacityAvailable,
            CommandsPermitted),
    /** Slots that somebody has left half-way are finished, which puts the cluster in order. */
    FINISH_HALF_WAY(QuorumSafe,
            CapacityAvailable,
            CommandsPermitted,
            NoOtherOperation),
    /** The node is opened again. Quorum and copies are asked about before each step that follows. */
    OPENING(ClusterHealthy, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /** The node is in maintenance: whose turn it is matters only to who wants to change something. */
    IN_MAINTENANCE(ClusterHealthy,
            QuorumSafe,
            RedundancyKept,
            CapacityAvailable,
            CommandsPermitted),
    /** A snapshot is made ahead, and nothing is changed. */
    RECORD_AHEAD(ClusterHealthy, NoOtherOperation);

    @SuppressWarnings("ImmutableEnumChecker") // nobody else gets hold of it
    private final Set<GateName> gates;

    Moment( GateName first, GateName... others) {
        this.gates = EnumSet.of(first, others);
    }

    public boolean hears(GateName gate) {
        return gates.contains(gate);
    }

    /** Of these answers those that count now. */
    public List<Verdict> heard(List<Verdict> all) {
        return all.stream().filter(verdict -> hears(verdict.gate())).toList();
    }
}
