package dev.redismaintenance.plan.client;

/** What a reconciliation knows about the clients that still send data commands to a node without slots. */
public sealed interface StaleClients {
    /** Nothing new is known, so the status stays as it is. Two operator processes that check at different times thus agree. */
    record Unchanged() implements StaleClients {}

    /** The node owns slots, or its maintenance is a dry run or is ending. */
    record NotSought() implements StaleClients {}

    record None() implements StaleClients {}

    record Found(String message) implements StaleClients {}

    record NotChecked(String cause) implements StaleClients {}
}
