package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.PodsToReschedule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Chooses the pods that have to move to another worker before their worker goes into maintenance, because their shards
 * have no copy elsewhere. Only pods that can run on another worker are chosen.
 */
final class EvictionCandidates {
    private final Kubernetes kubernetes;
    private final EvictionSettings settings;

    /**
     * @param pods the pods that are to move
     * @param troubles by pod name, why the pod cannot move although its shard needs a copy on another worker
     */
    record Choice(Set<String> pods, Map<String, Trouble> troubles) {
        static final Choice NONE = new Choice(Set.of(), Map.of());
    }

    /**
     * The pods to move, chosen under two assumptions.
     *
     * @param present the choice if the pods can move only to existing workers
     * @param withNewNodes the choice if the pods can also move to workers that an autoscaler or a drain tool is
     *     expected to add
     */
    record Choices(Choice present, Choice withNewNodes) {
        static final Choices NONE = new Choices(Choice.NONE, Choice.NONE);
    }

    EvictionCandidates(Kubernetes kubernetes, EvictionSettings settings) {
        this.kubernetes = kubernetes;
        this.settings = settings;
    }

    /** @param asked the evictions that were already requested. A pod that was evicted to move is not chosen again */
    Choices of(MaintenanceRequest resource, Collection<Situation> situations, List<EvictionRecord> asked)
            throws KubernetesException {
        Choices choices = new Choices(
                new Choice(new TreeSet<>(), new LinkedHashMap<>()), new Choice(new TreeSet<>(), new LinkedHashMap<>()));
        Set<NodeId> seen = new HashSet<>();
        // the pods may belong to several clusters
        for (Situation s : situations) {
            Set<NodeId> here = Set.copyOf(s.view().onMachine(resource.spec().getNodeName()));
            if (seen.addAll(here)) {
                for (PodsToReschedule.Need need : PodsToReschedule.of(s.view(), here, s.released())) {
                    choose(resource, need, asked, choices);
                }
            }
        }
        return choices;
    }

    /**
     * Returns whether the pod can run on another worker. The result is false if the operator lacks the permission to
     * check this, so the slots are moved instead of the pod.
     */
    static boolean canRunElsewhere(Kubernetes kubernetes, String namespace, String pod) throws KubernetesException {
        try {
            return kubernetes.elsewhere(namespace, pod).possible();
        } catch (KubernetesException e) {
            e.unlessForbidden();
            return false;
        }
    }

    /**
     * Returns whether a new worker for the pod can be expected. A tool that drains a worker usually replaces that
     * worker. cluster-autoscaler adds a worker only for a pending pod, so the pod has to be evicted first.
     */
    private boolean expectsNewWorker(MaintenanceRequest resource, ReschedulingVerdict verdict) {
        return settings.waitsForNewNodes()
                && verdict.fitsNewMachine()
                && (resource.automatic() || verdict.autoscaled());
    }

    private void choose(
            MaintenanceRequest resource, PodsToReschedule.Need need, List<EvictionRecord> asked, Choices choices)
            throws KubernetesException {
        String namespace = resource.namespace();
        String machine = resource.spec().getNodeName();
        int missing = need.count();
        String released = need.onReleasedWorker() ? " but on workers that another NodeMaintenance has released" : "";
        List<String> fitNewNode = new ArrayList<>();
        Map<String, Trouble> troubles = new LinkedHashMap<>();
        for (String pod : need.anyOf()) {
            if (missing == 0) {
                return;
            }
            String shard = "the shard of " + need.primary() + " has no copy outside worker " + machine + released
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
                choices.present().pods().add(pod);
                choices.withNewNodes().pods().add(pod);
                missing--;
            } else {
                if (expectsNewWorker(resource, verdict)) {
                    fitNewNode.add(pod);
                }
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
            choices.present().troubles().putAll(troubles);
        }
        choices.withNewNodes().pods().addAll(fitNewNode.subList(0, Math.min(missing, fitNewNode.size())));
        if (missing > fitNewNode.size()) {
            choices.withNewNodes().troubles().putAll(troubles);
        }
    }
}
