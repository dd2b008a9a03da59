/** The failure matrix: each failure during a maintenance is compared with the same failure without one. */
package dev.redismaintenance.operator.scenario.matrix;
