/** Dry runs: simulates the steps of a maintenance without changing anything. */
package dev.redismaintenance.plan.rehearsal;
