package dev.redismaintenance.tools.e2e;

/** What is done to the Node? */
enum Way {
    /** NodeMaintenance, {@code kubectl drain}, {@code kubectl uncordon}, deletion of the NodeMaintenance. */
    OURS("maintenance"),
    /**
     * {@code kubectl drain} and {@code kubectl uncordon}; the cluster asks for automatic maintenance, and a PodDisruptionBudget lets pods
     * go that serve nothing.
     */
    AUTOMATIC("closed budget"),
    /** {@code kubectl drain} and {@code kubectl uncordon}, and nothing else. */
    PLAIN_DRAIN("plain drain");

    private final String text;

    Way(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
