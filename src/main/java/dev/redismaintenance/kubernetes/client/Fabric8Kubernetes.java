package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.SnapshotRequestList;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.ApiWrites;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.PagedList;
import dev.redismaintenance.kubernetes.PlannedWrite;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.ResourceQuotaLimit;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.node.NodeReader;
import dev.redismaintenance.kubernetes.node.SharedNodes;
import dev.redismaintenance.kubernetes.pod.AtRiskLabel;
import dev.redismaintenance.kubernetes.pod.PodEventTarget;
import dev.redismaintenance.kubernetes.pod.StopRequestAnnotation;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.kubernetes.pod.PodFailureHintsReader;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.pod.StatefulSetFacts;
import dev.redismaintenance.kubernetes.watch.ApiRequest;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.kubernetes.watch.WorkerZoneReader;
import dev.redismaintenance.kubernetes.watch.PodQueryRunner;
import dev.redismaintenance.kubernetes.watch.ApiReadCache;
import dev.redismaintenance.snapshot.LoansText;
import dev.redismaintenance.snapshot.SnapshotRequestListText;
import dev.redismaintenance.snapshot.RepairRecordText;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import dev.redismaintenance.snapshot.TransfersText;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link Kubernetes} with the fabric8 client. */
public final class Fabric8Kubernetes extends Fabric8Machines implements Kubernetes {
    /** The name under which the API server knows our fields. */
    public static final String FIELD_MANAGER = ApiCalls.FIELD_MANAGER;

    /** Of a Lease that does not say how long it is held. */
    private static final int LEASE_SECONDS = 15;

    private final SharedNodes sharedNodes;
    private final ApiReadCache reads;
    private final ExpiringValues<List<String>, Optional<String>> connections =
            new ExpiringValues<>(Duration.ofSeconds(10), System::nanoTime);
    private final PodQueryRunner podSource;
    private final SnapshotParseCache parsed = new SnapshotParseCache();

    /** Everything is read anew each time, with all pods of the namespace. */
    public Fabric8Kubernetes(KubernetesClient client) {
        this(client, ExtraMetadata.NONE);
    }

    /** @param extra is put on everything that is created */
    public Fabric8Kubernetes(KubernetesClient client, ExtraMetadata extra) {
        this(new ApiWrites(client, extra, false), Optional.empty(), new ApiReadCache(Optional.empty()));
    }

    /** @param informers what is read is good until they tell of a change */
    public Fabric8Kubernetes(KubernetesClient client, Informers informers) {
        this(client, informers, ExtraMetadata.NONE);
    }

    public Fabric8Kubernetes(KubernetesClient client, Informers informers, ExtraMetadata extra) {
        this(new ApiWrites(client, extra, false), Optional.of(informers), new ApiReadCache(Optional.of(informers)));
    }

    private Fabric8Kubernetes(ApiWrites writes, Optional<Informers> informers, ApiReadCache reads) {
        super(writes, informers);
        this.reads = reads;
        this.podSource = new PodQueryRunner(client, informers, reads);
        this.sharedNodes = new SharedNodes(new WorkerZoneReader(new NodeReader(client), informers, reads), System::nanoTime);
    }

    /** Returns one that needs no {@link #refresh}: it keeps no read, and takes from the informers only what a query does not ask for. */
    public static Fabric8Kubernetes alwaysFresh(KubernetesClient client, Informers informers) {
        return alwaysFresh(client, informers, ExtraMetadata.NONE);
    }

    public static Fabric8Kubernetes alwaysFresh(KubernetesClient client, Informers informers, ExtraMetadata extra) {
        return new Fabric8Kubernetes(new ApiWrites(client, extra, false), Optional.of(informers), new ApiReadCache(Optional.empty()));
    }

    @Override
    public boolean selectsPods() {
        return informers.isPresent();
    }

    @Override
    public List<PodFacts> pods(String namespace) throws KubernetesException {
        return pods(namespace, PodQuery.NONE);
    }

    @Override
    public List<PodFacts> pods(String namespace, PodQuery query) throws KubernetesException {
        List<PodFacts> pods = podSource.read(namespace, query);
        Map<String, SharedNodes.Facts> nodes = sharedNodes.of(pods.stream().map(PodFacts::kubernetesNode).flatMap(Optional::stream)
                .toList());
        return pods.stream().map(p -> p.kubernetesNode().map(nodes::get).map(n -> p.onNode(n.zone(), n.cordoned())).orElse(p)).toList();
    }

    @Override
    public Optional<Object> version(String namespace) {
        return reads.version(namespace);
    }

    @Override
    public Optional<Object> version(String namespace, Set<String> pods) {
        return reads.version(namespace, pods);
    }

    @Override
    public void refresh(String namespace) {
        reads.forget(namespace, EnumSet.complementOf(EnumSet.of(Informers.Kind.SNAPSHOTS)));
    }

    @Override
    public boolean hasLaterGeneration(NodeMaintenance resource) {
        return informers.filter(all -> all.maintenances().hasLaterGeneration(resource)).isPresent();
    }

    @Override
    public boolean refreshMaintenances(String namespace) {
        reads.forget(namespace, Set.of(Informers.Kind.SNAPSHOTS));
        informers.ifPresent(all -> all.maintenances().outdate(namespace));
        return informers.isPresent();
    }

    @Override
    public Optional<ManagingOperator> keeper(String namespace, String pod) throws KubernetesException {
        Optional<Pod> found = wholePod(namespace, pod);
        return ApiCalls.call("get", "pods", () -> found.flatMap(p -> ManagingOperator.of(p, name -> permittedSet(namespace, name))));
    }

    @Override
    public PodFailureHints hints(String namespace, String pod) throws KubernetesException {
        return wholePod(namespace, pod).filter(p -> p.getSpec() != null).map(p -> PodFailureHintsReader.read(p, Instant.now()))
                .orElse(PodFailureHints.NONE);
    }

    @Override
    public Optional<ClientPod> podAt(String namespace, String ip) throws KubernetesException {
        List<String> served = informers.map(Informers::namespaces).orElse(List.of(namespace));
        return ClientPodFinder.find(client, served.stream().sorted(Comparator.comparing(other -> !other.equals(namespace))).toList(), ip);
    }

    /** Not everybody lets this operator read them. */
    private Optional<StatefulSet> permittedSet(String namespace, String name) {
        try {
            return Optional.ofNullable(client.apps().statefulSets().inNamespace(namespace).withName(name).get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_FORBIDDEN) {
                throw e;
            }
            return Optional.empty();
        }
    }

    @Override
    public Optional<PodFacts> pod(String namespace, String name) throws KubernetesException {
        return wholePod(namespace, name).flatMap(PodReader::readIfComplete);
    }

    /** Conditions are merged by their type, so the others of the pod, which are the kubelet's, are not touched. */
    @Override
    public void sayInService(String namespace, PodFacts pod, boolean inService) throws KubernetesException {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        Pod patch = new PodBuilder().withMetadata(ApiCalls.named(namespace, pod.name()).withUid(pod.uid()).build())
                .withNewStatus().addNewCondition().withType(PodReader.IN_SERVICE).withLastTransitionTime(now)
                .withStatus(inService ? "True" : "False").withReason(inService ? "Open" : "Maintenance")
                .withMessage(inService ? "no maintenance keeps the pod out of service"
                        : "the pod's node is in maintenance or not yet restored")
                .endCondition().endStatus().build();
        try {
            writes.send(c -> c.resource(patch).subresource("status")
                    .patch(writes.options(PatchType.STRATEGIC_MERGE).build(), client.getKubernetesSerialization().asJson(patch)));
        } catch (KubernetesClientException e) {
            if (!ApiCalls.podIsGone(e)) {
                throw ApiCalls.failure("patch", "pods/status", e);
            }
        }
    }

    @Override
    public List<NodeMaintenance> maintenances(String namespace) throws KubernetesException {
        ApiRequest<List<NodeMaintenance>> list =
                () -> PagedList.list("nodemaintenances", client.resources(NodeMaintenance.class).inNamespace(namespace), Optional::of);
        Optional<Informers> watching = informers.filter(all -> reads.keeps() && all.watching(Informers.Kind.MAINTENANCES, namespace));
        if (watching.isEmpty() && reads.keeps()) {
            refreshMaintenances(namespace);
        }
        List<NodeMaintenance> all = watching.isPresent() ? watching.get().maintenances().in(namespace, list) : list.send();
        return all.stream().filter(m -> !m.getSpec().isReportCluster()).toList();
    }

    @Override
    public void mark(String namespace, String podName, Mark mark) throws KubernetesException {
        patchPod(namespace, podName, mark.open() ? null : "true", MarkText.write(mark));
    }

    @Override
    public void unmark(String namespace, String podName) throws KubernetesException {
        patchPod(namespace, podName, null, null);
    }

    @Override
    public void sayDrainable(String namespace, PodFacts pod, boolean drainable) throws KubernetesException {
        writeSamePod(namespace, pod, ApiCalls.named(namespace, pod.name())
                .withLabels(Collections.singletonMap(MarkText.DRAINABLE, drainable ? "true" : null))
                .withAnnotations(Collections.singletonMap(MarkText.UNNEEDED, drainable && pod.mark().isEmpty() ? "true" : null)));
    }

    @Override
    public void recordAdmission(String namespace, PodFacts pod, Optional<Instant> at) throws KubernetesException {
        writeSamePod(namespace, pod, ApiCalls.named(namespace, pod.name())
                .withAnnotations(Collections.singletonMap(MarkText.ADMITTED, at.map(TimeText::of).orElse(null))));
    }

    private void writeSamePod(String namespace, PodFacts pod, ObjectMetaBuilder metadata) throws KubernetesException {
        try {
            writePod(namespace, pod.name(), metadata.withUid(pod.uid()));
        } catch (KubernetesException e) {
            unlessPodIsGone(e);
        }
    }

    private static void unlessPodIsGone(KubernetesException e) throws KubernetesException {
        if (!(e.getCause() instanceof KubernetesClientException cause && ApiCalls.podIsGone(cause))) {
            throw e;
        }
    }

    /** A write whose answer is lost may have happened too. */
    private void writePod(String namespace, String name, ObjectMetaBuilder metadata) throws KubernetesException {
        Optional<String> version = Optional.empty();
        try {
            version = Optional.ofNullable(writes.patch(new Pod(), metadata)).map(answer -> answer.getMetadata().getResourceVersion());
        } finally {
            written(namespace, name, version);
        }
    }

    private void written(String namespace, String pod, Optional<String> version) {
        informers.ifPresent(all -> all.pods().written(namespace, pod, version));
        reads.forget(namespace, Set.of(Informers.Kind.PODS));
    }

    @Override
    public void deletePod(String namespace, String pod, String uid) throws KubernetesException {
        try {
            super.deletePod(namespace, pod, uid);
        } finally {
            written(namespace, pod, Optional.empty());
        }
    }

    @Override
    public EvictionResult evict(String namespace, String pod, String uid) throws KubernetesException {
        try {
            return super.evict(namespace, pod, uid);
        } finally {
            written(namespace, pod, Optional.empty());
        }
    }

    @Override
    public void recordStopRequest(String namespace, PodFacts pod, Optional<StopRequest> request) throws KubernetesException {
        String text = request.map(StopRequestAnnotation::write).orElse(null);
        try {
            writes.patch(new Pod(), ApiCalls.named(namespace, pod.name()).withUid(pod.uid())
                    .withAnnotations(Collections.singletonMap(StopRequestAnnotation.ANNOTATION, text)));
        } catch (KubernetesException e) {
            unlessPodIsGone(e);
        }
    }

    @Override
    public List<PodFacts> asking(String namespace, List<PodFacts> pods) throws KubernetesException {
        List<PodFacts> own = super.asking(namespace, pods);
        return pods.stream()
                .filter(p -> own.contains(p) || informers.filter(all -> all.optIns().byNamespace(namespace, p)).isPresent())
                .toList();
    }

    private void patchPod(String namespace, String podName, String label, String annotation) throws KubernetesException {
        writePod(namespace, podName, ApiCalls.named(namespace, podName).withLabels(Collections.singletonMap(MarkText.LABEL, label))
                .withAnnotations(Collections.singletonMap(MarkText.ANNOTATION, annotation)));
    }

    @Override
    public List<Snapshot> snapshots(String namespace) throws KubernetesException {
        return reads.of(Informers.Kind.SNAPSHOTS, "snapshots", namespace, () -> parsed.list(namespace,
                client.configMaps().inNamespace(namespace).withLabel(SnapshotMap.LABEL)
                        .withLabelNotIn(SnapshotMap.LABEL, SnapshotMap.REQUESTED)));
    }

    @Override
    public List<Snapshot> requestedSnapshots(String namespace) throws KubernetesException {
        return reads.of(Informers.Kind.SNAPSHOTS, "requested snapshots", namespace, () -> PagedList.list("configmaps",
                client.configMaps().inNamespace(namespace).withLabel(SnapshotMap.LABEL, SnapshotMap.REQUESTED),
                map -> Optional.of(SnapshotMap.read(map))));
    }

    @Override
    public Optional<Snapshot> snapshot(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("configmaps", client.configMaps().inNamespace(namespace).withName(name)).map(SnapshotMap::read);
    }

    @Override
    public void createSnapshot(String namespace, String name, String kind, Placement placement) throws KubernetesException {
        writeSnapshot(namespace, () -> writes.createIfAbsent(SnapshotMap.of(namespace, name, kind, placement)));
    }

    @Override
    public void createSnapshot(String namespace, Snapshot snapshot) throws KubernetesException {
        writeSnapshot(namespace, () -> writes.createIfAbsent(SnapshotMap.of(namespace, snapshot)));
    }

    @Override
    public void recordRequests(String namespace, String snapshotName, SnapshotRequestList record) throws KubernetesException {
        annotate(namespace, snapshotName, SnapshotMap.REQUESTS, SnapshotRequestListText.write(record));
    }

    @Override
    public void recordLoans(String namespace, String snapshotName, List<Loan> loans) throws KubernetesException {
        annotate(namespace, snapshotName, SnapshotMap.LOANS, LoansText.write(loans));
    }

    @Override
    public void recordTransfers(String namespace, String snapshotName, List<Transfer> transfers) throws KubernetesException {
        annotate(namespace, snapshotName, SnapshotMap.TRANSFERS, TransfersText.write(transfers));
    }

    @Override
    public void recordSuccessors(String namespace, String snapshotName, List<NodeId> ids) throws KubernetesException {
        annotate(namespace, snapshotName, SnapshotMap.SUCCESSORS, SnapshotMap.successors(ids));
    }

    private void annotate(String namespace, String snapshotName, String annotation, String text) throws KubernetesException {
        // the snapshot may be older than the policy that demands the extra metadata
        ObjectMetaBuilder metadata = writes.extra().addedTo(ApiCalls.named(namespace, snapshotName)).addToAnnotations(annotation, text);
        writeSnapshot(namespace, () -> writes.patch(new ConfigMap(), metadata));
    }

    private interface Write {
        void send() throws KubernetesException;
    }

    /** The next step has to see the write, which the informer may report only later. */
    private void writeSnapshot(String namespace, Write write) throws KubernetesException {
        try {
            write.send();
        } finally {
            reads.forget(namespace, Set.of(Informers.Kind.SNAPSHOTS));
        }
    }

    @Override
    public void deleteSnapshot(String namespace, String name) throws KubernetesException {
        writeSnapshot(namespace, () -> writes.delete(ConfigMap.class, namespace, name));
    }

    @Override
    public Optional<Map<String, String>> secret(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("secrets", client.secrets().inNamespace(namespace).withName(name))
                .map(secret -> decoded(secret.getData()));
    }

    /** kubectl stores a file in {@code binaryData} if it is not UTF-8, which one accent in a comment can cause. */
    @Override
    public Optional<Map<String, String>> configMap(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("configmaps", client.configMaps().inNamespace(namespace).withName(name)).map(map -> {
            Map<String, String> values = new HashMap<>(decoded(map.getBinaryData()));
            Optional.ofNullable(map.getData()).ifPresent(values::putAll);
            return values;
        });
    }

    private static Map<String, String> decoded(Map<String, String> data) {
        return Optional.ofNullable(data).orElse(Map.of()).entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey,
                e -> new String(Base64.getMimeDecoder().decode(e.getValue()), StandardCharsets.UTF_8)));
    }

    @Override
    public Optional<PodSpec> specOf(String namespace, PodFacts pod) throws KubernetesException {
        return ApiCalls.get("pods", client.pods().inNamespace(namespace).withName(pod.name()))
                .filter(found -> pod.uid().equals(found.getMetadata().getUid())).map(Pod::getSpec);
    }

    @Override
    public Optional<String> connectionOf(String namespace, String statefulSet) throws KubernetesException {
        return factsOf(namespace, statefulSet).flatMap(StatefulSetFacts::connection);
    }

    @Override
    public List<String> connectionsOf(String namespace, String statefulSet) throws KubernetesException {
        return factsOf(namespace, statefulSet).stream()
                .flatMap(facts -> Stream.concat(facts.connection().stream(), facts.templateConnection().stream())).toList();
    }

    @Override
    public boolean isConnectionSecret(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("secrets", client.secrets().inNamespace(namespace).withName(name))
                .map(secret -> secret.getMetadata().getLabels().get(PodReader.CONNECTION)).filter("true"::equals).isPresent();
    }

    @Override
    public Optional<String> recentConnectionOf(String namespace, String statefulSet) throws KubernetesException {
        List<String> key = List.of(namespace, statefulSet);
        Optional<Optional<String>> known = connections.get(key);
        if (known.isPresent()) {
            return known.get();
        }
        Optional<String> text = connectionOf(namespace, statefulSet);
        connections.put(key, text);
        return text;
    }

    @Override
    public Optional<UpdatePlan> updateOf(String namespace, String statefulSet) throws KubernetesException {
        return factsOf(namespace, statefulSet).flatMap(StatefulSetFacts::update);
    }

    @Override
    public Set<String> statefulSets(String namespace) {
        return informers.map(all -> all.statefulSets(namespace)).orElse(Set.of());
    }

    @Override
    public List<PasswordSource> passwordsOf(String namespace, String statefulSet) throws KubernetesException {
        return factsOf(namespace, statefulSet).map(StatefulSetFacts::passwords).orElse(List.of());
    }

    /** The informer's copy serves if there is one, because a cluster may have a StatefulSet for each pod. */
    private Optional<StatefulSetFacts> factsOf(String namespace, String name) throws KubernetesException {
        Optional<Informers> watching = informers.filter(all -> all.watching(Informers.Kind.STATEFUL_SETS, namespace));
        return watching.isPresent() ? watching.get().statefulSet(namespace, name) : statefulSet(namespace, name).map(StatefulSetFacts::of);
    }

    @Override
    public Optional<LeaseState> lease(String namespace, String name) throws KubernetesException {
        return ApiCalls.get("leases.coordination.k8s.io", client.leases().inNamespace(namespace).withName(name)).map(lease -> {
            Optional<LeaseSpec> spec = Optional.ofNullable(lease.getSpec());
            return new LeaseState(spec.map(LeaseSpec::getHolderIdentity).orElse(""),
                    Duration.ofSeconds(spec.map(LeaseSpec::getLeaseDurationSeconds).orElse(LEASE_SECONDS)),
                    spec.map(LeaseSpec::getAcquireTime).map(String::valueOf).orElse(""), lease.getMetadata().getResourceVersion());
        });
    }

    @Override
    public boolean writeLease(String namespace, String name, LeaseState state) throws KubernetesException {
        boolean create = state.version().isEmpty();
        ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
        Lease lease = new LeaseBuilder().withNewMetadata().withNamespace(namespace).withName(name).withResourceVersion(create ? null : state.version()).endMetadata()
                .withNewSpec().withHolderIdentity(state.holder()).withLeaseDurationSeconds((int) state.duration().toSeconds())
                .withAcquireTime(state.since().isEmpty() ? now : ZonedDateTime.parse(state.since())).withRenewTime(now).endSpec().build();
        try {
            if (create) {
                writes.create(lease);
            } else {
                writes.update(lease);
            }
            return true;
        } catch (KubernetesClientException e) {
            if (create && ApiCalls.failedWith(e, HttpURLConnection.HTTP_NOT_FOUND)) {
                throw KubernetesException.inEndingNamespace("namespace " + namespace + " no longer exists", e);
            }
            if (!ApiCalls.failedWith(e, HttpURLConnection.HTTP_CONFLICT) && !ApiCalls.failedWith(e, HttpURLConnection.HTTP_NOT_FOUND)) {
                throw ApiCalls.failure(create ? "create" : "update", "leases.coordination.k8s.io", e);
            }
            return false;
        }
    }

    @Override
    public void recordProgress(NodeMaintenance resource, String text) throws KubernetesException {
        annotateMaintenance(resource, NodeMaintenance.PROGRESS, text);
    }

    /** A fresh object with nothing but the status: server-side apply must not come to own the spec. */
    @Override
    public void writeStatus(NodeMaintenance resource, NodeMaintenanceStatus status) throws KubernetesException {
        NodeMaintenance fresh = new NodeMaintenance();
        fresh.setMetadata(ApiCalls.named(resource.getMetadata().getNamespace(), resource.getMetadata().getName()).build());
        fresh.setStatus(status);
        PatchContext apply = writes.options(PatchType.SERVER_SIDE_APPLY).withForce(true).build();
        remember(resource, () -> writes.call("patch", "nodemaintenances/status", c -> c.resource(fresh).subresource("status").patch(apply)));
    }

    @Override
    public void event(NodeMaintenance about, Event event) throws KubernetesException {
        var meta = about.getMetadata();
        publish(new ObjectReferenceBuilder().withApiVersion(about.getApiVersion()).withKind(about.getKind())
                .withNamespace(meta.getNamespace()).withName(meta.getName()).withUid(meta.getUid()).build(), event);
    }

    @Override
    public void controllerEvent(String namespace, String pod, Event event) throws KubernetesException {
        Optional<Pod> found = wholePod(namespace, pod);
        if (found.isPresent()) {
            publish(PodEventTarget.of(found.get()), event);
        }
    }

    @Override
    public void controllerEvent(String namespace, PodFacts pod, Event event) throws KubernetesException {
        Optional<ObjectReference> set = pod.reach().statefulSet().flatMap(name -> informers.flatMap(all -> all.statefulSet(namespace, name))
                .map(facts -> PodEventTarget.ofStatefulSet(namespace, name, facts.uid())));
        if (set.isPresent()) {
            publish(set.get(), event);
        } else {
            controllerEvent(namespace, pod.name(), event);
        }
    }

    @Override
    public Optional<String> optInOf(String namespace, String statefulSet) throws KubernetesException {
        return factsOf(namespace, statefulSet).flatMap(StatefulSetFacts::optIn);
    }

    @Override
    public Optional<String> placementOf(String namespace, String statefulSet) throws KubernetesException {
        return factsOf(namespace, statefulSet).flatMap(StatefulSetFacts::placement);
    }

    @Override
    public List<PlacementRepairRequest> repairRequests(String namespace) {
        return informers.filter(all -> all.watching(Informers.Kind.PROTECTED_CLUSTERS, namespace) && all.knowsOptIns(namespace))
                .map(all -> all.optIns().repairRequests(namespace)).orElse(List.of());
    }

    @Override
    public void recordRepair(String namespace, StoredProtectedCluster report, PlacementRepairProgress record) throws KubernetesException {
        String text = record.equals(PlacementRepairProgress.NONE) ? null : RepairRecordText.write(record);
        writes.patch(new ProtectedCluster(), ApiCalls.named(namespace, report.name()).withResourceVersion(report.version())
                .withAnnotations(Collections.singletonMap(RepairRecordText.ANNOTATION, text)));
    }

    @Override
    public void sayAtRisk(String namespace, String pod, boolean atRisk) throws KubernetesException {
        if (wholePod(namespace, pod).isPresent()) {
            Map<String, String> label = Collections.singletonMap(AtRiskLabel.NAME, atRisk ? "true" : null);
            writes.patch(new Pod(), ApiCalls.named(namespace, pod).withLabels(label));
        }
    }

    @Override
    public Map<String, Set<String>> podsAtRisk() {
        return informers.map(all -> all.pods().atRisk()).orElse(Map.of());
    }

    /** The name is made from the content, so that a retry after a cut does not tell it twice. */
    private void publish(ObjectReference about, Event event) throws KubernetesException {
        String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
        String hash = Integer.toHexString((about.getUid() + event.reason() + event.occasion() + event.message()).hashCode());
        var object = new EventBuilder()
                .withNewMetadata().withNamespace(about.getNamespace()).withName(cut(about.getName(), 200) + "." + hash).endMetadata()
                .withInvolvedObject(about)
                .withType(event.warning() ? "Warning" : "Normal").withReason(event.reason()).withMessage(cut(event.message(), 1000))
                .withFirstTimestamp(now).withLastTimestamp(now).withCount(1)
                .withNewSource().withComponent(FIELD_MANAGER).endSource().withReportingComponent(FIELD_MANAGER)
                .build();
        try {
            writes.createIfAbsent(object);
        } catch (KubernetesException e) {
            if (!e.namespaceEnds()) {
                throw e;
            }
        }
    }

    /** By an event that would be created, but is not: to read a Namespace needs a permission of its own, to create events is granted anyway. */
    @Override
    public boolean ends(String namespace) throws KubernetesException {
        try {
            writes.asDryRun().create(probe(namespace));
            return false;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                ApiCalls.failure("create", "events", e).unlessForbidden();
            }
            return ApiCalls.namespaceEnds(e);
        }
    }

    private static HasMetadata probe(String namespace) {
        return new EventBuilder().withNewMetadata().withNamespace(namespace).withName("redis-maintenance-probe").endMetadata()
                .withNewInvolvedObject().withKind("Namespace").withNamespace(namespace).withName(namespace).endInvolvedObject()
                .withType("Normal").withReason("Probe").withReportingComponent(FIELD_MANAGER).build();
    }

    @Override
    public void tryWrite(String namespace, PlannedWrite write) throws KubernetesException {
        if (write instanceof PlannedWrite.CreateEvent) {
            writes.asDryRun().createIfAbsent(probe(namespace));
            return;
        }
        DryRunWrites.send(new Fabric8Kubernetes(writes.asDryRun(), Optional.empty(), new ApiReadCache(Optional.empty())), namespace, write);
    }

    @Override
    public List<ResourceQuotaLimit> quotas(String namespace) throws KubernetesException {
        return PagedList.list("resourcequotas", client.resourceQuotas().inNamespace(namespace), q -> Optional.of(QuotaReader.read(q)))
                .stream().flatMap(List::stream).toList();
    }

    private static String cut(String text, int max) {
        return text.length() <= max ? text : text.substring(0, max);
    }
}
