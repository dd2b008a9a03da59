package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.node.ObservedServerProcess;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.gate.Overrides;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The request to take a pod or a worker out of service, together with its progress. Observers and planners use this
 * value instead of the NodeMaintenance resource. The value can therefore also represent a pod whose NodeMaintenance
 * does not exist yet, or a hypothetical drain for a forecast.
 *
 * @param created when the request was made. A pod of a worker that has no NodeMaintenance yet takes the time of the
 *     worker's request
 * @param spec the spec of the resource, which callers must not modify
 * @param owner the worker's request, if this request is for one of that worker's pods
 */
public record MaintenanceRequest(
        String namespace,
        String name,
        String uid,
        String created,
        NodeMaintenanceSpec spec,
        Origin origin,
        Optional<MaintenanceRequest> owner,
        State state) {

    /** The reasons for refusing a slot migration that the operator finds only by examining the slots' contents. */
    private static final Set<Reason> REFUSALS_FROM_COUNTS =
            Set.of(Reason.InsufficientCapacity, Reason.KeyTooBig, Reason.LibrariesMissing, Reason.UndoneByOthers);

    public static final Comparator<MaintenanceRequest> OLDEST_FIRST =
            Comparator.comparing(MaintenanceRequest::created).thenComparing(MaintenanceRequest::uid);

    /**
     * What has caused the request.
     *
     * @param requestedBy the kind of request that the webhook has received for the pod, such as a drain or an update
     * @param turn the position of the pod in the order in which the pods of its worker go into maintenance
     * @param deadline whether the program that removes the worker waits only for minutes
     * @param podUid the UID of a single pod that was asked to stop, which distinguishes that pod from its replacement
     * @param deletion present for a deletion, a resize or a scale-down, for which no data is copied
     */
    public record Origin(
            boolean automatic,
            Optional<StopRequest.Kind> requestedBy,
            MaintenanceScope scope,
            int turn,
            boolean deadline,
            Optional<String> podUid,
            Optional<DeletionRequest> deletion,
            Overrides overrides) {}

    /**
     * What the NodeMaintenance stores about the request.
     *
     * @param generation the generation of the resource, or empty if no resource exists
     * @param declined whether a person has deleted the automatic maintenance
     * @param goingHome the UIDs of the pods that the worker's maintenance wants to evict, so that they move back to the
     *     worker
     * @param evictions the text of the {@link EvictionsAnnotation} of a worker's maintenance
     * @param byEarlierVersion whether an earlier version, which forbade the promotion of nodes, may have worked on the
     *     request
     */
    public record State(
            Optional<Long> generation,
            Optional<Instant> deleted,
            boolean declined,
            MaintenanceStage stage,
            ProgressRecord progress,
            Set<String> goingHome,
            String evictions,
            Optional<ObservedServerProcess> run,
            boolean byEarlierVersion) {

        private static final State UNSAVED = new State(
                Optional.empty(),
                Optional.empty(),
                false,
                MaintenanceStage.ENTERING,
                ProgressRecord.NONE,
                Set.of(),
                "",
                Optional.empty(),
                false);
    }

    /** Reads all NodeMaintenances of a namespace. */
    public static List<MaintenanceRequest> of(List<NodeMaintenance> all) {
        List<NodeMaintenance> workers =
                all.stream().filter(MaintenanceIntent::hasNodeName).toList();
        Map<String, MaintenanceRequest> owners = new HashMap<>();
        workers.forEach(worker -> owners.put(worker.getMetadata().getUid(), read(worker, Optional.empty())));
        return all.stream()
                .map(m -> MaintenanceIntent.hasNodeName(m)
                        ? owners.get(m.getMetadata().getUid())
                        : read(
                                m,
                                Children.owner(m, workers)
                                        .map(owner ->
                                                owners.get(owner.getMetadata().getUid()))))
                .toList();
    }

    /** Reads a resource without its owner. */
    public static MaintenanceRequest of(NodeMaintenance m) {
        return read(m, Optional.empty());
    }

    public static MaintenanceRequest of(NodeMaintenance m, List<NodeMaintenance> all) {
        return read(m, Children.owner(m, all).map(MaintenanceRequest::of));
    }

    private static MaintenanceRequest read(NodeMaintenance m, Optional<MaintenanceRequest> owner) {
        ObjectMeta meta = m.getMetadata();
        return new MaintenanceRequest(
                meta.getNamespace(),
                meta.getName(),
                meta.getUid(),
                Objects.requireNonNullElse(meta.getCreationTimestamp(), ""),
                m.getSpec(),
                new Origin(
                        AutomaticMaintenance.is(m),
                        AutomaticMaintenance.requestedBy(m),
                        Children.scope(m),
                        Children.turn(m),
                        AutomaticMaintenance.hasDeadline(m),
                        AutomaticMaintenance.podUid(m),
                        AutomaticMaintenance.requestedBy(m)
                                .filter(StopRequest.Kind::isDeletion)
                                .map(kind -> DeletionRequest.read(kind, m)),
                        OverrideRequest.of(m)),
                owner,
                new State(
                        Optional.ofNullable(meta.getGeneration()),
                        Optional.ofNullable(meta.getDeletionTimestamp()).map(Instant::parse),
                        AutomaticMaintenance.declined(m),
                        ProgressReader.of(m),
                        ProgressReader.record(m),
                        MoveBackAnnotation.of(m),
                        EvictionsAnnotation.text(m),
                        ServerRunAnnotation.of(m),
                        LegacyStatusReader.mayHaveForbiddenPromotion(m)));
    }

    /** Returns the request that a drain of the worker would make. */
    public static MaintenanceRequest drainOf(String namespace, String worker, boolean webhook, Instant now) {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setNodeName(worker);
        Optional<StopRequest.Kind> kind = Optional.of(StopRequest.Kind.Drain).filter(drain -> webhook);
        Origin origin = new Origin(
                true, kind, MaintenanceScope.MACHINE, 0, false, Optional.empty(), Optional.empty(), Overrides.NONE);
        return new MaintenanceRequest(
                namespace, worker, worker, TimeText.of(now), spec, origin, Optional.empty(), State.UNSAVED);
    }

    /** Returns the request that a deletion, a resize or a scale-down of the pod would make. */
    public static MaintenanceRequest deletionOf(String namespace, PodFacts pod, DeletionRequest asked) {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setPodName(pod.name());
        Origin origin = new Origin(
                true,
                Optional.of(asked.kind()),
                MaintenanceScope.MOVE,
                0,
                false,
                Optional.of(pod.uid()),
                Optional.of(asked),
                Overrides.NONE);
        return new MaintenanceRequest(
                namespace,
                pod.name(),
                pod.uid(),
                TimeText.of(asked.at()),
                spec,
                origin,
                Optional.empty(),
                State.UNSAVED);
    }

    /**
     * Returns the request that this worker's request implies for one of the worker's pods. The result is not stored.
     */
    public MaintenanceRequest forPod(String pod) {
        Origin last = new Origin(
                automatic(),
                requestedBy(),
                MaintenanceScope.PART,
                Integer.MAX_VALUE,
                false,
                Optional.empty(),
                Optional.empty(),
                Overrides.NONE);
        return new MaintenanceRequest(
                namespace,
                name + "-" + pod,
                uid + "/" + pod,
                created,
                Children.spec(spec, pod),
                last,
                Optional.of(this),
                State.UNSAVED);
    }

    /**
     * Returns the requests for this worker's pods that have a NodeMaintenance, in the order in which the pods go into
     * maintenance.
     */
    public List<MaintenanceRequest> parts(List<MaintenanceRequest> all) {
        return all.stream()
                .filter(part -> part.isPartOf(this))
                .sorted(Comparator.comparingInt(
                                (MaintenanceRequest part) -> part.origin().turn())
                        .thenComparing(MaintenanceRequest::name))
                .toList();
    }

    /**
     * Returns the implied requests for the pods that this worker's maintenance has found and that have no
     * NodeMaintenance yet.
     */
    public List<MaintenanceRequest> pending(List<MaintenanceRequest> all) {
        return progress().pending().stream()
                .filter(pod -> all.stream()
                        .noneMatch(part -> part.isPartOf(this) && part.pod().equals(pod)))
                .map(this::forPod)
                .toList();
    }

    /**
     * Returns this pod's request with {@code mode: Off}, to preview its return to service. The copy is marked as a dry
     * run, so that the operator skips the queries that only a real return needs.
     */
    public MaintenanceRequest endingWith(NodeMaintenanceSpec asked) {
        NodeMaintenanceSpec off = Serialization.clone(asked);
        off.setMode(Mode.Off);
        off.setDryRun(true);
        State ending = new State(
                state.generation(),
                Optional.empty(),
                false,
                MaintenanceStage.RETURNING,
                progress(),
                Set.of(),
                "",
                state.run(),
                false);
        return new MaintenanceRequest(namespace, name, uid, created, off, origin, owner, ending);
    }

    /** Returns the evictions that the request of a worker has asked for. */
    public List<EvictionRecord> evictions(Instant now) {
        return EvictionsAnnotation.read(state.evictions(), now);
    }

    /** Returns whether a NodeMaintenance exists for this request. */
    public boolean isSaved() {
        return state.generation().isPresent();
    }

    /** Returns whether the operator has done what the current spec asks: the pod or worker may stop, or is restored. */
    public boolean isReady() {
        return (stage() == MaintenanceStage.RELEASED || stage() == MaintenanceStage.ENDED) && !isDeleted();
    }

    /** Returns whether the maintenance needs a person's help for this reason, and the spec has not changed since. */
    public boolean isStalledBy(Reason reason) {
        return isAnswered() && progress().stalledBy().equals(Optional.of(reason));
    }

    public boolean isDeleted() {
        return state.deleted().isPresent();
    }

    public boolean wants() {
        return !isDeleted() && spec.getMode().enters();
    }

    public boolean dryRun() {
        return spec.isDryRun() && !isDeleted();
    }

    public boolean isOfWorker() {
        return spec.getNodeName() != null && !spec.getNodeName().isEmpty();
    }

    /** Returns the name of the pod, or null for the request of a worker. */
    public String pod() {
        return spec.getPodName();
    }

    /** Returns the worker that this request or its owner names. */
    public Optional<String> worker() {
        return Optional.of(root())
                .filter(MaintenanceRequest::isOfWorker)
                .map(worker -> worker.spec().getNodeName());
    }

    /** Returns the worker's request that owns this request, or this request if it has no owner. */
    public MaintenanceRequest root() {
        return owner.orElse(this);
    }

    public boolean isPartOf(MaintenanceRequest worker) {
        return owner.filter(own -> own.uid().equals(worker.uid())).isPresent();
    }

    public boolean automatic() {
        return origin.automatic();
    }

    public Optional<StopRequest.Kind> requestedBy() {
        return origin.requestedBy();
    }

    public Optional<DeletionRequest> deletion() {
        return origin.deletion().filter(request -> !isOfWorker());
    }

    public MaintenanceScope scope() {
        return origin.scope();
    }

    /** Returns whether the request is for a single pod that is to stop while its worker stays in service. */
    public boolean isOfSinglePod() {
        return !isOfWorker()
                && requestedBy().filter(kind -> kind != StopRequest.Kind.Drain).isPresent();
    }

    /** Returns whether a drain has started the request, whether or not the webhook is in use. */
    public boolean isOfDrain() {
        return automatic() && root().isOfWorker();
    }

    /** Returns the worker that the request is for. If the request belongs to no worker, returns its pod. */
    public DrainTarget target() {
        return worker().<DrainTarget>map(DrainTarget.Worker::new).orElseGet(() -> new DrainTarget.Pod(pod()));
    }

    /** Returns whether this request, or the worker's request that owns it, has been told to end the maintenance. */
    public boolean returns() {
        return !wants() || (!root().wants() && !root().dryRun());
    }

    /**
     * Returns the request whose progress applies to the pod. Until the pod has its own NodeMaintenance, that is the
     * worker's request.
     */
    public MaintenanceRequest effective() {
        return isSaved() ? this : root();
    }

    /**
     * Returns whether the periodic check for drains creates and ends this request. The requests for the pods of a
     * worker are created and ended by the worker's maintenance instead.
     */
    public boolean isAutomaticRoot() {
        return isOfSinglePod() || (automatic() && isOfWorker());
    }

    public boolean isUpdate() {
        return requestedBy().equals(Optional.of(StopRequest.Kind.Update));
    }

    public MaintenanceStage stage() {
        return state.stage();
    }

    /**
     * Returns whether this request claims its pod or worker, so that other maintenances must take it into account. A
     * request that is ending or was given up claims nothing. Nor does a NodeMaintenance with dryRun, unless it had
     * really begun before the user set that field.
     */
    public boolean holds() {
        return wants() && (!spec.isDryRun() || hasBegun() || !isSaved()) && !givenUp();
    }

    /**
     * Returns whether the operator has refused the maintenance and, because of giveUpWhenRefused, will not try again
     * until somebody changes the spec.
     */
    public boolean givenUp() {
        return spec.isGiveUpWhenRefused() && stage() == MaintenanceStage.GIVEN_UP;
    }

    /** Returns whether an operator has worked on the resource. */
    public boolean hasStarted() {
        return !progress().equals(ProgressRecord.NONE);
    }

    public boolean hasBegun() {
        return snapshot().isPresent();
    }

    /**
     * Returns whether the status shows a result that may depend on the size of the slots' data: a dry run, or a refusal
     * such as "insufficient capacity". The operator measures the data again periodically, and keeps that status
     * meanwhile.
     */
    public boolean restsOnCount() {
        return stage() == MaintenanceStage.PLANNED
                || (stage().stalled()
                        && progress()
                                .stalledBy()
                                .filter(why -> dryRun() || REFUSALS_FROM_COUNTS.contains(why))
                                .isPresent());
    }

    public ProgressRecord progress() {
        return state.progress();
    }

    public boolean is(Fact fact) {
        return progress().is(fact);
    }

    /** Returns the name of the record of roles, slots and settings from which this maintenance will restore the pod. */
    public Optional<String> snapshot() {
        return progress().get(Text.SNAPSHOT);
    }

    /**
     * Returns whether the operator has reported that the worker may shut down. That stays true after an edit of the
     * spec, as long as maintenance is requested, because somebody may already be shutting the worker down.
     */
    public boolean releases() {
        return wants() && progress().stage() == MaintenanceStage.RELEASED;
    }

    /** Returns whether an operator has worked on the present spec. */
    public boolean isAnswered() {
        return state.generation().equals(Optional.of(progress().generation()));
    }

    /** Returns the part of the request that the planners need. */
    public Request toPlan(Instant now) {
        // If its primary fails, a replica in maintenance can be promoted. The operator then waits a while for the
        // failed primary to return. The start of that wait is stored, so that it survives a restart of the operator.
        Optional<Instant> replicaUntil =
                is(Fact.REPLICA) ? Optional.of(now) : progress().time(Text.PROMOTED);
        return new Request(
                name,
                uid,
                pod(),
                Objects.requireNonNullElse(spec.getReason(), ""),
                TimeText.of(now),
                snapshot()
                        .flatMap(begun -> progress().get(Text.SINCE))
                        .filter(TimeText::isTime)
                        .orElse(TimeText.of(now)),
                spec.isOverwriteSnapshot(),
                Optional.ofNullable(spec.getDemoteNode()),
                spec.isEvictHaReplica(),
                spec.isSkipShardsRestore(),
                scope(),
                automatic() ? Request.Relief.WHEN_LAST : Request.Relief.ALWAYS,
                replicaUntil.filter(
                        time -> snapshot().isPresent() && !progress().stage().returns()));
    }

    /**
     * Returns the server processes (node ID and run ID) that any maintenance of this pod has seen. One maintenance's
     * record is not enough, because another one may have joined the restarted server to the cluster meanwhile.
     */
    public Set<ObservedServerProcess> runsOfPod(List<MaintenanceRequest> all) {
        return all.stream()
                .filter(other -> pod().equals(other.pod()))
                .flatMap(other -> other.state().run().stream())
                .collect(Collectors.toSet());
    }
}
