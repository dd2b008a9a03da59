/** One reconciliation: observe, decide, act, report. Only this package sends commands that change a server. */
package dev.redismaintenance.operator.loop;
