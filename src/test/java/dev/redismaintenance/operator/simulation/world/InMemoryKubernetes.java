package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.ResourceQuotaLimit;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.operator.gitops.Kstatus;
import dev.redismaintenance.snapshot.SnapshotRequestListText;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The Kubernetes side in memory, over the pods of an in-memory cluster. Snapshots go through their real text. */
public final class InMemoryKubernetes implements Kubernetes {
    public static final String NAMESPACE = "cache";

    private final Set<String> deletedClaims = new HashSet<>();
    private final Pods pods;
    private final Map<String, NodeMaintenance> resources = new LinkedHashMap<>();
    /** What is handed out of them: a copy through its JSON, made again when it has changed. Readers change nothing in it. */
    private final Map<String, NodeMaintenance> copies = new HashMap<>();
    private final Map<String, ConfigMap> maps = new LinkedHashMap<>();
    private final Map<List<Object>, Snapshot> read = new HashMap<>();
    private final Map<String, Map<String, String>> secrets = new HashMap<>();
    private final Map<String, List<PasswordSource>> templatePasswords = new HashMap<>();
    private final Map<String, Set<String>> holders = new HashMap<>();
    private final Map<String, Set<String>> declined = new HashMap<>();
    private Set<String> unasked = Set.of();
    private final List<Event> events = new ArrayList<>();
    /** The UIDs of the pods with the label, by name: a recreated pod does not have it. */
    private final Map<String, String> atRisk = new TreeMap<>();
    private final Map<Event, String> controllerEvents = new LinkedHashMap<>();
    private Optional<Integer> configMapLimit = Optional.empty();
    private Optional<LeaseState> lease = Optional.empty();
    private Set<String> watchedSets = Set.of();
    private Optional<ManagingOperator> manager = Optional.empty();
    private boolean ending;
    private boolean namespaceReadsFail;
    private int writes;
    private int created;
    private Optional<ProtectionReports> reports = Optional.empty();

    public InMemoryKubernetes(Pods pods) {
        this.pods = pods;
    }

    public synchronized void apply(String name, String podName, Consumer<NodeMaintenanceSpec> more) {
        NodeMaintenance old = resources.get(name);
        NodeMaintenance m = new NodeMaintenance();
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setPodName(podName);
        more.accept(spec);
        m.setSpec(spec);
        boolean same = old != null && Serialization.asJson(old.getSpec()).equals(Serialization.asJson(spec));
        long generation = old == null ? 1 : old.getMetadata().getGeneration() + (same ? 0 : 1);
        m.setMetadata(new ObjectMetaBuilder().withNamespace(NAMESPACE).withName(name).withGeneration(generation)
                .withUid(old == null ? "%08d-0000".formatted(++created) : old.getMetadata().getUid())
                .withCreationTimestamp(old == null ? creationTime() : old.getMetadata().getCreationTimestamp()).build());
        m.setStatus(old == null ? defaultStatus() : old.getStatus());
        if (old != null) {
            m.getMetadata().setAnnotations(old.getMetadata().getAnnotations());
        }
        copies.remove(name);
        resources.put(name, m);
    }

    /** As {@code kubectl edit}, which also works on one that is being deleted. */
    public synchronized void change(String name, Consumer<NodeMaintenanceSpec> how) {
        NodeMaintenance m = resources.get(name);
        NodeMaintenanceSpec spec = Serialization.clone(m.getSpec());
        how.accept(spec);
        if (!Serialization.asJson(spec).equals(Serialization.asJson(m.getSpec()))) {
            copies.remove(name);
            m.setSpec(spec);
            m.getMetadata().setGeneration(m.getMetadata().getGeneration() + 1);
        }
    }

    private NodeMaintenance copy(NodeMaintenance m) {
        return copies.computeIfAbsent(m.getMetadata().getName(), name -> Serialization.clone(m));
    }

    /** As {@link SnapshotMap#read}, once a text. */
    private Snapshot read(ConfigMap map) {
        var metadata = map.getMetadata();
        List<Object> text = List.of(metadata.getName(), Optional.ofNullable(metadata.getLabels()).map(Map::copyOf).orElse(Map.of()),
                Optional.ofNullable(metadata.getAnnotations()).map(Map::copyOf).orElse(Map.of()), Optional.ofNullable(map.getData()).map(Map::copyOf).orElse(Map.of()));
        return read.computeIfAbsent(text, t -> SnapshotMap.read(map));
    }

    /** The namespace is deleted: what has no finalizer goes but the pods, and nothing can be created any more. */
    public synchronized void endNamespace() {
        ending = true;
        maps.clear();
        secrets.clear();
        lease = Optional.empty();
        resources.keySet().forEach(this::delete);
    }

    private void created() throws KubernetesException {
        if (ending) {
            throw KubernetesException.inEndingNamespace("the namespace is being deleted", new IllegalStateException());
        }
    }

    @Override
    public synchronized boolean ends(String namespace) throws KubernetesException {
        if (namespaceReadsFail) {
            throw new KubernetesException("the API server does not answer", false, new IllegalStateException());
        }
        return ending;
    }

    public synchronized void failNamespaceReads(boolean fail) {
        namespaceReadsFail = fail;
    }

    /** As with a finalizer: marked for deletion, gone when the operator releases it. */
    public synchronized void delete(String name) {
        copies.remove(name);
        var metadata = resources.get(name).getMetadata();
        metadata.setDeletionTimestamp("2026-01-01T01:00:00Z");
        metadata.setGeneration(metadata.getGeneration() + 1);
    }

    private String creationTime() {
        return Instant.parse("2026-01-01T00:00:00Z").plusSeconds(created).toString();
    }

    public synchronized void released(String name) {
        copies.remove(name);
        resources.remove(name);
    }

    public synchronized Optional<NodeMaintenance> get(String name) {
        return Optional.ofNullable(resources.get(name)).map(this::copy);
    }

    public synchronized List<String> names() {
        return List.copyOf(resources.keySet());
    }

    public synchronized List<String> snapshotNames() {
        return List.copyOf(maps.keySet());
    }

    public synchronized List<Event> events() {
        return List.copyOf(events);
    }

    /** How many writes there were, of whatever. */
    public synchronized int writes() {
        return writes;
    }

    public synchronized void put(ConfigMap map) {
        maps.put(map.getMetadata().getName(), map);
    }

    /** Stores the resource as it is, with its uid and status. */
    public synchronized void put(NodeMaintenance resource) {
        copies.remove(resource.getMetadata().getName());
        resources.put(resource.getMetadata().getName(), resource);
    }

    public synchronized ConfigMap map(String name) {
        return maps.get(name);
    }

    public synchronized void putSecret(String name, Map<String, String> values) {
        secrets.put(name, values);
    }

    /** What a snapshot says, as a person reads it. */
    public synchronized String text(String map) {
        return maps.get(map).getData().get("snapshot.yaml");
    }

    public synchronized void remove(String map) {
        maps.remove(map);
    }

    @Override
    public synchronized List<PodFacts> pods(String namespace) {
        return pods.all();
    }

    @Override
    public List<PodFacts> pods(String namespace, PodQuery query) {
        return pods(namespace);
    }

    @Override
    public synchronized Optional<PodFacts> pod(String namespace, String name) {
        return pods.find(name);
    }

    @Override
    public synchronized void sayInService(String namespace, PodFacts pod, boolean inService) {
        if (pods.find(pod.name()).filter(p -> p.uid().equals(pod.uid())).isPresent()) {
            writes++;
            pods.sayInService(pod.name(), inService);
        }
    }

    @Override
    public synchronized List<NodeMaintenance> maintenances(String namespace) {
        return resources.values().stream().map(this::copy).toList();
    }

    @Override
    public synchronized void mark(String namespace, String podName, Mark mark) {
        writes++;
        pods.mark(podName, mark.drainable(false));
    }

    @Override
    public synchronized void unmark(String namespace, String podName) {
        writes++;
        pods.unmark(podName);
    }

    @Override
    public synchronized void sayDrainable(String namespace, PodFacts pod, boolean drainable) {
        writes++;
        if (pods.find(pod.name()).filter(now -> now.uid().equals(pod.uid())).isEmpty()) {
            return;
        }
        if (drainable) {
            pods.release(pod.name());
        } else {
            pods.label(pod.name(), false);
        }
    }

    @Override
    public synchronized void recordAdmission(String namespace, PodFacts pod, Optional<Instant> at) {
        writes++;
        pods.find(pod.name()).filter(now -> now.uid().equals(pod.uid())).ifPresent(now -> pods.admitted(pod.name(), at));
    }

    @Override
    public synchronized List<PasswordSource> passwordsOf(String namespace, String statefulSet) {
        return templatePasswords.getOrDefault(statefulSet, List.of());
    }

    public synchronized void putTemplatePasswords(String statefulSet, List<PasswordSource> sources) {
        templatePasswords.put(statefulSet, sources);
    }

    public synchronized void removeSecret(String name) {
        secrets.remove(name);
    }

    @Override
    public synchronized void recordStopRequest(String namespace, PodFacts pod, Optional<StopRequest> request) {
        writes++;
        pods.find(pod.name()).filter(now -> now.uid().equals(pod.uid())).ifPresent(now -> pods.request(pod.name(), request));
    }

    @Override
    public synchronized void noteDeclined(String machine, String namespace, boolean isSo) {
        writes++;
        declined.put(machine, isSo ? Set.of(namespace) : Set.of());
    }

    @Override
    public synchronized List<PodFacts> asking(String namespace, List<PodFacts> all) {
        return all.stream().filter(pod -> !unasked.contains(pod.name())).toList();
    }

    @Override
    public boolean hasOptedIn(String namespace, PodFacts pod) {
        return pod.reach().statefulSet().filter(pods::isCluster).isPresent();
    }

    /** These pods do not ask for automatic maintenance. */
    public synchronized void unasked(Set<String> names) {
        unasked = Set.copyOf(names);
    }

    /** Namespaces in which a person does not want the automatic maintenance of this Kubernetes Node. */
    public synchronized Set<String> declined(String machine) {
        return declined.getOrDefault(machine, Set.of());
    }

    @Override
    public synchronized List<Snapshot> snapshots(String namespace) {
        return labelled().filter(s -> !s.requested()).toList();
    }

    @Override
    public synchronized List<Snapshot> requestedSnapshots(String namespace) {
        return labelled().filter(Snapshot::requested).toList();
    }

    private Stream<Snapshot> labelled() {
        return maps.values().stream().map(this::read).filter(s -> s.kind().isPresent());
    }

    @Override
    public synchronized Optional<Snapshot> snapshot(String namespace, String name) {
        return Optional.ofNullable(maps.get(name)).map(this::read);
    }

    @Override
    public synchronized void createSnapshot(String namespace, String name, String kind, Placement placement) throws KubernetesException {
        admitConfigMap();
        writes++;
        maps.putIfAbsent(name, SnapshotMap.of(namespace, name, kind, placement));
    }

    @Override
    public synchronized void createSnapshot(String namespace, Snapshot snapshot) throws KubernetesException {
        admitConfigMap();
        writes++;
        maps.putIfAbsent(snapshot.name(), SnapshotMap.of(namespace, snapshot));
    }

    @Override
    public synchronized void recordRequests(String namespace, String snapshotName, SnapshotRequestList record) {
        writes++;
        annotate(snapshotName, SnapshotMap.REQUESTS, SnapshotRequestListText.write(record));
    }

    @Override
    public synchronized void recordLoans(String namespace, String snapshotName, List<Loan> loans) {
        writes++;
        annotate(snapshotName, SnapshotMap.LOANS, dev.redismaintenance.snapshot.LoansText.write(loans));
    }

    @Override
    public synchronized void recordTransfers(String namespace, String snapshotName, List<Transfer> transfers) {
        writes++;
        annotate(snapshotName, SnapshotMap.TRANSFERS, dev.redismaintenance.snapshot.TransfersText.write(transfers));
    }

    @Override
    public synchronized void recordSuccessors(String namespace, String snapshotName, List<NodeId> ids) {
        writes++;
        annotate(snapshotName, SnapshotMap.SUCCESSORS, SnapshotMap.successors(ids));
    }

    private void annotate(String snapshotName, String name, String text) {
        Map<String, String> annotations = new TreeMap<>(Optional.ofNullable(maps.get(snapshotName).getMetadata().getAnnotations()).orElse(Map.of()));
        annotations.put(name, text);
        maps.get(snapshotName).getMetadata().setAnnotations(annotations);
    }

    @Override
    public synchronized void deleteSnapshot(String namespace, String name) {
        writes++;
        maps.remove(name);
    }

    @Override
    public synchronized Optional<Map<String, String>> secret(String namespace, String name) {
        return Optional.ofNullable(secrets.get(name));
    }

    /** Its pods have no owner. */
    @Override
    public boolean isConnectionSecret(String namespace, String name) {
        return false;
    }

    @Override
    public synchronized Optional<String> connectionOf(String namespace, String statefulSet) {
        return Optional.empty();
    }

    @Override
    public synchronized Optional<dev.redismaintenance.cluster.pod.UpdatePlan> updateOf(String namespace, String statefulSet) {
        return pods.update(statefulSet);
    }

    @Override
    public synchronized Optional<Cordon> cordon(String machine) {
        if (!pods.machine(machine)) {
            holders.remove(machine);
        }
        return pods.machine(machine) ? Optional.of(new Cordon(pods.cordoned(machine), holders.getOrDefault(machine, Set.of()))) : Optional.empty();
    }

    @Override
    public synchronized void changeCordon(String machine, Cordon seen, Cordon wanted) {
        writes++;
        if (wanted.unschedulable()) {
            pods.cordon(machine);
        } else {
            pods.uncordon(machine);
        }
        holders.put(machine, wanted.holders());
    }

    @Override
    public synchronized void createMaintenance(NodeMaintenance maintenance) {
        writes++;
        NodeMaintenance m = Serialization.clone(maintenance);
        if (!resources.containsKey(m.getMetadata().getName())) {
            m.getMetadata().setGeneration(1L);
            m.getMetadata().setUid("%08d-0000".formatted(++created));
            m.getMetadata().setCreationTimestamp(creationTime());
            m.setStatus(defaultStatus());
            resources.put(m.getMetadata().getName(), m);
        }
    }

    /** The API server drops the status of a new resource, and applies the default of the CRD. */
    private static NodeMaintenanceStatus defaultStatus() {
        NodeMaintenanceStatus status = new NodeMaintenanceStatus();
        status.setObservedGeneration(-1L);
        return status;
    }

    @Override
    public synchronized void changeMaintenance(NodeMaintenance maintenance) {
        writes++;
        copies.remove(maintenance.getMetadata().getName());
        NodeMaintenance m = resources.get(maintenance.getMetadata().getName());
        if (!Serialization.asJson(m.getSpec()).equals(Serialization.asJson(maintenance.getSpec()))) {
            m.getMetadata().setGeneration(m.getMetadata().getGeneration() + 1);
        }
        m.setSpec(Serialization.clone(maintenance.getSpec()));
        Map<String, String> annotations = new TreeMap<>(maintenance.getMetadata().getAnnotations());
        annotations.compute(NodeMaintenance.PROGRESS, (name, read) -> m.getMetadata().getAnnotations().get(name));
        m.getMetadata().setAnnotations(annotations);
    }

    @Override
    public synchronized void deleteMaintenance(NodeMaintenance maintenance) {
        writes++;
        if (resources.containsKey(maintenance.getMetadata().getName())) {
            delete(maintenance.getMetadata().getName());
        }
    }

    @Override
    public synchronized void removeAnnotation(NodeMaintenance maintenance, String name) {
        annotateMaintenance(maintenance, name, "");
        resources.get(maintenance.getMetadata().getName()).getMetadata().getAnnotations().remove(name);
    }

    @Override
    public synchronized void annotateMaintenance(NodeMaintenance maintenance, String name, String value) {
        writes++;
        copies.remove(maintenance.getMetadata().getName());
        var metadata = resources.get(maintenance.getMetadata().getName()).getMetadata();
        Map<String, String> annotations = new TreeMap<>(Optional.ofNullable(metadata.getAnnotations()).orElse(Map.of()));
        annotations.put(name, value); metadata.setAnnotations(annotations);
    }

    @Override
    public synchronized Optional<String> whyClaimLosesFiles(String namespace, String claim) {
        if (deletedClaims.contains(claim)) {
            return Optional.of("its volume claim is being deleted");
        }
        return Optional.of("its hostPath volume does not follow it to another worker").filter(why -> pods.isOnHostPath(claim));
    }

    /** Requests the deletion of a PersistentVolumeClaim, which stays for as long as its pod does. */
    public synchronized void deleteClaim(String claim) {
        deletedClaims.add(claim);
    }

    @Override
    public synchronized boolean hasVolumeOn(String namespace, PodFacts pod, String machine) {
        return pods.scheduler().isBound(pod.name()) && pods.machineOf(pod.name()).equals(machine);
    }

    @Override
    public synchronized ReschedulingVerdict elsewhere(String namespace, String pod) {
        return pods.scheduler().elsewhere(pod).map(machine -> new ReschedulingVerdict(ReschedulingVerdict.Kind.POSSIBLE, machine + " could take it"))
                .orElseGet(() -> pods.scheduler().isBound(pod)
                ? new ReschedulingVerdict(ReschedulingVerdict.Kind.VOLUME_BOUND, "its volume is on " + pods.machineOf(pod)
                                + " only. Add a replica or an empty node on another worker")
                        : new ReschedulingVerdict(ReschedulingVerdict.Kind.NO_MACHINE, "no other worker takes it"));
    }

    @Override
    public synchronized List<String> awaitedWorkers(String namespace, String pod) {
        return pods.scheduler().awaitedWorkers(pod);
    }

    @Override
    public synchronized List<DisruptionBudget> budgets(String namespace) {
        return pods.scheduler().budgets(namespace);
    }

    @Override
    public synchronized EvictionResult evict(String namespace, String pod, String uid) {
        if (pods.find(pod).filter(p -> p.uid().equals(uid)).isEmpty()) {
            return new EvictionResult(EvictionResult.Answer.ANOTHER_POD, "");
        }
        if (!pods.scheduler().allows() || !pods.scheduler().budgetsAllow(pod)) {
            return new EvictionResult(EvictionResult.Answer.REFUSED_BY_BUDGET, "PodDisruptionBudget cache refuses");
        }
        writes++;
        pods.scheduler().evictUnneeded(pod);
        return new EvictionResult(EvictionResult.Answer.EVICTED, "");
    }

    @Override
    public synchronized void deletePod(String namespace, String pod, String uid) {
        if (pods.find(pod).filter(p -> p.uid().equals(uid)).isPresent()) {
            writes++;
            pods.scheduler().evictUnneeded(pod);
        }
    }

    @Override
    public synchronized Optional<String> standstill(String namespace, String pod) {
        return Optional.of("no worker takes it, or it does not start").filter(why -> pods.scheduler().stuck(pod));
    }

    @Override
    public synchronized Optional<LeaseState> lease(String namespace, String name) {
        return lease;
    }

    @Override
    public synchronized boolean writeLease(String namespace, String name, LeaseState state) throws KubernetesException {
        if (state.version().isEmpty()) {
            created();
        }
        if (!lease.map(LeaseState::version).orElse("").equals(state.version())) {
            return false;
        }
        writes++;
        lease = Optional.of(new LeaseState(state.holder(), state.duration(), state.since().isEmpty() ? "now" : state.since(), "" + writes));
        return true;
    }

    @Override
    public synchronized boolean hasLaterGeneration(NodeMaintenance resource) {
        return get(resource.getMetadata().getName()).map(NodeMaintenance::getMetadata)
                .filter(now -> now.getUid().equals(resource.getMetadata().getUid()))
                .filter(now -> now.getGeneration() > resource.getMetadata().getGeneration()).isPresent();
    }

    @Override
    public synchronized void recordProgress(NodeMaintenance resource, String text) {
        if (resources.containsKey(resource.getMetadata().getName())) {
            annotateMaintenance(resource, NodeMaintenance.PROGRESS, text);
        }
    }

    @Override
    public synchronized void writeStatus(NodeMaintenance resource, NodeMaintenanceStatus status) {
        Kstatus.check(status);
        writes++;
        copies.remove(resource.getMetadata().getName());
        Optional.ofNullable(resources.get(resource.getMetadata().getName())).ifPresent(m -> m.setStatus(Serialization.clone(status)));
    }

    @Override
    public synchronized void controllerEvent(String namespace, String pod, Event event) {
        writes++;
        controllerEvents.putIfAbsent(event, pod);
    }

    /** Returns the events on controllers, each with the pod whose controller has it. */
    public synchronized Map<Event, String> controllerEvents() {
        return Map.copyOf(controllerEvents);
    }

    @Override
    public synchronized void sayAtRisk(String namespace, String pod, boolean isSo) {
        writes++;
        atRisk.compute(pod, (name, uid) -> pods.find(name).filter(p -> isSo).map(PodFacts::uid).orElse(null));
    }

    @Override
    public synchronized Map<String, Set<String>> podsAtRisk() {
        List<String> names = pods.all().stream().filter(p -> p.uid().equals(atRisk.get(p.name()))).map(PodFacts::name).toList();
        return names.isEmpty() ? Map.of() : Map.of(NAMESPACE, Set.copyOf(names));
    }

    /** As the garbage collector does for a deletion with the policy Orphan. */
    public synchronized void orphan(String name) {
        copies.remove(name);
        resources.get(name).getMetadata().setOwnerReferences(List.of());
    }

    public synchronized void addFinalizer(String name, String finalizer) {
        copies.remove(name);
        resources.get(name).addFinalizer(finalizer);
    }

    /** A ResourceQuota allows so many ConfigMaps from now on. */
    public synchronized void limitConfigMaps(int limit) {
        configMapLimit = Optional.of(limit);
    }

    private void admitConfigMap() throws KubernetesException {
        created();
        if (configMapLimit.filter(limit -> maps.size() >= limit).isPresent()) {
            throw KubernetesException.ofRefusal("exceeded quota: objects", new IllegalStateException());
        }
    }

    @Override
    public synchronized List<ResourceQuotaLimit> quotas(String namespace) {
        return configMapLimit.map(limit -> new ResourceQuotaLimit("objects", "configmaps", maps.size(), limit)).stream().toList();
    }

    @Override
    public synchronized void tryWrite(String namespace, PlannedWrite write) throws KubernetesException {
        if (write instanceof PlannedWrite.CreateSnapshot) {
            admitConfigMap();
        }
    }

    @Override
    public synchronized void event(NodeMaintenance about, Event event) {
        writes++;
        if (!ending && !events.contains(event)) {
            events.add(event);
        }
    }

    /** Sets the StatefulSets that the informers know. */
    public synchronized void watchStatefulSets(Set<String> names) {
        watchedSets = Set.copyOf(names);
    }

    @Override
    public synchronized Set<String> statefulSets(String namespace) {
        return watchedSets;
    }

    public synchronized void managedBy(ManagingOperator operator) {
        manager = Optional.of(operator);
    }

    @Override
    public synchronized Optional<ManagingOperator> keeper(String namespace, String pod) {
        return manager;
    }

    void reportsIn(ProtectionReports all) {
        reports = Optional.of(all);
    }

    @Override
    public List<PlacementRepairRequest> repairRequests(String namespace) {
        return reports.map(ProtectionReports::repairRequests).orElse(List.of());
    }

    @Override
    public void recordRepair(String namespace, StoredProtectedCluster report, PlacementRepairProgress record) throws KubernetesException {
        reports.orElseThrow().recordRepair(report, record);
    }
}
