/**
 * These tests run the whole operator against a simulated cluster and an in-memory Kubernetes API. They need no server.
 */
package dev.redismaintenance.operator.simulation;
