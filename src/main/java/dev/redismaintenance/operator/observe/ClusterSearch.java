package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the Redis cluster of the pod that a maintenance request names, and queries all its servers.
 *
 * <ol>
 * <li>The search begins at that pod. If the pod is down or knows no other node, the search continues at the pods that
 *     the maintenance recorded at its start, or at a server that lists the pod. From there, {@link MemberSearch} finds
 *     the other nodes.</li>
 * <li>The pods that the cluster's other maintenances have recorded are queried too, so that all maintenances of the
 *     cluster can share the result.</li>
 * </ol>
 */
final class ClusterSearch implements ClusterDiscovery.Start {

    private final MaintenanceRequest first;
    private final List<MaintenanceRequest> all;
    private final List<Snapshot> snapshots;
    private final boolean shardOnly;
    private Map<String, PodFacts> pods = Map.of();
    private LiveSnapshotIndex records;
    private Optional<PodFacts> pod = Optional.empty();

    /** @param shardOnly whether to query only the pod's own shard, provided that the pod's server answers */
    ClusterSearch(MaintenanceRequest first, List<MaintenanceRequest> all, List<Snapshot> snapshots, boolean shardOnly) {
        this.first = first;
        this.all = all;
        this.snapshots = snapshots;
        this.shardOnly = shardOnly;
        this.records = new LiveSnapshotIndex(all, snapshots, pods);
    }

    LiveSnapshotIndex records() {
        return records;
    }

    /** Returns the pods that are known to be of the cluster before any server is asked. */
    PodQuery recordedPods() {
        // A Deployment, for example, recreates a pod under another name. For such pods, the maintenance has recorded
        // the controller as "kind name", so that the new pod can be found.
        List<Reach.Controller> controllers = ofFirstPod()
                .flatMap(p -> p.controller().stream())
                .map(text -> text.split(" ", 2))
                .filter(words -> words.length == 2)
                .map(words -> new Reach.Controller(words[0], words[1], false))
                .toList();
        return PodQuery.named(List.of(first.pod()))
                .and(PodQuery.named(podNames(ofFirstPod())))
                .and(PodQuery.ownedBy(controllers));
    }

    @Override
    public List<PodFacts> begin(Map<String, PodFacts> known) {
        pods = known;
        records = new LiveSnapshotIndex(all, snapshots, known);
        pod = records.podOf(first, name -> Optional.empty());
        return Stream.concat(pod.stream(), otherPods(ofFirstPod()).stream()).toList();
    }

    @Override
    public void ask(MemberSearch members, ConnectionChoice chosen) {
        members.relyOn(idsOfSnapshots());
        Optional<Placement> begun =
                records.of(first).flatMap(live -> live.snapshot().placement());
        List<PodFacts> recorded = otherPods(ofFirstPod());
        // Querying a pod that is down takes a full timeout, and its worker's other pods may be down too. In that case,
        // query all known pods of the cluster at once, so that the timeouts overlap.
        boolean down = begun.filter(Placement::wasDown).isPresent()
                && pod.filter(PodFacts::ready).isEmpty();
        members.ask(
                Stream.concat(pod.stream(), recorded.stream().filter(p -> down)).toList());
        if (shardOnly && members.followShardOf(podName())) {
            return;
        }
        boolean knowsOthers = members.report(podName())
                .filter(r -> r.rows().stream().anyMatch(row -> !row.myself() && !row.handshake()))
                .isPresent();
        members.ask(down || knowsOthers ? List.of() : recorded);
        members.follow();
        members.askMembers(recorded);
        members.follow();
        if (!members.leadsOn() && begun.isPresent()) {
            members.askFor(begun.get().positions().keySet());
            members.follow();
        }
        Optional<PodFacts> found =
                records.podOf(first, name -> members.report(name).map(NodeReport::id));
        boolean another = !found.map(PodFacts::name).equals(pod.map(PodFacts::name));
        pod = found;
        if (another && members.report(podName()).isEmpty()) {
            members.ask(pod.stream().toList());
        }
        if (!members.leadsOn() && begun.isEmpty()) {
            // If the pod's server cannot be read, ask nearby servers whether their cluster lists the pod. Do so even
            // for a pod with the annotation "ignore", which has no effect on a cluster member.
            pod.filter(p -> ReadFailureDiagnosis.needsWitnesses(first, p, members, chosen)
                            || (p.reach().ignored() && members.report(p.name()).isEmpty()))
                    .ifPresent(members::askAround);
        }
        askForOtherRequests(members);
    }

    /** Includes the earlier IDs of a pod, because its successor is recorded before the cluster has met it. */
    private Map<String, Set<NodeId>> idsOfSnapshots() {
        Map<String, Set<NodeId>> ids = new HashMap<>();
        for (Snapshot snapshot : snapshots) {
            snapshot.placement().ifPresent(placement -> {
                placement
                        .positions()
                        .values()
                        .forEach(node -> ids.computeIfAbsent(node.podName(), _ -> new HashSet<>())
                                .add(node.id()));
                ids.computeIfAbsent(placement.podName(), _ -> new HashSet<>()).addAll(snapshot.predecessors());
            });
        }
        return ids;
    }

    private void askForOtherRequests(MemberSearch members) {
        List<Placement> live = ofCluster(members).toList();
        members.askMembers(otherPods(live.stream()));
        members.ask(live.stream()
                .map(p -> pods.get(p.podName()))
                .filter(p -> p != null && members.isNew(p))
                .distinct()
                .toList());
        members.follow();
        members.setAsideUnknown();
    }

    @Override
    public PodQuery leads(MemberSearch done) {
        Set<NodeId> recorded = snapshots.stream()
                .flatMap(s -> s.placement().stream())
                .flatMap(p -> p.positions().values().stream())
                .filter(p -> pods.containsKey(p.podName()))
                .map(Position::id)
                .collect(Collectors.toSet());
        List<String> inMaintenance = ofCluster(done).map(Placement::podName).toList();
        return done.leads(recorded).and(PodQuery.named(List.of(podName()))).and(PodQuery.named(inMaintenance));
    }

    /**
     * Returns the node ID of each pod, as the maintenances recorded it at their start. If they disagree about a pod,
     * the record of that pod's own maintenance wins.
     */
    Map<String, NodeId> recordedIds(MemberSearch members) {
        Map<String, NodeId> ids = new HashMap<>();
        List<Placement> live = ofCluster(members).toList();
        Stream.concat(ofFirstPod(), live.stream())
                .flatMap(p -> p.positions().values().stream())
                .forEach(p -> ids.put(p.podName(), p.id()));
        live.forEach(p -> ids.put(p.podName(), p.node()));
        return ids;
    }

    private Stream<Placement> ofCluster(MemberSearch members) {
        return records.live()
                .flatMap(s -> s.placement().stream())
                .filter(p -> members.knowsAny(p.positions().keySet()));
    }

    private Stream<Placement> ofFirstPod() {
        return snapshots.stream()
                .flatMap(s -> s.placement().stream())
                .filter(p -> p.podName().equals(first.pod()));
    }

    private static List<String> podNames(Stream<Placement> placements) {
        return placements
                .flatMap(p -> p.positions().values().stream())
                .map(Position::podName)
                .distinct()
                .toList();
    }

    private List<PodFacts> otherPods(Stream<Placement> placements) {
        return podNames(placements).stream()
                .map(pods::get)
                .filter(p -> p != null && !p.name().equals(podName()))
                .toList();
    }

    /** Returns the current name of the request's pod, which may have been recreated under another name. */
    private String podName() {
        return pod.map(PodFacts::name).orElse(first.pod());
    }
}
