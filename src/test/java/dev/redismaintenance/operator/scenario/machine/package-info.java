/** Scenarios on real servers for the maintenance of a whole worker. */
package dev.redismaintenance.operator.scenario.machine;
