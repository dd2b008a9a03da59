package dev.redismaintenance.kubernetes.scheduling;

/** Why does a Kubernetes Node not take a pod? The first is told that there is: one that is told as cordoned has no other obstacle. */
enum SchedulingObstacle {
    NOT_READY("not ready"),
    LABELS("excluded by the pod's nodeSelector or node affinity"),
    TAINT("with a taint that the pod does not tolerate"),
    VOLUME("without access to the pod's volume"),
    ANTI_AFFINITY("excluded by required pod anti-affinity"),
    SPREAD("excluded by the pod's topology spread constraints"),
    CORDONED("cordoned");

    final String text;

    SchedulingObstacle(String text) {
        this.text = text;
    }
}
