/** Reads the pods, servers, snapshots and other NodeMaintenances that a decision needs. */
package dev.redismaintenance.operator.observe;
