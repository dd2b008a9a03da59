package dev.redismaintenance.kubernetes.scheduling;

import dev.redismaintenance.kubernetes.node.NodeReader;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.Objects;
import java.util.Set;

/** Checks whether a pod tolerates the taints and the cordon of a Kubernetes Node. */
final class Tolerations {
    /** Kubernetes adds this taint shortly after a Node is cordoned. */
    private static final Taint CORDON = new Taint("NoSchedule", "node.kubernetes.io/unschedulable", null, "");

    private static final Set<String> BLOCKING_EFFECTS = Set.of("NoSchedule", "NoExecute");

    private Tolerations() {}

    static boolean ofCordon(Pod pod, Node node) {
        return !NodeReader.cordoned(node) || tolerates(pod, CORDON);
    }

    /** Returns whether the pod tolerates all taints, apart from the cordon's. */
    static boolean ofTaints(Pod pod, Node node) {
        return node.getSpec() == null
                || node.getSpec().getTaints().stream()
                        .filter(t -> BLOCKING_EFFECTS.contains(t.getEffect())
                                && !t.getKey().equals(CORDON.getKey()))
                        .allMatch(t -> tolerates(pod, t));
    }

    private static boolean tolerates(Pod pod, Taint taint) {
        return pod.getSpec().getTolerations().stream().anyMatch(t -> matches(t, taint));
    }

    /** An empty effect matches all effects, and an empty key matches all keys. */
    private static boolean matches(Toleration toleration, Taint taint) {
        boolean equal =
                toleration.getOperator() == null || toleration.getOperator().equals("Equal");
        return emptyOrEqual(toleration.getEffect(), taint.getEffect())
                && emptyOrEqual(toleration.getKey(), taint.getKey())
                && (!equal || text(toleration.getValue()).equals(text(taint.getValue())));
    }

    private static boolean emptyOrEqual(String wanted, String actual) {
        return text(wanted).isEmpty() || wanted.equals(actual);
    }

    private static String text(String text) {
        return Objects.requireNonNullElse(text, "");
    }
}
