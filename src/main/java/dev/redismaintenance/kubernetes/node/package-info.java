/** Readers of Kubernetes Nodes: cordons, zones and taints. */
package dev.redismaintenance.kubernetes.node;
