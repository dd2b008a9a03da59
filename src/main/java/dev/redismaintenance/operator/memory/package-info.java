/**
 * Holds what the operator remembers between reconciliations, by namespace, cluster and resource. It is safe to lose all
 * of this state in a restart.
 */
package dev.redismaintenance.operator.memory;
