/** The interface to the Kubernetes API, its values, and the helpers that all calls share. */
package dev.redismaintenance.kubernetes;
