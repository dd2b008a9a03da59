/** Everything that a process remembers between reconciliations, by namespace and by resource. A restart may lose all of it. */
package dev.redismaintenance.operator.memory;
