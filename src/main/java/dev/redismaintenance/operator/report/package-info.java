/** Computes and writes the status and the events. */
package dev.redismaintenance.operator.report;
