package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.ImmutablePodSpec;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.ServerContainer;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The pods behind one or more {@link InMemoryCluster}s: where they run, whether they are ready, and their marks. */
public final class Pods {
    private final Set<String> emptyDirs = new HashSet<>();
    private final Set<String> hostPaths = new HashSet<>();
    private static final String FIRST = "cache";

    /** The clusters by the name of their StatefulSet. */
    private final Map<String, InMemoryCluster> clusters = new LinkedHashMap<>();
    private final Map<String, String> clusterNames = new LinkedHashMap<>();
    private final Set<String> firstMachines = new TreeSet<>();
    private final Map<String, Integer> incarnations = new LinkedHashMap<>();
    private final Map<String, Mark> marks = new LinkedHashMap<>();
    private final Set<String> cordoned = new TreeSet<>();
    private final Set<String> unready = new TreeSet<>();
    private Predicate<String> probe = pod -> true;
    private final Set<String> terminating = new TreeSet<>();
    private final Set<String> missing = new TreeSet<>();
    private final Map<String, InServiceGate> gates = new TreeMap<>();
    private final Set<String> gated = new TreeSet<>();
    private final Map<String, String> machines = new TreeMap<>();
    private final Map<String, String> zones = new TreeMap<>();
    private final Map<String, String> workerZones = new TreeMap<>();
    private final Set<String> unregistered = new TreeSet<>();
    private final Set<String> unowned = new TreeSet<>();
    private final Set<String> ignored = new TreeSet<>();
    private final Map<String, String> sets = new TreeMap<>();
    private final Set<String> astray = new TreeSet<>();
    private final Map<String, StopRequest> requests = new TreeMap<>();
    private final Map<String, DisruptionApproval.Label> labels = new TreeMap<>();
    private final Map<String, Instant> admissions = new TreeMap<>();
    private final Map<String, String> revisions = new TreeMap<>();
    private final Map<String, UpdatePlan> updates = new TreeMap<>();
    private UnaryOperator<PodFacts> description = pod -> pod;
    private Function<String, Optional<UpdatePlan>> plans = set -> Optional.ofNullable(updates.get(isCluster(set) ? set : FIRST));
    private Listening listening = Listening.UNSAID;
    private final Scheduler scheduler = new Scheduler(this);

    public Pods(Topology topology, InMemoryCluster cluster) {
        add(FIRST, topology, cluster);
    }

    /** Adds the pods of a cluster, which share the workers with the others. */
    public void add(String statefulSet, Topology topology, InMemoryCluster cluster) {
        clusters.put(statefulSet, cluster);
        topology.pods().forEach(pod -> clusterNames.put(pod, statefulSet));
        topology.pods().forEach(pod -> incarnations.put(pod, 0));
        machines.putAll(topology.machines());
        firstMachines.addAll(topology.machines().values());
        zones.putAll(topology.zones());
    }

    /** Adds a pod to a cluster's StatefulSet. Its server is empty and alone. */
    public void create(String statefulSet, String pod, String machine) {
        clusters.get(statefulSet).addServer(pod);
        clusterNames.put(pod, statefulSet);
        incarnations.put(pod, 0);
        machines.put(pod, machine);
        Optional.ofNullable(updates.get(statefulSet)).ifPresent(plan -> revisions.put(pod, plan.revision()));
    }

    /** Returns whether a cluster has a StatefulSet of this name. */
    public boolean isCluster(String statefulSet) {
        return clusters.containsKey(statefulSet);
    }

    private String clusterName(String pod) {
        return clusterNames.getOrDefault(pod, FIRST);
    }

    private InMemoryCluster cluster(String pod) {
        return clusters.get(clusterName(pod));
    }

    /** Every pod that there ever was. */
    public List<String> known() {
        return List.copyOf(incarnations.keySet());
    }

    /** The Kubernetes Node on which it runs, or ran last. */
    public String machineOf(String pod) {
        return machines.get(pod);
    }

    /** Every pod that exists. */
    public List<PodFacts> all() {
        return incarnations.keySet().stream().flatMap(pod -> find(pod).stream()).toList();
    }

    /** From now on others say what the StatefulSets and the containers of the pods are like. */
    public void describeBy(UnaryOperator<PodFacts> pods, Function<String, Optional<UpdatePlan>> statefulSets) {
        description = pods;
        plans = statefulSets;
    }

    public Optional<PodFacts> find(String pod) {
        return plain(pod).map(description);
    }

    private Optional<PodFacts> plain(String pod) {
        if (scheduler.pending(pod)) {
            return Optional.of(new PodFacts(pod, uid(pod), Optional.empty(), Optional.empty(), Optional.empty(), false, false, false,
                    false, volumes(pod), markOf(pod), 0, Optional.empty(), InServiceGate.NOT_DECLARED,
                    reach(pod), revision(pod), List.of(), approval(pod)));
        }
        if (!incarnations.containsKey(pod) || missing.contains(pod)) {
            return Optional.empty();
        }
        boolean up = cluster(pod).up(pod);
        String machine = machines.get(pod);
        PodFacts facts = new PodFacts(pod, uid(pod), Optional.of(cluster(pod).ip(pod)),
                Optional.of(machine), Optional.ofNullable(workerZones.getOrDefault(machine, zones.get(pod))),
                cordoned.contains(machine), up, up && !unready.contains(pod) && probe.test(pod),
                terminating.contains(pod), volumes(pod), markOf(pod),
                cluster(pod).containerLimit(pod), Optional.empty(),
                gated.contains(pod) ? gates.getOrDefault(pod, InServiceGate.NOT_SET) : InServiceGate.NOT_DECLARED,
                reach(pod), revision(pod), List.of(), approval(pod));
        return Optional.of(astray.contains(pod) ? facts.astray(pod + ".cache.example") : facts);
    }

    private Optional<Mark> markOf(String pod) {
        return Optional.ofNullable(marks.get(pod)).map(mark -> mark.drainable(labels.containsKey(pod)));
    }

    /** From now on the pod has an emptyDir, so each successor is a new node. */
    public void withoutVolume(String pod) {
        emptyDirs.add(pod);
    }

    /** From now on the pod's claim is bound to a hostPath without node affinity, so it has other files on each worker. */
    public void onHostPath(String pod) {
        hostPaths.add(pod);
    }

    public boolean isOnHostPath(String claim) {
        return hostPaths.stream().anyMatch(pod -> volumes(pod).contains(claim));
    }

    private List<String> volumes(String pod) {
        return emptyDirs.contains(pod) ? List.of() : List.of("data-" + pod);
    }

    private DisruptionApproval approval(String pod) {
        DisruptionApproval.Label label = labels.getOrDefault(pod, DisruptionApproval.Label.NONE);
        boolean lostMark = label == DisruptionApproval.Label.MAINTENANCE && !marks.containsKey(pod);
        return new DisruptionApproval(Optional.ofNullable(requests.get(pod)), lostMark ? DisruptionApproval.Label.UNNEEDED : label,
                Optional.ofNullable(admissions.get(pod)));
    }

    private Optional<Revision> revision(String pod) {
        return Optional.ofNullable(revisions.get(pod)).map(hash -> new Revision("StatefulSet " + clusterName(pod), hash));
    }

    /** From now on the pods belong to a StatefulSet with this revision. The first call gives it to all pods, later ones to new pods. */
    public void template(String revision) {
        template(FIRST, revision);
    }

    public void template(String statefulSet, String revision) {
        updates.put(statefulSet, new UpdatePlan(revision, true, 0));
        known().stream().filter(pod -> clusterName(pod).equals(statefulSet)).forEach(pod -> revisions.putIfAbsent(pod, revision));
    }

    public Optional<UpdatePlan> update() {
        return update(FIRST);
    }

    /** A StatefulSet that is no cluster of its own has the plan of the first cluster. */
    public Optional<UpdatePlan> update(String statefulSet) {
        return plans.apply(statefulSet);
    }

    public void request(String pod, Optional<StopRequest> request) {
        requests.compute(pod, (name, before) -> request.orElse(null));
    }

    /** Sets the label drainable as a person does, or removes it. */
    public void label(String pod, boolean drainable) {
        labels.compute(pod, (name, before) -> drainable ? DisruptionApproval.Label.OVERRIDE : null);
    }

    /** Returns the pods with that label. */
    public Set<String> labelled() {
        return new TreeSet<>(labels.keySet());
    }

    /** Sets that label as the operator does. */
    public void release(String pod) {
        labels.put(pod, marks.containsKey(pod) ? DisruptionApproval.Label.MAINTENANCE : DisruptionApproval.Label.UNNEEDED);
    }

    public void admitted(String pod, Optional<Instant> at) {
        admissions.compute(pod, (name, before) -> at.orElse(null));
    }

    private Reach reach(String pod) {
        if (update(clusterName(pod)).isPresent()) {
            return new Reach(List.of(), Optional.of(new Reach.Controller("StatefulSet", sets.getOrDefault(pod, clusterName(pod)), true)),
                    listening, false,
                    Optional.of(Instant.EPOCH).filter(time -> cluster(pod).up(pod)), Optional.empty(), Optional.empty(),
                    Optional.empty(), false, ignored.contains(pod));
        }
        return new Reach(List.of(), unowned.contains(pod) ? Optional.empty()
                : Optional.of(new Reach.Controller("CacheCluster", clusterName(pod), false)), Listening.UNSAID, false, Optional.empty(),
                Optional.empty(), Optional.empty(), Optional.empty(), false, false, List.of(), false, ServerContainer.UNKNOWN,
                Optional.empty(), new ImmutablePodSpec(Set.of(), true));
    }

    /** From now on the spec of each StatefulSet's pod shows that it runs a server, and at which port. */
    public void lookLikeServers() {
        listening = new Listening(Optional.of(MemoryNode.PORT), false, "the command of the pod says so", true);
    }

    /** Gives a pod of the StatefulSet the annotation that says that it is no cluster node. */
    public void ignore(String pod) {
        ignored.add(pod);
    }

    /** Removes that annotation from all pods. */
    public void stopIgnoring() {
        ignored.clear();
    }

    /** Makes the pod the only one of the StatefulSet {@code other}. */
    public void ownStatefulSet(String pod) {
        inStatefulSet(pod, "other");
    }

    public void inStatefulSet(String pod, String statefulSet) {
        sets.put(pod, statefulSet);
    }

    /** No controller would recreate it. */
    public void disown(String pod) {
        unowned.add(pod);
    }

    private String uid(String pod) {
        return pod + "-uid-" + (incarnations.get(pod) + (scheduler.pending(pod) ? 1 : 0));
    }

    String placement() {
        return clusters.values().stream().map(InMemoryCluster::placement).collect(Collectors.joining()) + "\n" + machines + "\n" + marks;
    }

    /** Asked of the servers: it owns slots, or nobody else who is up has what it has. */
    public boolean needed(String pod) {
        InMemoryCluster cluster = cluster(pod);
        boolean lone = cluster.up(pod) && cluster.role(pod) == Role.REPLICA
                && cluster.primaryOf(pod).filter(p -> cluster.up(p) || cluster.slots(p).isEmpty()).isEmpty()
                && known().stream().filter(other -> clusterName(other).equals(clusterName(pod)))
                .noneMatch(other -> !other.equals(pod) && cluster.up(other) && cluster.role(other) == Role.REPLICA
                        && cluster.primaryOf(other).equals(cluster.primaryOf(pod)) && cluster.inSync(other));
        return !cluster.slots(pod).isEmpty() || lone;
    }

    /** What places evicted pods. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Those that there are, with the ones that were unregistered. */
    Set<String> machines() {
        Set<String> all = new TreeSet<>(firstMachines);
        all.addAll(machines.values());
        return all;
    }

    /** Whether the name that its server announces leads to it. */
    public void name(String pod, boolean leadsToIt) {
        if (leadsToIt) {
            astray.remove(pod);
        } else {
            astray.add(pod);
        }
    }

    /** From now on this pod declares the readiness gate; nobody has said anything yet. */
    public void declareGate(String pod) {
        gated.add(pod);
    }

    public void declareGates() {
        known().forEach(this::declareGate);
    }

    public void sayInService(String pod, boolean inService) {
        gates.put(pod, inService ? InServiceGate.IN_SERVICE : InServiceGate.OUT_OF_SERVICE);
    }

    /** What the gates say, by pod. */
    public Map<String, InServiceGate> gates() {
        return Map.copyOf(gates);
    }

    public void mark(String pod, Mark mark) {
        marks.put(pod, mark);
        if (mark.drainable()) {
            release(pod);
        }
    }

    public void unmark(String pod) {
        marks.remove(pod);
    }

    /** The pods that carry a closed mark. */
    public List<String> closed() {
        return marks.entrySet().stream().filter(e -> !e.getValue().open()).map(Map.Entry::getKey).toList();
    }

    public Map<String, Mark> marks() {
        return marks.keySet().stream().collect(Collectors.toUnmodifiableMap(pod -> pod, pod -> markOf(pod).orElseThrow()));
    }

    public void cordon(String machine) {
        cordoned.add(machine);
    }

    public void uncordon(String machine) {
        cordoned.remove(machine);
    }

    public boolean cordoned(String machine) {
        return cordoned.contains(machine);
    }

    public boolean machine(String name) {
        return !unregistered.contains(name) && (firstMachines.contains(name) || machines.containsValue(name)
                || scheduler.added(name));
    }

    /** Its object is deleted, as when the machine is to be replaced; with it go the cordon and whatever was noted on it. */
    public void unregister(String machine) {
        unregistered.add(machine);
        cordoned.remove(machine);
    }

    public void registerAnew(String machine) {
        unregistered.remove(machine);
    }

    public void memoryLimit(String pod, long bytes) {
        cluster(pod).containerLimit(pod, bytes);
    }

    public void probedBy(Predicate<String> readiness) {
        probe = readiness;
    }

    public void notReady(String pod) {
        unready.add(pod);
    }

    public void terminating(String pod) {
        terminating.add(pod);
    }

    /** The pod is deleted: process, mark and address are gone, its volume stays. */
    public void delete(String pod) {
        if (scheduler.pending(pod)) {
            incarnations.merge(pod, 1, Integer::sum);
        }
        cluster(pod).kill(pod);
        missing.add(pod);
        marks.remove(pod);
        gates.remove(pod);
        requests.remove(pod);
        admissions.remove(pod);
        label(pod, false);
        update(clusterName(pod)).ifPresent(plan -> revisions.put(pod, plan.revision()));
        unready.remove(pod);
        terminating.remove(pod);
    }

    /** The pod is there again, on a new address, with its old volume. */
    public void recreate(String pod) {
        missing.remove(pod);
        incarnations.merge(pod, 1, Integer::sum);
        cluster(pod).restartOnNewIp(pod);
    }

    /** The pod is there again, on another Kubernetes Node and so at a new address, with its old volume. */
    public void moveTo(String pod, String machine) {
        delete(pod);
        machines.put(pod, machine);
        recreate(pod);
    }

    void becomeReady(String pod) {
        unready.remove(pod);
    }

    void place(String pod, String machine) {
        String before = machines.put(pod, machine);
        if (emptyDirs.contains(pod)) {
            recreateEmpty(pod);
        } else if (hostPaths.contains(pod) && !machine.equals(before)) {
            missing.remove(pod);
            incarnations.merge(pod, 1, Integer::sum);
            cluster(pod).switchDisk(pod, before, machine);
        } else {
            recreate(pod);
        }
    }

    /** The power is cut: all pods are gone at once, and all come back at new addresses. */
    public void cutPower() {
        incarnations.keySet().forEach(this::delete);
        incarnations.keySet().forEach(this::recreate);
    }

    /** The pod is there again, on a new address, and its volume is empty. */
    public void recreateEmpty(String pod) {
        missing.remove(pod);
        incarnations.merge(pod, 1, Integer::sum);
        cluster(pod).loseDisk(pod);
    }

    /** The server runs on, at an address that is no pod's. */
    public void forget(String pod) {
        missing.add(pod);
    }

    public boolean isTerminating(String pod) {
        return terminating.contains(pod);
    }

    public boolean exists(String pod) {
        return !missing.contains(pod);
    }

    /** Gives a worker a zone, which its pods have wherever they come from. */
    public void zone(String worker, String zone) {
        workerZones.put(worker, zone);
    }
}
