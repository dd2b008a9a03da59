/** The implementations of Servers and SlotWork with Jedis. */
package dev.redismaintenance.server.client;
