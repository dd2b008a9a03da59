package dev.redismaintenance.kubernetes;

/** Whether the webhook's configuration selects the evictions of a namespace. */
public enum WebhookScope {
    SELECTED,
    EXCLUDED,
    /** The configuration has match conditions or selectors that only the API server can evaluate. */
    UNDECIDED,
    NO_CONFIGURATION
}
