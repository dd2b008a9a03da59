/** Connects the loop to the operator SDK: the reconciler, its event sources, health checks and metrics. */
package dev.redismaintenance.operator.sdk;
