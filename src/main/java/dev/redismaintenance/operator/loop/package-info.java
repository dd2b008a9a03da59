/**
 * Runs the reconciliation of maintenances: it observes, decides, acts and reports. Only this package sends commands
 * that change a Redis server.
 */
package dev.redismaintenance.operator.loop;
