package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.ClusterRehearsal;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.WorkerPod;
import dev.redismaintenance.plan.machine.WorkerRehearsal;
import dev.redismaintenance.plan.machine.WorkerReturn;
import dev.redismaintenance.plan.pod.DeletionCost;
import dev.redismaintenance.plan.pod.ReadyConditionGuard;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Observes the pods of a worker as their own NodeMaintenances would, and rehearses their maintenances cluster by
 * cluster. A rehearsal plans the steps without taking them. While the worker goes into maintenance, this covers the
 * cluster nodes ({@link PodClassifier}) that have no NodeMaintenance yet. For a dry run of the return to service, it
 * covers the pods that are still in maintenance.
 */
public final class WorkerPodRehearser {
    private final Kubernetes kubernetes;
    private final Observer observer;
    private final PodClassifier classifier;
    private final PodMoveChooser rehearsals;
    private final Executor executor;

    /** @param pods the pods that have no NodeMaintenance of their own yet, in the order of the rehearsals */
    record Found(
            List<String> pods,
            List<String> ignored,
            Map<String, Trouble> troubles,
            Map<String, Observation> looks,
            List<ClusterRehearsal> clusters) {
        static Found unobserved(List<String> pods) {
            return new Found(pods, List.of(), Map.of(), Map.of(), List.of());
        }
    }

    WorkerPodRehearser(
            Kubernetes kubernetes,
            Observer observer,
            PodClassifier classifier,
            EvictionSettings settings,
            Executor executor) {
        this.kubernetes = kubernetes;
        this.observer = observer;
        this.classifier = classifier;
        this.rehearsals = new PodMoveChooser(new EvictionCandidates(kubernetes, settings));
        this.executor = executor;
    }

    /** @param waiting the pods that are known to wait for another pod of their cluster, and need not be observed */
    Found entering(WorkerMaintenanceInputs e, List<String> waiting) throws KubernetesException {
        List<PodFacts> pods = withoutMaintenance(e).stream()
                .filter(p -> !waiting.contains(p.name()))
                .toList();
        ServerAnswerCache answers = new ServerAnswerCache();
        Observer.Round round = observer.begin(e.all(), e.now(), answers);
        Map<String, Observation> looks = new LinkedHashMap<>();
        if (e.resource().automatic()) {
            Optional<Found> early = withoutSlowClusters(e, pods, answers, looks);
            if (early.isPresent()) {
                return with(early.get(), waiting);
            }
        }
        Found found = rehearse(e, pods, round, looks);
        Map<String, Trouble> troubles = new LinkedHashMap<>(found.troubles());
        troubles.putAll(lastCopies(e, pods, round));
        return with(new Found(found.pods(), found.ignored(), troubles, found.looks(), found.clusters()), waiting);
    }

    /**
     * Finds the unscheduled pods whose volume on this worker may hold the last copy of a shard. Such a pod has left the
     * worker without a maintenance, but its data is still there.
     */
    private Map<String, Trouble> lastCopies(WorkerMaintenanceInputs e, List<PodFacts> pods, Observer.Round round)
            throws KubernetesException {
        List<PodFacts> unscheduled = pods.stream()
                .filter(pod -> pod.kubernetesNode().isEmpty() && !pod.volumes().isEmpty())
                .filter(pod -> pod.reach().controller().isPresent())
                .toList();
        Map<String, Trouble> troubles = new LinkedHashMap<>();
        for (PodFacts pod : unscheduled) {
            Situation s = look(e, pod.name(), round).situation();
            if (!s.view().blind()
                    && DeletionCost.mayHaveLastCopy(s)
                    && kubernetes.hasVolumeOn(
                            e.namespace(), pod, e.resource().spec().getNodeName())) {
                troubles.put(pod.name(), ReadyConditionGuard.lastCopy(s, pod.name()));
            }
        }
        return troubles;
    }

    /**
     * Simulates the maintenances of the worker's pods without changing anything.
     *
     * @param looks the pods that were already observed, by name. The other pods are observed now and added
     */
    Found rehearse(WorkerMaintenanceInputs e, List<PodFacts> pods, Observer.Round round, Map<String, Observation> looks)
            throws KubernetesException {
        PodClassifier.Found found = classifier.on(e.resource(), pods, round.answers());
        Map<String, Trouble> troubles = new LinkedHashMap<>(found.troubles());
        List<String> ignored = new ArrayList<>(found.ignored());
        for (String pod :
                Stream.concat(found.nodes().stream(), found.suspects().stream()).toList()) {
            Observation look = looks.containsKey(pod) ? looks.get(pod) : look(e, pod, round);
            Situation s = look.situation();
            if (isOfAnotherPod(s)) {
                looks.remove(pod);
                ignored.add(pod);
            } else if (!found.suspects().contains(pod) || s.target().isPresent()) {
                looks.put(pod, look);
            } else if (UnreachablePodMatcher.isRuledOut(s)) {
                ignored.add(pod);
            } else {
                troubles.put(
                        pod,
                        new Trouble(
                                Reason.NodeUnreachable,
                                "it does not answer, and it may be a node that the cluster misses. Bring its server back; this shows "
                                        + "the cause: kubectl describe pod "
                                        + pod + " -n " + e.namespace()));
            }
        }
        return rehearse(e, looks, ignored, troubles);
    }

    /**
     * Returns whether the pod only forwards to the Redis server of another pod, as a proxy does. A proxy answers like a
     * cluster member, so this shows only after the whole cluster has been searched.
     */
    private static boolean isOfAnotherPod(Situation s) {
        return s.target().isEmpty()
                && s.trouble()
                        .filter(cause -> cause.reason() == Reason.NotAClusterMember)
                        .isPresent();
    }

    private static Found with(Found found, List<String> waiting) {
        List<String> pods =
                Stream.concat(found.pods().stream(), waiting.stream()).toList();
        return new Found(pods, found.ignored(), found.troubles(), found.looks(), found.clusters());
    }

    /**
     * Returns the pods of the namespace that have no NodeMaintenance from this worker's maintenance yet. For an
     * automatic maintenance, the pods on the worker that have not opted in are left out.
     */
    private List<PodFacts> withoutMaintenance(WorkerMaintenanceInputs e) throws KubernetesException {
        List<MaintenanceRequest> children =
                e.all().stream().filter(part -> part.isPartOf(e.resource())).toList();
        List<PodFacts> pods = kubernetes
                .pods(e.namespace(), PodQuery.on(e.resource().spec().getNodeName()))
                .stream()
                .filter(p ->
                        children.stream().noneMatch(c -> c.pod().equals(p.name()) || Children.isMarkedBy(c.name(), p)))
                .toList();
        if (!e.resource().automatic()) {
            return pods;
        }
        List<PodFacts> optedIn =
                kubernetes.asking(e.namespace(), pods.stream().filter(e::isHere).toList());
        return Stream.concat(optedIn.stream(), pods.stream().filter(p -> !e.isHere(p)))
                .toList();
    }

    /**
     * Observes the workloads of the worker in parallel, so that a slow cluster does not delay the other clusters.
     * Returns a result as soon as some cluster can begin while another cluster still waits for a timeout. Returns empty
     * if the worker has only one workload, or once all workloads have answered.
     *
     * @param looks receives the observations if all workloads have answered
     */
    private Optional<Found> withoutSlowClusters(
            WorkerMaintenanceInputs e, List<PodFacts> pods, ServerAnswerCache answers, Map<String, Observation> looks)
            throws KubernetesException {
        List<PodFacts> here =
                pods.stream().filter(p -> e.isHere(p) && p.canBeAsked()).toList();
        Collection<List<PodFacts>> workloads = here.stream()
                .collect(Collectors.groupingBy(p -> p.reach().controller(), LinkedHashMap::new, Collectors.toList()))
                .values();
        if (workloads.size() < 2) {
            return Optional.empty();
        }
        ParallelReads<Map<String, Observation>> reads = new ParallelReads<>(executor);
        workloads.forEach(workload -> reads.start(() -> lookAtMembers(e, workload, answers)));
        while (true) {
            Map<String, Observation> done = new LinkedHashMap<>();
            reads.awaitMore().forEach(done::putAll);
            if (reads.complete()) {
                looks.putAll(done);
                return Optional.empty();
            }
            // One cluster can consist of several workloads, such as a StatefulSet for primaries and one for replicas.
            // Simulate its maintenance only once all its pods on this worker have been read.
            Set<String> missing = pods.stream()
                    .filter(e::isHere)
                    .map(PodFacts::name)
                    .filter(pod -> !done.containsKey(pod))
                    .collect(Collectors.toSet());
            done.values().removeIf(look -> !Collections.disjoint(podsOf(List.of(look)), missing));
            Found found = rehearse(e, done, List.of(), new LinkedHashMap<>());
            if (found.troubles().isEmpty()
                    && found.clusters().stream()
                            .anyMatch(c -> c.rehearsal().stop().isEmpty())) {
                return Optional.of(with(
                        found,
                        here.stream()
                                .map(PodFacts::name)
                                .filter(pod -> !done.containsKey(pod))
                                .toList()));
            }
        }
    }

    private Map<String, Observation> lookAtMembers(
            WorkerMaintenanceInputs e, List<PodFacts> workload, ServerAnswerCache answers) throws KubernetesException {
        Map<String, Observation> looks = new LinkedHashMap<>();
        Observer.Round round = observer.begin(e.all(), e.now(), answers);
        for (String pod : classifier.members(e.resource(), workload, answers)) {
            looks.put(pod, look(e, pod, round));
        }
        looks.values().removeIf(look -> isOfAnotherPod(look.situation()));
        return looks;
    }

    private static Observation look(WorkerMaintenanceInputs e, String pod, Observer.Round round)
            throws KubernetesException {
        return round.look(e.resource().forPod(pod), true);
    }

    Found rehearse(
            WorkerMaintenanceInputs e,
            Map<String, Observation> looks,
            List<String> ignored,
            Map<String, Trouble> troubles)
            throws KubernetesException {
        looks.forEach((pod, look) -> look.blocked().ifPresent(trouble -> troubles.put(pod, trouble)));
        Collection<List<Observation>> byCluster = looks.values().stream()
                .collect(Collectors.groupingBy(look -> look.cluster().id(), LinkedHashMap::new, Collectors.toList()))
                .values();
        List<ClusterRehearsal> clusters = new ArrayList<>();
        for (List<Observation> cluster : byCluster) {
            Set<String> pods = podsOf(cluster);
            if (Collections.disjoint(pods, troubles.keySet())) {
                clusters.add(new ClusterRehearsal(pods, rehearsals.of(e, cluster, troubles)));
            }
        }
        Stream<String> rehearsed =
                clusters.stream().flatMap(c -> c.rehearsal().parts().stream()).map(WorkerRehearsal.One::pod);
        return new Found(
                Stream.concat(rehearsed, looks.keySet().stream()).distinct().toList(),
                ignored,
                troubles,
                looks,
                clusters);
    }

    /**
     * Returns the names of the cluster's pods. The pods of the other maintenances are added, because the view lacks a
     * pod that is not running.
     */
    private static Set<String> podsOf(List<Observation> cluster) {
        Set<String> pods = new HashSet<>();
        for (Observation look : cluster) {
            Situation s = look.situation();
            pods.add(look.asked().pod());
            s.view().all().forEach(m -> m.pod().ifPresent(pod -> pods.add(pod.name())));
            s.peers().forEach(peer -> pods.add(peer.podName()));
        }
        return pods;
    }

    /** Simulates how the worker's pods would return to service, for a dry run of the end of the maintenance. */
    Found returning(NodeMaintenance resource, List<NodeMaintenance> all, List<WorkerPod> begun, Instant now)
            throws KubernetesException {
        Map<String, Observation> looks = new LinkedHashMap<>();
        List<WorkerReturn.Candidate> order = new ArrayList<>();
        Observer.Round round = observer.begin(MaintenanceRequest.of(all), now, new ServerAnswerCache());
        for (String pod : WorkerReturn.order(begun)) {
            NodeMaintenance child = Children.ofPod(pod, Children.of(resource, all));
            NodeMaintenanceSpec asked =
                    (Children.knows(child, resource) ? child : Children.told(child, resource)).getSpec();
            Observation seen = round.look(MaintenanceRequest.of(child, all).endingWith(asked), true);
            looks.put(pod, seen);
            order.add(new WorkerReturn.Candidate(seen.situation(), seen.asked().toPlan(now), seen.hindrance(false)));
        }
        return new Found(
                List.of(),
                List.of(),
                Map.of(),
                looks,
                List.of(new ClusterRehearsal(looks.keySet(), WorkerReturn.of(WorkerReturn.slotsLast(order)))));
    }
}
