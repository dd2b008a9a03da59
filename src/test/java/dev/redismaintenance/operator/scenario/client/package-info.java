/** What the applications' connections notice of a maintenance, on real servers. */
package dev.redismaintenance.operator.scenario.client;
