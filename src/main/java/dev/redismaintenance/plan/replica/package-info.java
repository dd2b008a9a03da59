/** Chooses the nodes that take over a shard or replace a replica, and reattaches replicas. */
package dev.redismaintenance.plan.replica;
