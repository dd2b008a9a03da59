package dev.redismaintenance.tools.e2e;

/** The placement of the six pods in the scenario that services every worker. */
enum PodLayout {
    /**
     * {@code k8s/samples/servers/valkey-cluster.yaml}: two pods on each worker, and evicted pods move to another one.
     */
    SAMPLE("sample: two pods on each worker"),
    /** The pods have no affinity rules, and all start on one worker. */
    TOGETHER("all pods on one worker"),
    /**
     * Required anti-affinity keeps evicted pods off the other workers, and the budget allows one missing pod. All
     * workers are cordoned before the first is serviced.
     */
    APART("required anti-affinity, budget of one, all workers cordoned first");

    private final String text;

    PodLayout(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }
}
