/** The clients that are connected to a server, as immutable values. */
package dev.redismaintenance.cluster.client;
