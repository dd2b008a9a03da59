/** Daemon threads, and the shared timer. */
package dev.redismaintenance.threads;
