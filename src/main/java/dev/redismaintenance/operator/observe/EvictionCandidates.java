package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.PodsToReschedule;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Chooses the pods that move to another worker first, because their shards have no copy elsewhere. They must be able to run there. */
final class EvictionCandidates {
    private final Kubernetes kubernetes;

    /**
     * @param pods     the pods that move
     * @param troubles by pod, why its shard cannot leave
     */
    record Choice(Set<String> pods, Map<String, Trouble> troubles) {
        static final Choice NONE = new Choice(Set.of(), Map.of());
    }

    EvictionCandidates(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** @param asked the evictions so far; no pod moves twice */
    Choice of(String namespace, String machine, Collection<Situation> situations, List<EvictionRecord> asked)
            throws KubernetesException {
        Choice choice = new Choice(new TreeSet<>(), new LinkedHashMap<>());
        Set<NodeId> seen = new HashSet<>();
        // the pods may belong to several clusters
        for (Situation s : situations) {
            Set<NodeId> here = Set.copyOf(s.view().onMachine(machine));
            if (seen.addAll(here)) {
                for (PodsToReschedule.Need need : PodsToReschedule.of(s.view(), here, s.released())) {
                    choose(namespace, machine, need, asked, choice);
                }
            }
        }
        return choice;
    }

    private void choose(
            String namespace, String machine, PodsToReschedule.Need need, List<EvictionRecord> asked, Choice choice)
            throws KubernetesException {
        int missing = need.count();
        Map<String, Trouble> troubles = new LinkedHashMap<>();
        for (String pod : need.anyOf()) {
            if (missing == 0) {
                return;
            }
            String shard = "the shard of " + need.primary() + " has no copy outside Kubernetes Node " + machine
                    + ", and pod " + pod;
            if (asked.stream().anyMatch(e -> e.pod().equals(pod) && e.purpose() == EvictionRecord.Purpose.MOVE)) {
                troubles.put(
                        pod,
                        new Trouble(
                                Reason.NotReadyElsewhere,
                                shard
                                        + " was already evicted for that and has returned. The "
                                        + "events of this NodeMaintenance say why it did not "
                                        + "become ready elsewhere. To try again, delete this NodeMaintenance and create it again"));
                continue;
            }
            ReschedulingVerdict verdict = kubernetes.elsewhere(namespace, pod);
            if (verdict.possible()) {
                choice.pods().add(pod);
                missing--;
            } else {
                troubles.put(
                        pod,
                        new Trouble(
                                verdict.kind() == ReschedulingVerdict.Kind.VOLUME_BOUND
                                        ? Reason.VolumeBound
                                        : Reason.NoOtherMachine,
                                shard + " cannot run elsewhere: " + verdict.message()));
            }
        }
        if (missing > 0) {
            choice.troubles().putAll(troubles);
        }
    }
}
