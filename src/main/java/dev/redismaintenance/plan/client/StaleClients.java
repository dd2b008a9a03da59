package dev.redismaintenance.plan.client;

/** Holds what a reconciliation knows about the clients that still send data commands to a node without slots. */
public sealed interface StaleClients {
    /**
     * Nothing new is known, so the status stays as it is. This keeps two operator processes that check at different
     * times from writing different statuses.
     */
    record Unchanged() implements StaleClients {}

    /**
     * The operator does not look for stale clients, because the node owns slots, or its maintenance is a dry run or is
     * ending.
     */
    record NotSought() implements StaleClients {}

    record None() implements StaleClients {}

    record Found(String message) implements StaleClients {}

    record NotChecked(String cause) implements StaleClients {}
}
