/** Scenarios about the request: refusals, dry runs, snapshots, and changes of the resource. */
package dev.redismaintenance.operator.scenario.request;
