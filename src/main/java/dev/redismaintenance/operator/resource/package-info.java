/** Reads the spec, metadata and status of a NodeMaintenance. */
package dev.redismaintenance.operator.resource;
