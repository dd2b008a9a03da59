/** Random cases for the whole operator, and the oracles that judge them by the true state of the simulated servers. */
package dev.redismaintenance.operator.simulation.generator;
