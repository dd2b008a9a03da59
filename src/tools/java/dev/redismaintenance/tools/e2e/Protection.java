package dev.redismaintenance.tools.e2e;

/** What protects the servers when Kubernetes stops their pods. */
enum Protection {
    PLAIN("nothing"),
    SIGTERM("`shutdown-on-sigterm failover`"),
    TUNED_SIGTERM("`shutdown-on-sigterm failover`, tuned"),
    HOOK("`preStop` hook"),
    TUNED_HOOK("`preStop` hook, tuned"),
    WEBHOOK("operator"),
    HOOK_AND_WEBHOOK("operator and `preStop` hook");

    private final String text;

    Protection(String text) {
        this.text = text;
    }

    boolean sigterm() {
        return this == SIGTERM || this == TUNED_SIGTERM;
    }

    boolean hook() {
        return this == HOOK || this == TUNED_HOOK || this == HOOK_AND_WEBHOOK;
    }

    /** Whether a replica is ready only when it is in sync, and the budget allows only one missing pod. */
    boolean tuned() {
        return this == TUNED_SIGTERM || this == TUNED_HOOK;
    }

    /**
     * Returns whether the StatefulSet gets the annotation that switches the operator on. The operator is installed in
     * every case, but ignores clusters without it.
     */
    boolean annotated() {
        return this == WEBHOOK || this == HOOK_AND_WEBHOOK;
    }

    String text() {
        return text;
    }
}
