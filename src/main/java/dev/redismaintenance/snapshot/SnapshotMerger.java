package dev.redismaintenance.snapshot;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.PlacementMerger;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Merges two snapshots (records of roles, slots and settings) when a pod enters a second maintenance before the first
 * has ended. The operator keeps only one snapshot for each pod, and restores the cluster from it afterwards.
 */
public final class SnapshotMerger {

    private SnapshotMerger() {}

    /**
     * Merges the present state of the cluster into the snapshot of a pod's earlier maintenance.
     *
     * @param requests the NodeMaintenances that still use the earlier snapshot
     * @param present the present roles, slots and workers of the cluster's pods, recorded for the new NodeMaintenance
     */
    public static Snapshot of(Snapshot earlier, List<SnapshotRequestList.Entry> requests, Placement present) {
        List<SnapshotRequestList.Entry> added =
                List.of(SnapshotRequestList.Entry.on(present.activation(), present.machine()));
        Snapshot later = new Snapshot(
                "",
                earlier.kind(),
                earlier.podLabel(),
                present.node().value(),
                Optional.of(present),
                List.of(),
                List.of(),
                List.of(),
                SnapshotRequestList.NONE,
                Optional.empty());
        return merge(earlier, requests, later, added);
    }

    /**
     * Merges two snapshots of one pod. This also serves to upgrade from version 0.2.0, which stored the later snapshot
     * beside the earlier snapshot.
     */
    public static Snapshot merge(
            Snapshot earlier,
            List<SnapshotRequestList.Entry> requests,
            Snapshot later,
            List<SnapshotRequestList.Entry> added) {
        Placement before = earlier.placement().orElseThrow();
        Placement present = later.placement().orElseThrow();
        List<String> replaced = Stream.of(earlier, later)
                .flatMap(one -> Stream.concat(one.record().replaces().stream(), Stream.of(one.name())))
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
        String activation = Stream.iterate(present.activation(), text -> text + "+")
                .filter(text -> !replaced.contains(Snapshot.name(present.podName(), text)))
                .findFirst()
                .orElseThrow();
        List<NodeId> formerIds = formerIds(earlier, later);
        Map<NodeId, Loan> loans = new LinkedHashMap<>();
        Stream.concat(earlier.loans().stream(), later.loans().stream())
                .forEach(loan -> loans.putIfAbsent(loan.spare(), loan));
        List<NodeId> spares = earlier.loans().stream().map(Loan::spare).toList();
        return new Snapshot(
                Snapshot.name(present.podName(), activation),
                later.kind(),
                later.podLabel(),
                later.nodeLabel(),
                Optional.of(PlacementMerger.of(before, present, Set.copyOf(formerIds), spares, activation)),
                List.copyOf(loans.values()),
                later.transfers().isEmpty() ? earlier.transfers() : later.transfers(),
                formerIds,
                new SnapshotRequestList(requests, List.of()).followedBy(added, before.machine(), replaced),
                Optional.empty());
    }

    private static List<NodeId> formerIds(Snapshot earlier, Snapshot later) {
        List<NodeId> ids = Stream.of(
                        earlier.predecessors(),
                        List.of(earlier.placement().orElseThrow().node()),
                        later.predecessors())
                .flatMap(List::stream)
                .distinct()
                .toList();
        // The result lists the pod's former node IDs, so its present ID is dropped, but only from the end. Example: a
        // pod had ID A, then B, and restarts with the files of A. The list then stays [A, B].
        boolean hasLastId =
                ids.get(ids.size() - 1).equals(later.placement().orElseThrow().node());
        return hasLastId ? ids.subList(0, ids.size() - 1) : ids;
    }
}
