package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.operator.UnrelatedPod;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;

/**
 * Measures how much the webhook slows down the deletions of another application. Equal pods are deleted alternately in
 * the servers' namespace and in the operator's namespace, which the webhook exempts.
 */
record OtherPodDeletions(KubernetesClient client) {
    private static final int PODS = 500;
    private static final String CALLS = "apiserver_admission_webhook_request_total{";

    StopSteps.Outcome measure() {
        long callsBefore = calls();
        Duration covered = Duration.ZERO;
        Duration exempt = Duration.ZERO;
        for (int number = 0; number < PODS; number++) {
            Pod inside = running(Kube.NAMESPACE, number);
            Pod outside = running(Installation.NAMESPACE, number);
            // The order alternates, because the second deletion of a pair finds the API server less busy.
            if (number % 2 == 0) {
                covered = covered.plus(delete(inside));
                exempt = exempt.plus(delete(outside));
            } else {
                exempt = exempt.plus(delete(outside));
                covered = covered.plus(delete(inside));
            }
        }
        long calls = calls() - callsBefore;
        Cli.say(
                "# %d deletions: %s, and %s in an exempt namespace; %d calls",
                PODS, Table.text(covered), Table.text(exempt), calls);
        Polling.require(calls == 0, "the pods of another application have caused " + calls + " calls of the webhook");
        return new StopSteps.Outcome(
                "the time that the webhook adds to " + PODS + " deletions, without a call", covered.minus(exempt));
    }

    /**
     * Creates a pod that no kubelet runs. The pod gets the status of a running pod, so that the API server evaluates as
     * many of the webhook's match conditions as for a real pod.
     */
    private Pod running(String namespace, int number) {
        Pod pod = client.resource(UnrelatedPod.pending(namespace, number)).create();
        pod.getStatus().setPhase("Running");
        pod.getStatus().setPodIP("127.2.0.1");
        return client.resource(pod).unlock().updateStatus();
    }

    private Duration delete(Pod pod) {
        return StopSteps.time(() -> client.resource(pod).delete());
    }

    private static long calls() {
        return FailedCalls.sum(Kube.ctl("get", "--raw", "/metrics")
                .lines()
                .filter(line -> line.startsWith(CALLS)
                        && line.contains(".redis-maintenance.dev\"")
                        && line.contains("operation=\"DELETE\"")));
    }
}
