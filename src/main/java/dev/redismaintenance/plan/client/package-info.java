/** Decides what the applications' connections mean for a maintenance: which are stale, which to close, and what they will notice. */
package dev.redismaintenance.plan.client;
