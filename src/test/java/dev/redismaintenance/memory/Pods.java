package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.LeaveState;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The pods behind an {@link InMemoryCluster}: where they run, whether they are ready, and their marks. */
public final class Pods {
    private final Topology topology;
    private final InMemoryCluster cluster;
    private final Map<String, Integer> incarnations = new LinkedHashMap<>();
    private final Map<String, Mark> marks = new LinkedHashMap<>();
    private final Set<String> cordoned = new TreeSet<>();
    private final Set<String> unready = new TreeSet<>();
    private final Set<String> terminating = new TreeSet<>();
    private final Set<String> missing = new TreeSet<>();
    private final Map<String, InServiceGate> gates = new TreeMap<>();
    private final Set<String> gated = new TreeSet<>();
    private final Map<String, String> machines = new TreeMap<>();
    private final Set<String> unregistered = new TreeSet<>();
    private final Set<String> unowned = new TreeSet<>();
    private final Set<String> ignored = new TreeSet<>();
    private final Map<String, String> sets = new TreeMap<>();
    private final Set<String> astray = new TreeSet<>();
    private final Map<String, LeaveRequest> requests = new TreeMap<>();
    private final Set<String> labelled = new TreeSet<>();
    private final Map<String, String> revisions = new TreeMap<>();
    private Optional<UpdatePlan> update = Optional.empty();
    private final Scheduler scheduler = new Scheduler(this);

    public Pods(Topology topology, InMemoryCluster cluster) {
        this.topology = topology;
        this.cluster = cluster;
        topology.pods().forEach(pod -> incarnations.put(pod, 0));
        machines.putAll(topology.machines());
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

    public Optional<PodFacts> find(String pod) {
        if (scheduler.pending(pod)) {
            return Optional.of(new PodFacts(pod, uid(pod), Optional.empty(), Optional.empty(), Optional.empty(), false, false, false,
                    false, List.of("data-" + pod), Optional.ofNullable(marks.get(pod)), 0, Optional.empty(), InServiceGate.NOT_DECLARED,
                    reach(pod),
                    revision(pod)));
        }
        if (!incarnations.containsKey(pod) || missing.contains(pod)) {
            return Optional.empty();
        }
        boolean up = cluster.up(pod);
        String machine = machines.get(pod);
        PodFacts facts = new PodFacts(pod, uid(pod), Optional.of(cluster.ip(pod)),
                Optional.of(machine), topology.zone(pod), cordoned.contains(machine), up, up && !unready.contains(pod),
                terminating.contains(pod), List.of("data-" + pod), Optional.ofNullable(marks.get(pod)),
                cluster.containerLimit(pod), Optional.empty(),
                gated.contains(pod) ? gates.getOrDefault(pod, InServiceGate.NOT_SET) : InServiceGate.NOT_DECLARED,
                reach(pod), revision(pod), List.of(), new LeaveState(Optional.ofNullable(requests.get(pod)),
                        labelled.contains(pod) || Optional.ofNullable(marks.get(pod)).filter(Mark::drainable).isPresent()));
        return Optional.of(astray.contains(pod) ? facts.astray(pod + ".cache.example") : facts);
    }

    private Optional<Revision> revision(String pod) {
        return Optional.ofNullable(revisions.get(pod)).map(hash -> new Revision("StatefulSet cache", hash));
    }

    /** From now on the pods belong to a StatefulSet with this revision. The first call gives it to all pods, later ones to new pods. */
    public void template(String revision) {
        update = Optional.of(new UpdatePlan(revision, true, 0));
        known().forEach(pod -> revisions.putIfAbsent(pod, revision));
    }

    public Optional<UpdatePlan> update() {
        return update;
    }

    public void request(String pod, Optional<LeaveRequest> request) {
        requests.compute(pod, (name, before) -> request.orElse(null));
    }

    /** Sets the label drainable on a pod that has no mark. */
    public void label(String pod, boolean drainable) {
        if (drainable) {
            labelled.add(pod);
        } else {
            labelled.remove(pod);
        }
    }

    private Reach reach(String pod) {
        if (update.isPresent()) {
            return new Reach(List.of(), Optional.of(new Reach.Controller("StatefulSet", sets.getOrDefault(pod, "cache"), true)),
                    Listening.UNSAID, false,
                    Optional.of(Instant.EPOCH).filter(time -> cluster.up(pod)), Optional.empty(), Optional.empty(), Optional.empty(), false,
                    ignored.contains(pod));
        }
        return new Reach(List.of(), unowned.contains(pod) ? Optional.empty()
                : Optional.of(new Reach.Controller("CacheCluster", "cache", false)), Listening.UNSAID);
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
        sets.put(pod, "other");
    }

    /** No controller would recreate it. */
    public void disown(String pod) {
        unowned.add(pod);
    }

    private String uid(String pod) {
        return pod + "-uid-" + (incarnations.get(pod) + (scheduler.pending(pod) ? 1 : 0));
    }

    String placement() {
        return cluster.placement() + "\n" + machines + "\n" + marks;
    }

    /** Asked of the servers: it owns slots, or nobody else who is up has what it has. */
    boolean needed(String pod) {
        boolean lone = cluster.up(pod) && cluster.role(pod) == Role.REPLICA
                && cluster.primaryOf(pod).filter(p -> cluster.up(p) || cluster.slots(p).isEmpty()).isEmpty()
                && known().stream().noneMatch(other -> !other.equals(pod) && cluster.up(other) && cluster.role(other) == Role.REPLICA
                        && cluster.primaryOf(other).equals(cluster.primaryOf(pod)) && cluster.inSync(other));
        return !cluster.slots(pod).isEmpty() || lone;
    }

    /** What places evicted pods. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Those that there are, with the ones that were unregistered. */
    Set<String> machines() {
        Set<String> all = new TreeSet<>(topology.machines().values());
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
        topology.pods().forEach(this::declareGate);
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
    }

    public void unmark(String pod) {
        marks.remove(pod);
    }

    /** The pods that carry a closed mark. */
    public List<String> closed() {
        return marks.entrySet().stream().filter(e -> !e.getValue().open()).map(Map.Entry::getKey).toList();
    }

    public Map<String, Mark> marks() {
        return Map.copyOf(marks);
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
        return !unregistered.contains(name) && (topology.machines().containsValue(name) || machines.containsValue(name)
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
        cluster.containerLimit(pod, bytes);
    }

    public void notReady(String pod) {
        unready.add(pod);
    }

    public void terminating(String pod) {
        terminating.add(pod);
    }

    /** The pod is deleted: process, mark and address are gone, its volume stays. */
    public void delete(String pod) {
        cluster.kill(pod);
        missing.add(pod);
        marks.remove(pod);
        gates.remove(pod);
        requests.remove(pod);
        labelled.remove(pod);
        update.ifPresent(plan -> revisions.put(pod, plan.revision()));
        unready.remove(pod);
        terminating.remove(pod);
    }

    /** The pod is there again, on a new address, with its old volume. */
    public void recreate(String pod) {
        missing.remove(pod);
        incarnations.merge(pod, 1, Integer::sum);
        cluster.restartOnNewIp(pod);
    }

    /** The pod is there again, on another Kubernetes Node and so at a new address, with its old volume. */
    public void moveTo(String pod, String machine) {
        delete(pod);
        machines.put(pod, machine);
        recreate(pod);
    }

    void place(String pod, String machine) {
        machines.put(pod, machine);
        recreate(pod);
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
        cluster.loseDisk(pod);
    }

    /** The server runs on, at an address that is no pod's. */
    public void forget(String pod) {
        missing.add(pod);
    }

    public boolean exists(String pod) {
        return !missing.contains(pod);
    }
}
