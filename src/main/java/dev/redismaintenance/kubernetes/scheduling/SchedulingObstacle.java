package dev.redismaintenance.kubernetes.scheduling;

/**
 * A scheduling rule that keeps a pod off a worker. Only the first rule that applies is reported, in the order of the
 * constants. So CORDONED means that the cordon is the only obstacle.
 */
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
