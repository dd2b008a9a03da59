package dev.redismaintenance.rest;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;

/** Reads a cluster with the operator's permissions. Check first that the caller may list its pods. */
@FunctionalInterface
interface ClusterReader {
    ClusterOverview.Seen read(Cluster cluster) throws KubernetesException;
}
