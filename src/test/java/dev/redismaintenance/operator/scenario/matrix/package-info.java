/**
 * The failure matrix compares each failure during a maintenance (a cell) with the same failure in a cluster without the
 * operator (the control).
 */
package dev.redismaintenance.operator.scenario.matrix;
