package dev.redismaintenance.operator.loop;

import dev.redismaintenance.plan.client.ClientWait;
import dev.redismaintenance.plan.machine.EvictionSettings;
import java.time.Duration;

/**
 * What whoever runs the operator has decided for all maintenances.
 *
 * @param overrideGates        whether spec.overrideGates is honoured
 * @param healRestartedClusters whether servers are introduced to each other again that all came back at new addresses
 * @param snapshotsKept        how many snapshots that were made ahead of one pod are kept; 0: all
 * @param waitForClients       the default of spec.waitForClientsSeconds
 */
public record OperatorSettings(boolean overrideGates, boolean healRestartedClusters, int snapshotsKept, EvictionSettings evictions,
        Duration waitForClients) {
    public OperatorSettings(boolean overrideGates, boolean healRestartedClusters, int snapshotsKept, Duration rescheduleTimeout,
            boolean deleteAfterRefusal, int waitForClientsSeconds) {
        this(overrideGates, healRestartedClusters, snapshotsKept, new EvictionSettings(rescheduleTimeout, deleteAfterRefusal),
                Duration.ofSeconds(waitForClientsSeconds));
        if (waitForClientsSeconds < 0 || waitForClientsSeconds > ClientWait.LONGEST_SECONDS) {
            throw new IllegalArgumentException("operator.waitForClientsSeconds (REDIS_MAINTENANCE_WAIT_FOR_CLIENTS_SECONDS) is "
                    + waitForClientsSeconds
                    + ": set it to a number from 0 to " + ClientWait.LONGEST_SECONDS);
        }
    }
}
