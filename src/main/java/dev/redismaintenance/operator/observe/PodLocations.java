package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.EvictionNotes;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.PlacementRisks;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.PodLocation;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Where do the pods of a Kubernetes Node in maintenance run now, and what may be done to them? */
public final class PodLocations {
    private final Kubernetes kubernetes;

    public PodLocations(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** By pod. What keeps one from becoming ready is asked only of those that are not. */
    public Map<String, PodLocation> of(List<NodeMaintenance> children) throws KubernetesException {
        if (children.isEmpty()) {
            return Map.of();
        }
        String namespace = children.get(0).getMetadata().getNamespace();
        List<PodFacts> pods = podsOf(namespace, children);
        Map<String, PodLocation> seats = new HashMap<>();
        for (NodeMaintenance child : children) {
            Optional<PodFacts> found = podOf(child, pods);
            if (found.isPresent()) {
                PodFacts pod = found.get();
                seats.put(
                        child.getSpec().getPodName(),
                        new PodLocation(
                                pod.uid(),
                                pod.kubernetesNode(),
                                pod.ready(),
                                pod.terminating(),
                                pod.ready() || pod.terminating()
                                        ? Optional.empty()
                                        : kubernetes.standstill(namespace, pod.name())));
            }
        }
        return seats;
    }

    /** A pod that was recreated under another name is known only by its mark, so it is read in a second step. */
    private List<PodFacts> podsOf(String namespace, List<NodeMaintenance> children) throws KubernetesException {
        PodSearch search = new PodSearch(kubernetes, namespace, named(children));
        search.widen(PodQuery.named(children.stream()
                .flatMap(c -> podOf(c, search.pods()).stream())
                .map(PodFacts::name)
                .toList()));
        return search.pods();
    }

    private static PodQuery named(List<NodeMaintenance> children) {
        return PodQuery.named(
                children.stream().map(child -> child.getSpec().getPodName()).toList());
    }

    private static Optional<PodFacts> podOf(NodeMaintenance child, List<PodFacts> pods) {
        return Children.podOf(child.getMetadata().getName(), child.getSpec().getPodName(), pods);
    }

    public EvictionPolicy evicting(
            NodeMaintenance resource, List<NodeMaintenance> children, Map<String, PodLocation> seats, Instant now)
            throws KubernetesException {
        EvictPods asked = resource.getSpec().getEvictPods() == null
                ? EvictPods.WhenNeeded
                : resource.getSpec().getEvictPods();
        boolean leaving =
                !Intent.wants(resource) && !resource.getSpec().isSkipShardsRestore() && asked != EvictPods.Never;
        Set<String> unowned = asked == EvictPods.Always || leaving
                ? unowned(
                        resource.getMetadata().getNamespace(),
                        leaving
                                ? named(children)
                                : PodQuery.on(resource.getSpec().getNodeName()))
                : Set.of();
        Map<String, String> homeward =
                leaving ? homeward(resource.getSpec().getNodeName(), children, seats) : new HashMap<>();
        homeward.keySet().removeAll(unowned);
        return new EvictionPolicy(
                asked != EvictPods.Never,
                asked == EvictPods.Always,
                unowned,
                EvictionNotes.read(resource, now),
                homeward);
    }

    private Set<String> unowned(String namespace, PodQuery query) throws KubernetesException {
        return kubernetes.pods(namespace, query).stream()
                .filter(p -> p.reach().controller().isEmpty())
                .map(PodFacts::name)
                .collect(Collectors.toSet());
    }

    /**
     * A pod whose data is on a volume returns at the cost of a restart while it serves nothing. One without would copy its whole shard once
     * more, so it returns only where the next failure would cost more than before.
     */
    private Map<String, String> homeward(String machine, List<NodeMaintenance> children, Map<String, PodLocation> seats)
            throws KubernetesException {
        Map<String, String> homeward = new HashMap<>();
        if (seats.values().stream()
                .allMatch(seat -> seat.machine().filter(m -> !m.equals(machine)).isEmpty())) {
            return homeward;
        }
        String namespace = children.get(0).getMetadata().getNamespace();
        Map<String, String> machines = new HashMap<>();
        List<PodFacts> pods = podsOf(namespace, children);
        pods.forEach(pod -> pod.kubernetesNode().ifPresent(m -> machines.put(pod.name(), m)));
        for (NodeMaintenance child : children) {
            String name = child.getSpec().getPodName();
            Optional<PodFacts> pod = podOf(child, pods);
            pod.flatMap(PodFacts::kubernetesNode).ifPresent(m -> machines.put(name, m));
            if (pod.filter(p -> !p.volumes().isEmpty()).isPresent()) {
                homeward.put(name, "it ran there before");
            }
        }
        Set<String> uids = children.stream().map(c -> c.getMetadata().getUid()).collect(Collectors.toSet());
        for (Snapshot snapshot : kubernetes.snapshots(namespace)) {
            snapshot.placement()
                    .filter((Placement p) -> uids.contains(p.activation()))
                    .ifPresent(p -> PlacementRisks.worse(p, machines).ifPresent(why -> homeward.put(p.podName(), why)));
        }
        return homeward;
    }
}
