package dev.redismaintenance.operator.connect;

import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;

/** Explains a pod on a worker whose server cannot be read and that no known cluster lists, such as a queue with its own password. */
public final class UnlistedPod {
    private UnlistedPod() {}

    /** The annotation {@code ignore} has no effect on a pod that has opted in to the automatic maintenance. */
    private static String leaveOut(boolean optedIn) {
        return optedIn
                ? "If it is not a cluster node, remove the annotation " + AutomaticOptIn.ANNOTATION
                        + " from the pod and its StatefulSet"
                : "If it is not a cluster node, give the pod the annotation " + PodReader.IGNORE + ": \"true\"";
    }

    /** No cluster of the namespace can be read, so the connection settings are the likely cause. */
    public static Trouble alone(Trouble cause, boolean optedIn) {
        return new Trouble(cause.reason(), cause.message() + ". No known cluster lists this pod. " + leaveOut(optedIn));
    }

    /** The usual advice for a password would replace the login of the cluster that can be read. */
    public static Trouble besideCluster(Trouble cause, boolean optedIn) {
        if (cause.reason() != Reason.AuthenticationFailed) {
            return alone(cause, optedIn);
        }
        return new Trouble(
                cause.reason(),
                "no known cluster lists this pod, and its server requires a password that the operator does not have. "
                        + leaveOut(optedIn)
                        + ". If it belongs to another cluster, name the Secret of each cluster in the annotation "
                        + PodReader.CONNECTION
                        + " of its pods or StatefulSet, because spec.connection applies to all pods");
    }

    /** The annotations contradict each other. The pod may own slots, so the request for protection wins. */
    public static Trouble optedIn(Trouble cause) {
        return new Trouble(
                cause.reason(),
                cause.message() + ". The annotation " + PodReader.IGNORE
                        + " does not count, because the pod or its StatefulSet has " + AutomaticOptIn.ANNOTATION
                        + ". Remove one of the two annotations");
    }

    /** A server that is down cannot tell whether its volume has data, but its owner can. */
    public static Trouble stopped(Trouble cause, String namespace, String pod) {
        return new Trouble(
                cause.reason(),
                "its server is down, and its volume may hold the last copy of a shard. Bring the server back. If the volume has no "
                        + "data that you need, let the pod go: kubectl label pod " + pod + " -n " + namespace + " "
                        + MarkText.DRAINABLE + "=true . The operator found that " + cause.message());
    }

    public static Trouble notIgnored(Trouble cause) {
        return new Trouble(
                cause.reason(),
                cause.message() + ". The annotation " + PodReader.IGNORE
                        + " does not count, because other pods of its controller cannot be read either and do not have it");
    }
}
