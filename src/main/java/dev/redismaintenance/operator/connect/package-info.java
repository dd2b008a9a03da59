/** Chooses the connection settings for the servers, and reads their Secrets. */
package dev.redismaintenance.operator.connect;
