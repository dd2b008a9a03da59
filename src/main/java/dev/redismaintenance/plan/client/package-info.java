/**
 * Decides what the applications' connections mean for a maintenance: which clients are stale, which connections to
 * close, and what the applications will notice.
 */
package dev.redismaintenance.plan.client;
