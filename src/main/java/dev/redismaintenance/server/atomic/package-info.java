/** Atomic slot migration, which the servers run as jobs. */
package dev.redismaintenance.server.atomic;
