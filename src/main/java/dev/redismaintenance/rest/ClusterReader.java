package dev.redismaintenance.rest;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;

/** How a cluster stands, seen by the operator. Only for callers who may see its pods themselves. */
@FunctionalInterface
interface ClusterReader {
    ClusterOverview.Seen at(Cluster cluster) throws KubernetesException;
}
