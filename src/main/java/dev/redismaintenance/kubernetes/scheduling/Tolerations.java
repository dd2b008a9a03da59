package dev.redismaintenance.kubernetes.scheduling;

import dev.redismaintenance.kubernetes.node.NodeReader;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.Objects;
import java.util.Set;

/** Does a pod tolerate what keeps others away from a Kubernetes Node? */
final class Tolerations {
    /** Kubernetes adds it to a Node that is cordoned, a moment later. */
    private static final Taint CORDON = new Taint("NoSchedule", "node.kubernetes.io/unschedulable", null, "");

    private static final Set<String> KEEPING_AWAY = Set.of("NoSchedule", "NoExecute");

    private Tolerations() {}

    static boolean ofCordon(Pod pod, Node node) {
        return !NodeReader.cordoned(node) || tolerates(pod, CORDON);
    }

    /** All but the one of the cordon. */
    static boolean ofTaints(Pod pod, Node node) {
        return node.getSpec() == null
                || node.getSpec().getTaints().stream()
                        .filter(t -> KEEPING_AWAY.contains(t.getEffect())
                                && !t.getKey().equals(CORDON.getKey()))
                        .allMatch(t -> tolerates(pod, t));
    }

    private static boolean tolerates(Pod pod, Taint taint) {
        return pod.getSpec().getTolerations().stream().anyMatch(t -> matches(t, taint));
    }

    /** Without effect all effects are meant, without key all keys. */
    private static boolean matches(Toleration toleration, Taint taint) {
        boolean equal =
                toleration.getOperator() == null || toleration.getOperator().equals("Equal");
        return means(toleration.getEffect(), taint.getEffect())
                && means(toleration.getKey(), taint.getKey())
                && (!equal || text(toleration.getValue()).equals(text(taint.getValue())));
    }

    private static boolean means(String said, String actual) {
        return text(said).isEmpty() || said.equals(actual);
    }

    private static String text(String text) {
        return Objects.requireNonNullElse(text, "");
    }
}
