package dev.redismaintenance.tools.e2e;

/** Where do the six pods of a cluster run whose machines are all serviced? */
enum PodLayout {
    /** {@code k8s/samples/servers/valkey-cluster.yaml}: two on each machine, and what is evicted is placed elsewhere. */
    SAMPLE("sample: two pods on each machine"),
    /** Nothing is said of where they run, and all run on one machine. */
    TOGETHER("all pods on one machine"),
    /**
     * Required anti-affinity: what is evicted fits on no other machine, and one pod may be missing. All machines are cordoned before the
     * first is serviced.
     */
    APART("required anti-affinity, budget of one, all machines cordoned first");

    private final String text;

    PodLayout(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
