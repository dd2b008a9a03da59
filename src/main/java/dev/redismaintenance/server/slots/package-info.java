/** Reads the contents and the owners of slots. */
package dev.redismaintenance.server.slots;
