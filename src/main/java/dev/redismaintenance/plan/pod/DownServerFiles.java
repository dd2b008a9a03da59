package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.VolumeMount;
import dev.redismaintenance.cluster.view.ClusterView;

/**
 * Tells whether the deletion of a pod destroys the files of its server. A server that is down cannot be asked for its
 * data directory, so any volume that outlasts the pod is taken for that directory.
 */
public final class DownServerFiles {

    private DownServerFiles() {}

    /** Returns whether the pod may have data that its deletion would destroy. Only the cluster may know more. */
    public static boolean mayEndWithPod(PodFacts pod) {
        return !outlastPod(pod) && pod.reach().container().writesVolume();
    }

    /**
     * Returns whether a server has served in this pod, and has no volume that outlasts the pod. A moment of readiness
     * without a probe is no evidence, or a typo in the arguments would hold the update that corrects it.
     */
    static boolean endWithPod(ClusterView view, PodFacts pod) {
        return !outlastPod(pod) && (pod.reach().restartsWithData() || hasServed(view, pod));
    }

    static boolean outlastPod(PodFacts pod) {
        return pod.reach().container().mounts().stream()
                .anyMatch(mount -> mount.files() != VolumeMount.Files.END_WITH_POD);
    }

    /**
     * If the cluster knows a node at the pod's address, a server has run in this very pod, even if the pod's status no
     * longer shows that.
     */
    static boolean hasServed(ClusterView view, PodFacts pod) {
        return view.all().stream().anyMatch(node -> pod.at(node.address().host()));
    }
}
