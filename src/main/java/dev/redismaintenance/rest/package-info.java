/**
 * The REST API of Redis Enterprise as a view of NodeMaintenances. It has no state, planner or permissions of its own: callers act with
 * their own tokens. No class of this package is loaded while the API is off.
 */
package dev.redismaintenance.rest;
