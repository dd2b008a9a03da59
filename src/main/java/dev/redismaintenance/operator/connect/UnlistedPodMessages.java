package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;

/**
 * Builds the messages about a pod whose server cannot be read and that no known cluster lists as a member. An example
 * is a separate Redis on the same worker that serves as a queue and has its own password.
 */
public final class UnlistedPodMessages {
    private UnlistedPodMessages() {}

    /**
     * Returns advice on how to exclude the pod. A pod that has opted in to automatic maintenance gets other advice,
     * because the annotation {@code ignore} has no effect on such a pod.
     */
    private static String adviceToExclude(boolean optedIn) {
        return optedIn
                ? "If it is not a cluster node, remove the annotation " + AutomaticOptIn.ANNOTATION
                : "If it is not a cluster node, give the pod the annotation " + PodReader.IGNORE + ": \"true\"";
    }

    /**
     * Adds advice on how to exclude a pod whose server cannot be read. This variant is for a namespace in which no
     * Redis cluster can be read either, so the original advice to check the connection settings is kept.
     */
    public static Trouble alone(Trouble cause, boolean optedIn) {
        return new Trouble(cause.reason(), MessageText.followedBy(cause.message(), adviceToExclude(optedIn)));
    }

    /**
     * Explains the pod when a cluster of the namespace can be read. The usual advice for a wrong password is left out,
     * because following that advice would replace the working login of the readable cluster.
     */
    public static Trouble besideCluster(Trouble cause, boolean optedIn) {
        if (cause.reason() != Reason.AuthenticationFailed) {
            return alone(cause, optedIn);
        }
        return new Trouble(
                cause.reason(),
                "its server requires an unknown password, and no known cluster lists this pod. "
                        + adviceToExclude(optedIn) + ". Otherwise name its Secret in the annotation "
                        + PodReader.CONNECTION);
    }

    /**
     * Tells the user that a pod has contradicting annotations: {@code ignore} excludes it, and {@code automatic}
     * protects it. The operator obeys {@code automatic}, because the pod may own slots.
     */
    public static Trouble optedIn(Trouble cause) {
        return new Trouble(
                cause.reason(),
                cause.message() + ". The annotation " + PodReader.IGNORE
                        + " does not count, because the pod or its StatefulSet has " + AutomaticOptIn.ANNOTATION
                        + ". Remove one of the two annotations");
    }

    /**
     * Explains a pod whose server is down. The operator cannot find out whether the pod's volume holds data, so the
     * message asks the user to decide.
     */
    public static Trouble stopped(Trouble cause, String namespace, String pod, boolean held) {
        String target = pod + " -n " + namespace;
        String wayOut = held
                ? ". If the volume has no data that you need, let the pod go: kubectl label pod " + target + " "
                        + MarkText.DRAINABLE + "=true"
                : "; this shows the cause: kubectl describe pod " + target;
        return new Trouble(
                cause.reason(),
                "its server has crashed or does not start, and its volume may hold the last copy of a shard. Bring the server back"
                        + wayOut);
    }

    public static Trouble notIgnored(Trouble cause) {
        return new Trouble(
                cause.reason(),
                cause.message() + ". The annotation " + PodReader.IGNORE
                        + " does not count, because other pods of its controller cannot be read either and do not have it");
    }
}
