package dev.redismaintenance.cluster.pod;

/**
 * Describes the scale-down with which a StatefulSet removes a pod permanently.
 *
 * @param toZero whether the StatefulSet keeps no pod at all
 * @param deletesClaims whether the pod's volume claims are deleted too
 *     ({@code persistentVolumeClaimRetentionPolicy.whenScaled})
 */
public record ScaleDown(boolean toZero, boolean deletesClaims) {}
