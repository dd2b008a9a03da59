package dev.redismaintenance.plan.client;

/** Holds what a reconciliation knows about the clients that still send data commands to a node without slots. */
public sealed interface StaleClients {
    /**
     * This reconciliation has no new result, so the condition {@code StaleClients} keeps its value. Otherwise two
     * operator processes that check at different times would overwrite each other's status.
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
