/** Slots that are counted or migrated. */
package dev.redismaintenance.cluster.slots;
