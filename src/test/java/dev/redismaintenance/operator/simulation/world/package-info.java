/** The Kubernetes API in memory, its faults, and the checks that run after every simulated step. */
package dev.redismaintenance.operator.simulation.world;
