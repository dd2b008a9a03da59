/** Informers, and the caches that they keep current. */
package dev.redismaintenance.kubernetes.watch;
