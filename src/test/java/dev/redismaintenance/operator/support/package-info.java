/** Fixtures of the scenarios: an API server with a namespace, a cluster, and observers of both. */
package dev.redismaintenance.operator.support;
