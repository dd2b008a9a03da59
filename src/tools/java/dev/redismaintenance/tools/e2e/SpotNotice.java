package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;

/** The taint with which aws-node-termination-handler announces the end of a spot instance. */
final class SpotNotice {
    /** The time from the notice to the end of the worker. */
    static final Duration TIME = Duration.ofMinutes(2);

    private static final String TAINT = "aws-node-termination-handler/spot-itn";

    private SpotNotice() {}

    static void give(String worker) {
        Kube.typed("taint", "node", worker, TAINT + "=notice:NoSchedule");
    }

    static void withdraw(KubernetesClient client, String worker) {
        if (client.nodes().withName(worker).require().getSpec().getTaints().stream()
                .anyMatch(taint -> taint.getKey().equals(TAINT))) {
            Kube.typed("taint", "node", worker, TAINT + "-");
        }
    }
}
