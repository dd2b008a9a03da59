/**
 * Offers the REST API of Redis Enterprise on top of NodeMaintenances. The package has no state, planner or permissions
 * of its own: callers act with their own Kubernetes tokens. No class of this package is loaded while the API is off.
 */
package dev.redismaintenance.rest;
