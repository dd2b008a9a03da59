/** Readers of pods, and their eviction. */
package dev.redismaintenance.kubernetes.pod;
