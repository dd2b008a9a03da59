/** Formats of sizes, counts and times for messages. */
package dev.redismaintenance.cluster.text;
