/** Scenarios on real servers in which slots move or memory is short. */
package dev.redismaintenance.operator.scenario.slots;
