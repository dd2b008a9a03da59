package dev.redismaintenance.tools.e2e;

/** What protects the servers when Kubernetes stops their pods. */
enum Protection {
    PLAIN("nothing"),
    SIGTERM("`shutdown-on-sigterm failover`"),
    HOOK("`preStop` hook"),
    WEBHOOK("operator"),
    HOOK_AND_WEBHOOK("operator and `preStop` hook");

    private final String text;

    Protection(String text) {
        this.text = text;
    }

    boolean hook() {
        return this == HOOK || this == HOOK_AND_WEBHOOK;
    }

    /** Whether the StatefulSet has the annotation. The operator runs in every case, and ignores other clusters. */
    boolean annotated() {
        return this == WEBHOOK || this == HOOK_AND_WEBHOOK;
    }

    String text() {
        return text;
    }
}
