/** The decisions about clients, on the reports of servers in memory. */
package dev.redismaintenance.plan.client;
