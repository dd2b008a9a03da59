/** Tracks work in progress in one namespace: the Lease, slot migrations and failovers, including those of others. */
package dev.redismaintenance.operator.underway;
