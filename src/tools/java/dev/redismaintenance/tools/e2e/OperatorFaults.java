package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.Optional;

/**
 * Freezes or kills the process of one operator pod, which Kubernetes notices only by its probes.
 *
 * @param power the script that sends signals to containers on a worker; {@code E2E_POWER} names it
 */
record OperatorFaults(OperatorPods operator, Optional<String> power) {

    /** @param index 0 or 1, in the order of the pods' names */
    void whileFrozen(int index, Runnable meanwhile) {
        Pod pod = pod(index);
        signal(pod, "SIGSTOP");
        try {
            meanwhile.run();
        } finally {
            signal(pod, "SIGCONT");
        }
    }

    void whileBothFrozen(Runnable meanwhile) {
        whileFrozen(0, () -> whileFrozen(1, meanwhile));
    }

    void kill(int index) {
        signal(pod(index), "SIGKILL");
    }

    private Pod pod(int index) {
        return operator.pods().stream()
                .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getName()))
                .toList()
                .get(index);
    }

    private void signal(Pod pod, String signal) {
        signal(power, pod, signal);
    }

    /** Sends the signal to the first container of any pod. */
    static void signal(Optional<String> power, Pod pod, String signal) {
        String program = power.orElseThrow(() -> new IllegalStateException("a signal to a pod needs E2E_POWER"));
        String container =
                pod.getStatus().getContainerStatuses().get(0).getContainerID().replaceFirst(".*://", "");
        Cli.say("# %s to %s", signal, pod.getMetadata().getName());
        Cli.quiet(program, "signal", pod.getSpec().getNodeName(), container, signal);
    }
}
