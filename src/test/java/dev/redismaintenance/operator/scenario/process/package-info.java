/** Scenarios about the operator process: permissions, Lease, restarts, log, metrics and the REST API. */
package dev.redismaintenance.operator.scenario.process;
