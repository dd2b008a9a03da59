/** Scenarios on real servers for a whole Kubernetes node. */
package dev.redismaintenance.operator.scenario.machine;
