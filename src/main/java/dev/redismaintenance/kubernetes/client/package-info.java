/** The implementation of the interface with the fabric8 client. */
package dev.redismaintenance.kubernetes.client;
