/** What one server reports about itself and about the other nodes. */
package dev.redismaintenance.cluster.node;
