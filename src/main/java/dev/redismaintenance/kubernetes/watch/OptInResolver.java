package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.pod.StatefulSetFacts;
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
 * <p>An opt-in outlasts the annotation in two cases. If a StatefulSet is deleted without its pods, those pods and the
 * next StatefulSet of the same name inherit the opt-in. If a StatefulSet loses the annotation, it keeps the opt-in
 * while it is still replacing or removing pods.
 *
 * <p>For both cases, the ProtectedCluster records the UID of the StatefulSet that had the annotation. That record
 * survives a restart of the operator, and needs no change to the user's objects.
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

    /** Returns whether the pod or its StatefulSet has opted in. */
    public boolean byWorkload(String namespace, PodFacts pod) {
        boolean orphan = pod.reach().controller().isEmpty();
        return pod.reach().automatic()
                || pod.reach()
                        .statefulSet()
                        .filter(set -> hasOptedIn(namespace, set))
                        .isPresent()
                || (orphan
                        && record(namespace, OptedInWorkload.nameOf(pod)).isPresent()
                        && hasOptedIn(namespace, OptedInWorkload.nameOf(pod)));
    }

    /**
     * Returns whether the pod has opted in through its namespace. That applies only to pods that look like Redis
     * servers, because the webhook must not hold the application pods of the namespace.
     */
    public boolean byNamespace(String namespace, PodFacts pod) {
        return namespaces
                        .get("", namespace)
                        .flatMap(NamespaceAnnotations::automatic)
                        .orElse(false)
                && pods.looksLikeServer(namespace, pod);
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

    private boolean hasOptedIn(String namespace, String set) {
        return sets.get(namespace, set).filter(StatefulSetFacts::automatic).isPresent()
                || inherits(namespace, set)
                || finishesUpdate(namespace, set);
    }

    /**
     * Returns whether the StatefulSet had the annotation and is still replacing or removing pods. A deployment tool
     * that overwrites the StatefulSet can drop the annotation and change the pod template in one write. The rolling
     * update that follows must still be protected.
     */
    private boolean finishesUpdate(String namespace, String set) {
        return sets.get(namespace, set)
                .filter(facts -> facts.changesPods() && !facts.says(false))
                .flatMap(facts -> record(namespace, set)
                        .filter(earlier -> earlier.annotatedUid().equals(facts.uid())))
                .isPresent();
    }

    private Stream<ProtectedClusterStatus.Workload> records(String namespace) {
        return reports.in(namespace).values().stream()
                .flatMap(report -> report.workloads().stream())
                .filter(workload -> workload.annotatedUid() != null);
    }

    private Optional<ProtectedClusterStatus.Workload> record(String namespace, String set) {
        return records(namespace)
                .filter(workload -> workload.name().equals(set))
                .findFirst();
    }

    /**
     * Looks for a deleted StatefulSet of this name that had opted in, and returns its entry in the ProtectedCluster's
     * status. A recreated StatefulSet inherits that opt-in, unless it sets the annotation itself, to "true" or "false".
     */
    private Optional<ProtectedClusterStatus.Workload> inheritance(String namespace, String set) {
        Optional<StatefulSetFacts> present = sets.get(namespace, set);
        if (present.filter(facts -> facts.says(true) || facts.says(false)).isPresent()) {
            return Optional.empty();
        }
        return record(namespace, set)
                .filter(earlier -> !present.map(StatefulSetFacts::uid).equals(Optional.of(earlier.annotatedUid())));
    }

    /**
     * Returns whether a StatefulSet of this name inherits the opt-in of a deleted StatefulSet. The inheriting
     * StatefulSet need not exist yet.
     */
    public boolean inherits(String namespace, String set) {
        return inheritance(namespace, set).isPresent();
    }

    /** Returns the names of the StatefulSets that have opted in, by namespace. */
    public Map<String, Set<String>> optedInStatefulSets() {
        Map<String, Set<String>> asking = new HashMap<>(sets.names(StatefulSetFacts::automatic));
        for (String namespace : reportedNamespaces()) {
            setsWithInheritedOptIn(namespace)
                    .forEach(set -> asking.computeIfAbsent(namespace, none -> new HashSet<>())
                            .add(set));
        }
        return asking;
    }

    private List<String> setsWithInheritedOptIn(String namespace) {
        return records(namespace)
                .map(ProtectedClusterStatus.Workload::name)
                .filter(set -> inherits(namespace, set) || finishesUpdate(namespace, set))
                .toList();
    }

    /**
     * Returns the names of the pods that have opted in by their own annotation, by their namespace, or as orphans of a
     * StatefulSet that had opted in. The result is grouped by namespace.
     */
    public Map<String, Set<String>> optedInPods() {
        Map<String, Set<String>> asking =
                new HashMap<>(pods.names(pod -> pod.reach().automatic()));
        pods.names(pod -> pod.reach().controller().isEmpty())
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
        Map<String, List<PodFacts>> byName = pods.in(namespace).stream()
                .filter(pod -> covers(namespace, pod))
                .sorted(Comparator.comparing(PodFacts::name))
                .collect(Collectors.groupingBy(OptedInWorkload::nameOf, TreeMap::new, Collectors.toList()));
        sets.in(namespace).entrySet().stream()
                .filter(set -> set.getValue().automatic())
                .forEach(set -> byName.putIfAbsent(set.getKey(), List.of()));
        setsWithInheritedOptIn(namespace).forEach(set -> byName.putIfAbsent(set, List.of()));
        return byName.entrySet().stream()
                .flatMap(workload -> workload(namespace, workload.getKey(), workload.getValue()).stream())
                .toList();
    }

    /**
     * Returns the workloads that a ProtectedCluster lists and that still run, but have lost their opt-in. A workload
     * that has opted out explicitly, with the value "false", is not returned.
     */
    public List<OptedInWorkload> formerWorkloads(String namespace) {
        if (!namespaces
                .get("", namespace)
                .flatMap(NamespaceAnnotations::automatic)
                .orElse(true)) {
            return List.of();
        }
        Map<String, List<PodFacts>> byName = pods.in(namespace).stream()
                .filter(pod -> !pod.terminating())
                .sorted(Comparator.comparing(PodFacts::name))
                .collect(Collectors.groupingBy(OptedInWorkload::nameOf));
        return reports(namespace).stream()
                .flatMap(report -> report.workloads().stream())
                .map(ProtectedClusterStatus.Workload::name)
                .filter(name -> byName.containsKey(name)
                        && byName.get(name).stream()
                                .noneMatch(pod -> covers(namespace, pod) || pods.hasOptedOut(namespace, pod)))
                .filter(name -> sets.get(namespace, name)
                        .filter(set -> set.says(false) || set.deleted())
                        .isEmpty())
                .map(name -> new OptedInWorkload(name, Optional.empty(), false, Optional.empty(), byName.get(name)))
                .toList();
    }

    /**
     * Returns a request for each cluster whose placement repair has steps to take, or stored progress to clear. Usually
     * there is no such cluster, and this method then reads no pods.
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
        Optional<ProtectedClusterStatus.Workload> earlier = inheritance(namespace, name);
        Optional<String> connection = set.flatMap(StatefulSetFacts::connection);
        if (earlier.isEmpty()) {
            Optional<String> uid = set.filter(facts -> facts.says(true) || finishesUpdate(namespace, name))
                    .map(StatefulSetFacts::uid);
            return Optional.of(new OptedInWorkload(name, uid, false, connection, own, placement(namespace, name, own)));
        }
        // The annotated StatefulSet of this name was deleted. Its opt-in lasts only while some of its pods still run,
        // or once the ProtectedCluster records that a recreated StatefulSet has inherited the opt-in.
        boolean adopted = set.isPresent() && Boolean.TRUE.equals(earlier.get().inherited());
        return Optional.of(new OptedInWorkload(
                        name,
                        Optional.of(earlier.get().annotatedUid()),
                        set.isPresent(),
                        connection,
                        own,
                        placement(namespace, name, own)))
                .filter(workload -> adopted || own.stream().anyMatch(pod -> !pod.terminating()));
    }
}
