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
 * Lists for each phase of a maintenance which safety checks ("gates") can block the next step. The operator always
 * evaluates and reports all checks. A new check blocks nothing until it is added to a phase here.
 */
public enum SafetyCheckPhase {
    /** Before a maintenance begins, and before each of its steps that changes the cluster. */
    STEP(ClusterHealthy, QuorumSafe, RedundancyKept, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * Slots have to leave a primary, but the operator has not chosen their new owners yet. The check RedundancyKept is
     * left out, because it would always fail: until then, that primary looks like the only copy of the slots.
     */
    SLOT_PLANNING(ClusterHealthy, QuorumSafe, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * A primary has to hand over, but none of its replicas can take over. The check RedundancyKept is left out, because
     * its failure would hide the more useful message about the missing replica.
     */
    NO_ELIGIBLE_REPLICA(ClusterHealthy, QuorumSafe, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * A slot migration of this maintenance is unfinished. The migration continues without waiting for other
     * maintenances.
     */
    OWN_SLOTS_OPEN(ClusterHealthy, QuorumSafe, RedundancyKept, CapacityAvailable, CommandsPermitted),
    /**
     * The operator is about to complete a slot migration that somebody else has left unfinished. The check
     * ClusterHealthy is left out, because it fails until this very step has completed the migration.
     */
    FOREIGN_SLOTS_OPEN(QuorumSafe, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * The maintenance ends, and the server is about to return to service. The checks QuorumSafe and RedundancyKept are
     * left to the following steps, which restore the roles and slots.
     */
    OPENING(ClusterHealthy, CapacityAvailable, CommandsPermitted, NoOtherOperation),
    /**
     * The server is in maintenance, and the operator only confirms that stopping it is still safe. That changes nothing
     * in the cluster, so the check NoOtherOperation is left out.
     */
    IN_MAINTENANCE(ClusterHealthy, QuorumSafe, RedundancyKept, CapacityAvailable, CommandsPermitted),
    /**
     * A user has asked the operator to record roles, slots and settings ahead of a maintenance. That changes no server.
     */
    ADVANCE_SNAPSHOT(ClusterHealthy, NoOtherOperation);

    @SuppressWarnings("ImmutableEnumChecker") // The set never leaves this class.
    private final Set<GateName> gates;

    SafetyCheckPhase(GateName first, GateName... others) {
        this.gates = EnumSet.of(first, others);
    }

    /** Returns only the results of those safety checks that can block a step in this phase. */
    public List<Verdict> heard(List<Verdict> all) {
        return all.stream().filter(verdict -> gates.contains(verdict.gate())).toList();
    }
}
