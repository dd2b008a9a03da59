package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Probe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Finds the pods that claim a place in a cluster which does not accept them. Whoever may patch a pod chooses its image and its owners, so
 * its server can answer anything. Only the word of other servers and the pod's name are evidence. A server accepts a pod if:
 *
 * <ul>
 * <li>it lists the pod's node at the pod's address or hostname, or is just meeting the pod;
 * <li>the pod belongs to a StatefulSet of the nodes that it lists. Such a pod may have a new address, or have lost its disk;
 * <li>it lists a node that a snapshot has recorded in the pod, and that answers nowhere else. The only pod of a StatefulSet for
 *     spares returns that way;
 * <li>its nodes are not of a single StatefulSet, and the pod is named as their pods are;
 * <li>or it has contact with the pod's node at an announced address, which is no other pod's.
 * </ul>
 *
 * <p>The last three do not hold for a node ID with which several pods answer. A cluster accepts what one of its servers accepts.
 */
final class UnlistedPods {
    private final List<Probe> probes;
    private final List<Probe> answered;
    private final Map<String, Set<NodeId>> recorded;
    private final Map<NodeId, List<Probe>> byId;
    /** By pod, the pods that its server accepts, directly or through others. Each includes the pod itself. */
    private final Map<String, Set<String>> clusters = new HashMap<>();

    private UnlistedPods(List<Probe> probes, List<Probe> answered, Map<String, Set<NodeId>> recorded) {
        this.recorded = recorded;
        this.probes = probes;
        this.answered = answered;
        this.byId = answered.stream()
                .collect(Collectors.groupingBy(probe -> report(probe).id()));
    }

    /**
     * Returns the pods whose answers must not count, each with the reason and the way out.
     *
     * @param recorded by pod, the node IDs that the snapshots have recorded for it
     */
    static Map<String, String> among(List<Probe> probes, Map<String, Set<NodeId>> recorded) {
        List<Probe> answered =
                probes.stream().filter(probe -> probe.report().isPresent()).toList();
        if (answered.stream()
                .allMatch(probe -> areSiblings(probe.pod(), answered.getFirst().pod()))) {
            return Map.of();
        }
        return new UnlistedPods(probes, answered, recorded).find();
    }

    static boolean areSiblings(PodFacts one, PodFacts other) {
        return one.reach().statefulSet().equals(other.reach().statefulSet())
                && one.ownStatefulSet().isPresent()
                && other.ownStatefulSet().isPresent();
    }

    private Map<String, String> find() {
        List<Probe> witnesses =
                answered.stream().filter(probe -> !report(probe).alone()).toList();
        witnesses.forEach(witness -> clusters.put(name(witness), clusterOf(witness)));
        List<Probe> doubters = witnesses.stream()
                .filter(witness -> clusters.get(name(witness)).size() < answered.size())
                .toList();
        Map<String, String> causes = new TreeMap<>();
        for (Probe probe : answered) {
            doubters.stream()
                    .filter(witness -> rejects(witness, probe))
                    .findFirst()
                    .ifPresent(witness -> causes.put(name(probe), message(witness, probe)));
        }
        return causes;
    }

    /** A server that accepts nobody may be the one that is out of place, so it cannot reject a pod that others accept. */
    private boolean rejects(Probe witness, Probe probe) {
        Set<String> cluster = clusters.get(name(witness));
        if (cluster.contains(name(probe)) || !(report(probe).alone() || refersTo(probe, witness))) {
            return false;
        }
        return cluster.size() > 1
                || clusters.entrySet().stream()
                        .noneMatch(e ->
                                !e.getKey().equals(name(probe)) && e.getValue().contains(name(probe)));
    }

    private static boolean refersTo(Probe probe, Probe other) {
        return report(probe).row(report(other).id()).isPresent()
                || report(probe).rows().stream()
                        .anyMatch(row ->
                                row.handshake() && other.pod().at(row.address().host()));
    }

    private Set<String> clusterOf(Probe start) {
        Set<String> cluster = new HashSet<>(Set.of(name(start)));
        Deque<Probe> open = new ArrayDeque<>(List.of(start));
        List<Probe> left = new ArrayList<>(answered);
        left.removeIf(probe -> name(probe).equals(name(start)));
        while (!open.isEmpty() && !left.isEmpty()) {
            Probe witness = open.remove();
            List<Probe> rest = new ArrayList<>();
            for (Probe probe : left) {
                if (!accepts(witness, probe)) {
                    rest.add(probe);
                    continue;
                }
                // Servers that accept each other have the same cluster, which saves a search for each of 1,000 nodes.
                Set<String> known = clusters.getOrDefault(name(probe), Set.of());
                if (known.contains(name(start))) {
                    return known;
                }
                cluster.add(name(probe));
                if (!report(probe).alone()) {
                    open.add(probe);
                }
            }
            left = rest;
        }
        return cluster;
    }

    private boolean accepts(Probe witness, Probe probe) {
        NodeId id = report(probe).id();
        PodFacts pod = probe.pod();
        Optional<NodeRow> row = report(witness).row(id).filter(found -> !found.myself());
        if (areSiblings(witness.pod(), pod)
                || row.filter(found -> SharedNodeIds.names(found, pod)).isPresent()
                || report(witness).rows().stream()
                        .anyMatch(found -> found.handshake() && SharedNodeIds.names(found, pod))) {
            return true;
        }
        List<PodFacts> members = membersBeside(witness, id);
        if (members.stream().anyMatch(member -> areSiblings(member, pod))) {
            return true;
        }
        if (byId.get(id).size() > 1) {
            return false;
        }
        boolean inContact = row.filter(found -> found.linkUp() && !found.failing() && !found.addressUnknown())
                .isPresent();
        return replacesLostNode(witness, probe)
                || isNamedLike(members, pod, row.isPresent())
                || (inContact && probes.stream().noneMatch(other -> SharedNodeIds.names(row.get(), other.pod())));
    }

    /** A snapshot alone is no evidence, because anyone who may write ConfigMaps can make one. */
    private boolean replacesLostNode(Probe witness, Probe probe) {
        return recorded.getOrDefault(name(probe), Set.of()).stream()
                .anyMatch(id -> report(witness).row(id).isPresent()
                        && (id.equals(report(probe).id()) || !byId.containsKey(id)));
    }

    /** Returns the pods of the witness and of the nodes that it lists, without those that answer with this ID. */
    private List<PodFacts> membersBeside(Probe witness, NodeId id) {
        return answered.stream()
                .filter(probe -> !report(probe).id().equals(id)
                        && report(witness).row(report(probe).id()).isPresent())
                .map(Probe::pod)
                .toList();
    }

    /** @param known whether the cluster knows the pod's node ID. It then suffices that the names do not set the pod apart */
    private static boolean isNamedLike(List<PodFacts> members, PodFacts pod, boolean known) {
        boolean ofStatefulSets =
                members.stream().allMatch(member -> member.ownStatefulSet().isPresent());
        if (ofStatefulSets
                && (pod.ownStatefulSet().isEmpty()
                        || members.stream().allMatch(m -> areSiblings(m, members.getFirst())))) {
            return false;
        }
        String common = members.stream()
                .map(PodFacts::name)
                .reduce(UnlistedPods::commonStart)
                .orElse("");
        String words = common.substring(0, common.lastIndexOf('-') + 1);
        return words.isEmpty() ? known : pod.name().startsWith(words);
    }

    private static String commonStart(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return one.substring(0, length);
    }

    private static String message(Probe witness, Probe probe) {
        return "the cluster of pod " + name(witness) + " does not list pod " + name(probe)
                + ", and the pod's name does not show that it belongs there. If you trust the pod, run CLUSTER MEET with its address on "
                + name(witness);
    }

    private static String name(Probe probe) {
        return probe.pod().name();
    }

    private static NodeReport report(Probe probe) {
        return probe.report().orElseThrow();
    }
}
