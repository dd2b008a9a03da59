package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.List;

/** Stops, starts and places the two pods of the operator. */
record OperatorPods(KubernetesClient client, List<String> workers) {
    private static final String SELECTOR = "app.kubernetes.io/name=" + Chart.NAME;

    static void stop() {
        scale(0);
        Kube.ctl(
                "--namespace",
                Installation.NAMESPACE,
                "wait",
                "--for=delete",
                "pod",
                "--selector",
                SELECTOR,
                "--timeout=60s");
    }

    static void scale(int pods) {
        Kube.typed("--namespace", Installation.NAMESPACE, "scale", "deployment/" + Chart.NAME, "--replicas=" + pods);
    }

    static void restart() {
        Kube.typed("--namespace", Installation.NAMESPACE, "rollout", "restart", "deployment/" + Chart.NAME);
        Installation.awaitReady();
    }

    /**
     * Puts the two operator pods on different workers, as after an installation, wherever an earlier case has left
     * them.
     */
    void spread() {
        scale(2);
        Installation.awaitReady();
        List<Pod> pods = pods();
        String worker = pods.get(0).getSpec().getNodeName();
        if (worker.equals(pods.get(1).getSpec().getNodeName())) {
            recreate(pods.subList(0, 1), List.of(worker));
        }
    }

    void gatherOn(String worker) {
        recreate(
                pods().stream()
                        .filter(pod -> !worker.equals(pod.getSpec().getNodeName()))
                        .toList(),
                workers.stream().filter(other -> !other.equals(worker)).toList());
    }

    private void recreate(List<Pod> pods, List<String> avoided) {
        avoided.forEach(worker -> Kube.ctl("cordon", worker));
        try {
            pods.forEach(pod -> Kube.typed(
                    "--namespace",
                    Installation.NAMESPACE,
                    "delete",
                    "pod",
                    pod.getMetadata().getName()));
            Installation.awaitReady();
        } finally {
            avoided.forEach(worker -> Kube.ctl("uncordon", worker));
        }
    }

    /** Returns the warning events that the operator has created since this time, in any namespace. */
    List<String> warnings(Instant since) {
        return client.v1().events().inAnyNamespace().withField("type", "Warning").list().getItems().stream()
                .filter(event -> Chart.NAME.equals(event.getSource().getComponent()))
                .filter(event -> !Instant.parse(event.getMetadata().getCreationTimestamp())
                        .isBefore(since))
                .map(event -> event.getReason() + ": " + event.getMessage())
                .toList();
    }

    List<Pod> pods() {
        return client.pods().inNamespace(Installation.NAMESPACE).withLabelSelector(SELECTOR).list().getItems().stream()
                .filter(pod -> pod.getMetadata().getDeletionTimestamp() == null)
                .toList();
    }
}
