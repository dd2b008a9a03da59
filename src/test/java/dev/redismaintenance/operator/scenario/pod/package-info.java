/** Scenarios on real servers in which one pod hands over its role and returns. */
package dev.redismaintenance.operator.scenario.pod;
