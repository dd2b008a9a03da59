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
 * Lists the safety checks (gates) that can block a step in each phase of a maintenance. All gates are always evaluated
 * and reported. A new gate blocks only in the phases that list it here.
 */
public enum GatePhase {
    /** Before a maintenance begins, and before each of its steps that changes the cluster. */
    STEP(ClusterHealthy, QuorumSafe, RedundancyKept, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * The operator has not chosen the targets for a node's slots yet. RedundancyKept is left out, because it would
     * count the node as the only copy of these slots.
     */
    SLOT_PLANNING(ClusterHealthy, QuorumSafe, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /** No replica can take over. RedundancyKept is left out, because the missing replica is the more useful reason to report. */
    NO_ELIGIBLE_REPLICA(ClusterHealthy, QuorumSafe, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * A slot migration of this maintenance is unfinished. The migration continues without waiting for other
     * maintenances.
     */
    OWN_SLOTS_OPEN(ClusterHealthy, QuorumSafe, RedundancyKept, CapacityAvailable, CommandsPermitted),
    /**
     * The operator is about to complete somebody else's unfinished slot migration. ClusterHealthy is left out, because
     * only that step makes the cluster healthy again.
     */
    FOREIGN_SLOTS_OPEN(QuorumSafe, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /** Before the node returns to service. Quorum and redundancy are checked before each later step. */
    OPENING(ClusterHealthy, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /** The node is in maintenance. Nothing is changed, so other operations do not matter. */
    IN_MAINTENANCE(ClusterHealthy, QuorumSafe, RedundancyKept, CapacityAvailable, CommandsPermitted),
    /** Before a snapshot is taken in advance, which changes nothing. */
    ADVANCE_SNAPSHOT(ClusterHealthy, NoOtherOperation);

    @SuppressWarnings("ImmutableEnumChecker") // The set never leaves this class.
    private final Set<GateName> gates;

    GatePhase(GateName first, GateName... others) {
        this.gates = EnumSet.of(first, others);
    }

    /** Returns the verdicts of the gates that can block in this phase. */
    public List<Verdict> heard(List<Verdict> all) {
        return all.stream().filter(verdict -> gates.contains(verdict.gate())).toList();
    }
}
