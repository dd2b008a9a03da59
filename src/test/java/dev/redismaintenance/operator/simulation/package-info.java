/** The whole loop against a cluster and a Kubernetes API in memory. These tests need no server. */
package dev.redismaintenance.operator.simulation;
