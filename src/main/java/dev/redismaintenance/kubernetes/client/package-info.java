/** Implements the interfaces of the package {@code kubernetes} with the fabric8 client. */
package dev.redismaintenance.kubernetes.client;
