package dev.redismaintenance.rest;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;

/**
 * Reads a Redis cluster with the operator's own permissions. Before using it, check that the REST API's caller may list
 * the cluster's pods.
 */
@FunctionalInterface
interface ClusterReader {
    ClusterOverview.Seen read(Cluster cluster) throws KubernetesException;
}
