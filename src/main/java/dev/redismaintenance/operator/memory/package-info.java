/** Everything that a process remembers between reconciliations, by namespace, cluster and resource. A restart may lose all of it. */
package dev.redismaintenance.operator.memory;
