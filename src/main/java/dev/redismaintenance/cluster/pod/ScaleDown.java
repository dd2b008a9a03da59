package dev.redismaintenance.cluster.pod;

/**
 * How a StatefulSet removes a pod for good.
 *
 * @param toZero        it keeps no pod
 * @param deletesClaims the claims go with the pod, by {@code persistentVolumeClaimRetentionPolicy.whenScaled}
 */
public record ScaleDown(boolean toZero, boolean deletesClaims) {}
