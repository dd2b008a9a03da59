package dev.redismaintenance.cluster.pod;

/**
 * Describes the scale-down with which a StatefulSet removes a pod permanently.
 *
 * @param toZero whether the StatefulSet keeps no pod at all
 */
public record ScaleDown(boolean toZero) {}
