package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The workloads that are known to form one Redis cluster, together with their ProtectedCluster. The ProtectedCluster
 * stores which workloads belong together, because the servers cannot tell this while they are unreadable. All methods
 * are pure functions.
 *
 * @param report the ProtectedCluster, if it exists
 * @param workloads the workloads that have opted in, sorted by name. If there is none, the ProtectedCluster is obsolete
 */
record WorkloadGroup(Optional<StoredProtectedCluster> report, List<OptedInWorkload> workloads) {

    /**
     * Returns a group for each ProtectedCluster, and a group for each workload that no ProtectedCluster lists. If two
     * ProtectedClusters list a workload, the first of them gets the workload.
     */
    static List<WorkloadGroup> of(List<OptedInWorkload> workloads, List<StoredProtectedCluster> reports) {
        Map<String, OptedInWorkload> left = new TreeMap<>();
        workloads.forEach(workload -> left.put(workload.name(), workload));
        List<WorkloadGroup> groups = new ArrayList<>();
        for (StoredProtectedCluster report : reports) {
            List<OptedInWorkload> listed = report.workloads().stream()
                    .map(ProtectedClusterStatus.Workload::name)
                    .sorted()
                    .map(left::remove)
                    .filter(Objects::nonNull)
                    .toList();
            groups.add(new WorkloadGroup(Optional.of(report), listed));
        }
        left.values().forEach(workload -> groups.add(new WorkloadGroup(Optional.empty(), List.of(workload))));
        return groups;
    }

    /**
     * Returns the key under which the group's checks are scheduled. The key stays the same when the group gets its
     * ProtectedCluster.
     */
    String key() {
        return workloads.isEmpty()
                ? "/" + report.orElseThrow().name()
                : workloads.get(0).name();
    }

    List<PodFacts> pods() {
        return workloads.stream().flatMap(workload -> workload.pods().stream()).toList();
    }

    PlacementRepairProgress repair() {
        return report.map(StoredProtectedCluster::repair).orElse(PlacementRepairProgress.NONE);
    }

    Optional<ProtectedClusterStatus> status() {
        return report.flatMap(StoredProtectedCluster::status);
    }

    List<PodFacts> seeds() {
        return OptedInWorkload.seedsOf(workloads);
    }

    /**
     * Returns the group corrected by what the servers report. Groups that have a pod in the same cluster are merged,
     * and workloads that are certainly outside the cluster are removed.
     *
     * @param all the groups of the namespace
     */
    WorkloadGroup as(ClusterView view, List<WorkloadGroup> all) {
        Set<String> linked = workloadsOf(view);
        boolean complete = !view.blind()
                && view.all().stream().allMatch(member -> member.pod().isPresent());
        // A workload that has lost its annotation stays, because only the ProtectedCluster keeps it protected.
        Predicate<OptedInWorkload> stays = workload -> linked.contains(workload.name())
                || !complete
                || workload.inherited()
                || !workload.removed().isEmpty()
                || workload.pods().stream().noneMatch(PodFacts::ready);
        List<WorkloadGroup> joined = all.stream()
                .filter(other -> other.key().equals(key())
                        || other.workloads.stream().map(OptedInWorkload::name).anyMatch(linked::contains))
                .toList();
        return new WorkloadGroup(
                joined.stream().flatMap(group -> group.report.stream()).findFirst(),
                joined.stream()
                        .flatMap(group -> group.workloads.stream())
                        .filter(stays)
                        .sorted(Comparator.comparing(OptedInWorkload::name))
                        .toList());
    }

    /** Returns the names of the workloads that have a pod in the cluster. */
    static Set<String> workloadsOf(ClusterView view) {
        return view.pods().map(OptedInWorkload::nameOf).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns an unused name for a new ProtectedCluster. The common prefix of the workloads is preferred, for example
     * "cache" for cache-leader and cache-follower.
     */
    String freeName(ClusterView view, List<WorkloadGroup> all) {
        Set<String> own = workloadsOf(view);
        workloads.forEach(workload -> own.add(workload.name()));
        Set<String> taken = new HashSet<>();
        for (WorkloadGroup group : all) {
            group.workloads.stream()
                    .map(OptedInWorkload::name)
                    .filter(name -> !own.contains(name))
                    .forEach(taken::add);
            group.report.filter(other -> !group.workloads.isEmpty()).ifPresent(other -> taken.add(other.name()));
        }
        String first = own.iterator().next();
        Stream<String> prefixes = Stream.iterate(
                        first, name -> !name.isEmpty(), name -> name.substring(0, Math.max(0, name.lastIndexOf('-'))))
                .filter(prefix ->
                        !prefix.endsWith("-") && own.stream().allMatch(name -> (name + "-").startsWith(prefix + "-")))
                .limit(1);
        return Stream.concat(
                        Stream.concat(prefixes, Stream.of(first)),
                        IntStream.iterate(2, i -> i + 1).mapToObj(i -> first + "-" + i))
                .filter(name -> !taken.contains(name))
                .findFirst()
                .orElseThrow();
    }
}
