package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.plan.Trouble;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Everything that a decision about a whole Kubernetes Node is made from.
 *
 * @param kubernetesNode its name
 * @param self           the maintenance, as {@code namespace/name}
 * @param cordon         of the Kubernetes Node, where there is one of that name
 * @param parts          the cluster nodes of the namespace on it, and those for which something was begun; in the order of their turns
 * @param ignored        pods on it that are no cluster nodes
 * @param troubles       by pod, why a server that is one could not be asked
 * @param ahead          what would be done for those whose turn has not come, to go or ({@link WorkerReturn}) to come back, where that was looked at
 * @param closed         it was told to be in maintenance since some time, and not since then to be over
 * @param undone         leaving: there was something to undo
 * @param wasLeaving     at the last look it was on its way out
 * @param uncordoned     at the last look somebody had uncordoned the Kubernetes Node, and it is still open
 * @param marked         pods on it that another maintenance keeps closed
 * @param standsStill    nothing was begun or ended for a while
 * @param evicting       what may be done to the pods, and what was
 * @param automatic      the operator has made it: it never cordons, and only pods that ask for automatic maintenance are looked at
 */
public record WorkerSituation(String kubernetesNode, String self, Optional<Cordon> cordon, List<WorkerPod> parts, List<String> ignored,
                               Map<String, Trouble> troubles, List<ClusterRehearsal> ahead, boolean closed, boolean undone,
                               boolean wasLeaving, boolean uncordoned, List<String> marked, boolean standsStill, EvictionPolicy evicting,
                               boolean automatic) {
    /** Returns the situation of a Kubernetes Node of which only the NodeMaintenances of its pods are known. */
    public static WorkerSituation unknown(String kubernetesNode, List<WorkerPod> parts, boolean automatic) {
        return new WorkerSituation(kubernetesNode, "", Optional.empty(), parts, List.of(), Map.of(), List.of(), false, false, false,
                false, List.of(), false, EvictionPolicy.NEVER, automatic);
    }

    public WorkerSituation {
        parts = List.copyOf(parts);
        ignored = List.copyOf(ignored);
        troubles = Map.copyOf(troubles);
        marked = List.copyOf(marked);
        ahead = List.copyOf(ahead);
    }

    /** Returns the rehearsal of each pod that has one, cluster by cluster. */
    public List<WorkerRehearsal.One> rehearsed() {
        return ahead.stream().flatMap(cluster -> cluster.rehearsal().parts().stream()).toList();
    }

    /** Returns the pods whose rehearsal does not reach its end, at most one of each cluster. */
    public List<WorkerRehearsal.One> stops() {
        return ahead.stream().flatMap(cluster -> cluster.rehearsal().stop().stream()).toList();
    }

    /** For who may not open the Kubernetes Node. */
    public WorkerSituation withoutCordon() {
        return new WorkerSituation(kubernetesNode, self, Optional.empty(), parts, ignored, troubles, ahead, closed, undone, wasLeaving,
                uncordoned, marked, standsStill, evicting, automatic);
    }

    boolean begun() {
        return closed || parts.stream().anyMatch(WorkerPod::begun);
    }

    public boolean ours() {
        return cordon.filter(c -> c.heldFor(self)).isPresent();
    }
}
