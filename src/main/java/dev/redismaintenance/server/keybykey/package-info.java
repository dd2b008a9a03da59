/** Slot migration key by key, with SETSLOT and MIGRATE. */
package dev.redismaintenance.server.keybykey;
