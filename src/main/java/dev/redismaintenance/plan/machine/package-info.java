/** Plans the maintenance of a whole worker: the order of its pods, their evictions, and automatic drains. */
package dev.redismaintenance.plan.machine;
