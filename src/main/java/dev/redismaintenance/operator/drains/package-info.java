/** Maintenances that begin and end by themselves when a program drains a Kubernetes Node. */
package dev.redismaintenance.operator.drains;
