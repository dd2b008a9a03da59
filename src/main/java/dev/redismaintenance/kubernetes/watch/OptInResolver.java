package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.StatefulSetFacts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells from the caches which pods have opted in to automatic maintenance. A pod opts in by its own annotation, or by
 * the annotation of its StatefulSet or its namespace.
 *
 * <p>An opt-in lasts until an annotation says "false", because a deployment tool can remove an annotation that a
 * person has set. The same holds for the annotation {@code placement}. The ProtectedCluster records both for each
 * workload. That record survives a restart of the operator, and needs no change to the user's objects.
 */
public final class OptInResolver {
    private final PodCache pods;
    private final CompactInformerStore<?, StatefulSetFacts> sets;
    private final CompactInformerStore<?, NamespaceAnnotations> namespaces;
    private final CompactInformerStore<?, StoredProtectedCluster> reports;

    OptInResolver(
            PodCache pods,
            CompactInformerStore<?, StatefulSetFacts> sets,
            CompactInformerStore<?, NamespaceAnnotations> namespaces,
            CompactInformerStore<?, StoredProtectedCluster> reports) {
        this.pods = pods;
        this.sets = sets;
        this.namespaces = namespaces;
        this.reports = reports;
    }

    public boolean covers(String namespace, PodFacts pod) {
        return byWorkload(namespace, pod) || byNamespace(namespace, pod);
    }

    /** Returns whether the pod or its workload has opted in. */
    public boolean byWorkload(String namespace, PodFacts pod) {
        return pod.reach().automatic()
                || pod.reach()
                        .statefulSet()
                        .flatMap(set -> sets.get(namespace, set))
                        .filter(StatefulSetFacts::automatic)
                        .isPresent()
                || (lasting(namespace, OptedInWorkload.nameOf(pod)).isPresent() && !pods.hasOptedOut(namespace, pod));
    }

    /**
     * Returns whether the pod has opted in through its namespace. That applies only to pods that look like Redis
     * servers, because the webhook must not hold the application pods of the namespace.
     */
    public boolean byNamespace(String namespace, PodFacts pod) {
        return choiceOf(namespace).orElse(false)
                && pod.reach().immutable().runsServer()
                && !pods.hasOptedOut(namespace, pod)
                && !hasOptedOut(namespace, OptedInWorkload.nameOf(pod));
    }

    /** Returns whether a ProtectedCluster lists the pod's workload. */
    public boolean isReported(String namespace, PodFacts pod) {
        return reportOf(namespace, pod).isPresent();
    }

    public Optional<StoredProtectedCluster> reportOf(String namespace, PodFacts pod) {
        return reports(namespace).stream()
                .filter(report -> report.workloads().stream()
                        .anyMatch(workload -> workload.name().equals(OptedInWorkload.nameOf(pod))))
                .findFirst();
    }

    /** Returns whether the StatefulSet has opted in. It need not exist, if a later one of this name would inherit that. */
    public boolean hasOptedIn(String namespace, String set) {
        Optional<StatefulSetFacts> present = sets.get(namespace, set);
        return present.filter(facts -> facts.says(true)).isPresent()
                || lasting(namespace, set)
                        .filter(record -> present.isPresent() || record.annotatedUid() != null)
                        .isPresent();
    }

    private boolean hasOptedOut(String namespace, String set) {
        return sets.get(namespace, set).filter(facts -> facts.says(false)).isPresent();
    }

    private Optional<Boolean> choiceOf(String namespace) {
        return namespaces.get("", namespace).flatMap(NamespaceAnnotations::automatic);
    }

    private Stream<ProtectedClusterStatus.Workload> records(String namespace) {
        return reports.in(namespace).values().stream().flatMap(report -> report.workloads().stream());
    }

    private Optional<ProtectedClusterStatus.Workload> record(String namespace, String workload) {
        return records(namespace).filter(one -> one.name().equals(workload)).findFirst();
    }

    /**
     * Returns the record of an opt-in that no annotation has ended. An opt-in by the namespace or by single pods counts
     * only when those annotations are gone, because until then they say which pods are meant.
     */
    private Optional<ProtectedClusterStatus.Workload> lasting(String namespace, String workload) {
        return record(namespace, workload)
                .filter(_ -> !hasOptedOut(namespace, workload))
                .filter(record -> record.annotatedUid() != null
                        || (choiceOf(namespace).isEmpty() && !hasAnnotatedPod(namespace, workload)));
    }

    private boolean hasAnnotatedPod(String namespace, String workload) {
        return pods.in(namespace).stream()
                .anyMatch(pod ->
                        pod.reach().automatic() && OptedInWorkload.nameOf(pod).equals(workload));
    }

    /** Returns the names of the StatefulSets that have opted in, by namespace. */
    public Map<String, Set<String>> optedInStatefulSets() {
        Map<String, Set<String>> asking = new HashMap<>(sets.names(StatefulSetFacts::automatic));
        for (String namespace : reportedNamespaces()) {
            recordedSets(namespace)
                    .forEach(set -> asking.computeIfAbsent(namespace, none -> new HashSet<>())
                            .add(set));
        }
        return asking;
    }

    private List<String> recordedSets(String namespace) {
        return records(namespace)
                .map(ProtectedClusterStatus.Workload::name)
                .filter(set -> hasOptedIn(namespace, set))
                .toList();
    }

    /**
     * Returns the names of the pods that have opted in by their own annotation, by their namespace, or by the record
     * of a workload that is no StatefulSet. The result is grouped by namespace.
     */
    public Map<String, Set<String>> optedInPods() {
        Map<String, Set<String>> asking =
                new HashMap<>(pods.names(pod -> pod.reach().automatic()));
        pods.names(pod -> pod.reach().statefulSet().isEmpty())
                .forEach((namespace, names) -> names.stream()
                        .filter(name -> pods.get(namespace, name)
                                .filter(pod -> byWorkload(namespace, pod))
                                .isPresent())
                        .forEach(name -> asking.computeIfAbsent(namespace, none -> new HashSet<>())
                                .add(name)));
        for (String namespace :
                namespaces.names(facts -> facts.automatic().orElse(false)).getOrDefault("", Set.of())) {
            pods.in(namespace).stream()
                    .filter(pod -> byNamespace(namespace, pod))
                    .map(PodFacts::name)
                    .forEach(asking.computeIfAbsent(namespace, none -> new HashSet<>())::add);
        }
        return asking;
    }

    public Set<String> reportedNamespaces() {
        return reports.names(report -> true).keySet();
    }

    public List<StoredProtectedCluster> reports(String namespace) {
        return reports.in(namespace).values().stream()
                .sorted(Comparator.comparing(StoredProtectedCluster::name))
                .toList();
    }

    /** Returns the workloads that have opted in, sorted by name. A StatefulSet counts also while it has no pod. */
    public List<OptedInWorkload> workloads(String namespace) {
        Set<String> namingTheirPods = pods.in(namespace).stream()
                .filter(OptInResolver::isNamedAfterOwner)
                .map(OptedInWorkload::nameOf)
                .collect(Collectors.toSet());
        Map<String, List<PodFacts>> byName = pods.in(namespace).stream()
                .filter(pod -> covers(namespace, pod) && !claimsForeignWorkload(namespace, pod, namingTheirPods))
                .sorted(Comparator.comparing(PodFacts::name))
                .collect(Collectors.groupingBy(OptedInWorkload::nameOf, TreeMap::new, Collectors.toList()));
        sets.in(namespace).entrySet().stream()
                .filter(set -> set.getValue().automatic())
                .forEach(set -> byName.putIfAbsent(set.getKey(), List.of()));
        recordedSets(namespace).forEach(set -> byName.putIfAbsent(set, List.of()));
        return byName.entrySet().stream()
                .flatMap(workload -> workload(namespace, workload.getKey(), workload.getValue()).stream())
                .toList();
    }

    /**
     * Someone who may patch one pod must not get another workload recorded, by naming it as the pod's owner. The name
     * of a pod cannot change.
     */
    private boolean claimsForeignWorkload(String namespace, PodFacts pod, Set<String> namingTheirPods) {
        String name = OptedInWorkload.nameOf(pod);
        return sets.get(namespace, name).isPresent()
                ? !pod.isNamedAfter(name)
                : namingTheirPods.contains(name) && !isNamedAfterOwner(pod);
    }

    private static boolean isNamedAfterOwner(PodFacts pod) {
        return pod.name().startsWith(OptedInWorkload.nameOf(pod));
    }

    /**
     * Returns a request for each cluster that needs a placement repair or a reconnection. Usually there is no such
     * cluster, and this method then reads no pods.
     */
    public List<PlacementRepairRequest> repairRequests(String namespace) {
        List<StoredProtectedCluster> due = reports(namespace).stream()
                .filter(StoredProtectedCluster::needsPass)
                .toList();
        List<OptedInWorkload> all = due.isEmpty() ? List.of() : workloads(namespace);
        return due.stream()
                .map(report -> PlacementRepairRequest.of(report, all, pods.in(namespace)))
                .toList();
    }

    /**
     * Returns the workload's placement annotation, or else that of the namespace. If the StatefulSet exists, the
     * annotations of its pods are ignored, because they change only with the next update of the pods.
     */
    private Optional<String> placement(String namespace, String name, List<PodFacts> own) {
        return sets.get(namespace, name)
                .map(StatefulSetFacts::placement)
                .orElseGet(() -> own.stream()
                        .flatMap(pod -> pod.reach().placement().stream())
                        .findFirst())
                .or(() -> namespaces.get("", namespace).flatMap(NamespaceAnnotations::placement));
    }

    private Optional<OptedInWorkload> workload(String namespace, String name, List<PodFacts> own) {
        Optional<StatefulSetFacts> set = sets.get(namespace, name);
        Optional<String> annotatedUid = set.filter(facts -> facts.says(true)).map(StatefulSetFacts::uid);
        Optional<ProtectedClusterStatus.Workload> earlier =
                annotatedUid.isPresent() ? Optional.empty() : lasting(namespace, name);
        Optional<String> earlierUid = earlier.map(ProtectedClusterStatus.Workload::annotatedUid);
        boolean deleted = earlierUid.isPresent() && !earlierUid.equals(set.map(StatefulSetFacts::uid));
        // A StatefulSet that was deleted with its pods passes nothing on.
        boolean adopted =
                deleted && set.isPresent() && Boolean.TRUE.equals(earlier.get().inherited());
        if (deleted && !adopted && own.stream().allMatch(PodFacts::terminating)) {
            return Optional.empty();
        }
        Optional<String> placement = placement(namespace, name, own);
        Optional<String> lastPlacement = record(namespace, name)
                .map(ProtectedClusterStatus.Workload::placement)
                .filter(_ -> placement.isEmpty());
        List<String> removed = new ArrayList<>();
        if (earlier.isPresent() && !deleted && !choiceOf(namespace).orElse(false)) {
            removed.add(AutomaticOptIn.ANNOTATION);
        }
        if (lastPlacement.isPresent() && !deleted) {
            removed.add(PlacementMode.ANNOTATION);
        }
        return Optional.of(new OptedInWorkload(
                name,
                annotatedUid.or(() -> earlierUid),
                deleted && set.isPresent(),
                set.flatMap(StatefulSetFacts::connection),
                own,
                placement.or(() -> lastPlacement),
                removed));
    }
}
