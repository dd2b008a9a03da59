/** A prediction of where the scheduler could place a pod. */
package dev.redismaintenance.kubernetes.scheduling;
