package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.EvictionsAnnotation;
import dev.redismaintenance.operator.resource.MoveBackAnnotation;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.EvictionPlanner;
import dev.redismaintenance.plan.machine.PodLocation;
import dev.redismaintenance.plan.machine.WorkerSituation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Records which pods the maintenance of a worker wants to have evicted, in two annotations of its NodeMaintenance. The
 * reconciliation of each pod's cluster reads the annotations, and evicts the pod.
 */
record EvictionRequestWriter(Kubernetes kubernetes) {

    /** Returns whether an annotation has changed, so that the clusters need to be reconciled. */
    boolean request(MaintenanceInPass r, WorkerSituation s, List<Decision> decisions) throws KubernetesException {
        List<Step.EvictPod> wanted = decisions.stream()
                .flatMap(decision -> EvictionPlanner.stepOf(decision).stream())
                .toList();
        Set<String> goingHome = wanted.stream()
                .filter(step -> step.purpose() == Purpose.RETURN)
                .map(Step.EvictPod::uid)
                .collect(Collectors.toCollection(TreeSet::new));
        // Ignore the recorded UIDs of pods that are gone. They do no harm, so removing them is not worth a write.
        Set<String> noted = new HashSet<>(MoveBackAnnotation.of(r.resource()));
        noted.retainAll(s.parts().stream()
                .flatMap(part -> part.seat().stream())
                .filter(pod -> !pod.terminating())
                .map(PodLocation::uid)
                .toList());
        List<Step.EvictPod> due = new EvictionPlanner(s).toNote(wanted);
        if ((noted.equals(goingHome) && due.isEmpty())
                || r.lease().take(r.name()).isPresent()) {
            return false;
        }
        if (!noted.equals(goingHome)) {
            kubernetes.annotateMaintenance(r.resource(), MoveBackAnnotation.ANNOTATION, String.join(",", goingHome));
        }
        if (!due.isEmpty()) {
            kubernetes.annotateMaintenance(
                    r.resource(), EvictionsAnnotation.ANNOTATION, EvictionsAnnotation.with(r.resource(), due, r.now()));
        }
        return true;
    }
}
