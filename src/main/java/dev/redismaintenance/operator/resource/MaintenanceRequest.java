package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.node.ServerRun;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.gate.Overrides;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.ProgressRecord.Text;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Stage;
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
 * What is asked of a pod or a worker, and how far that has come. Observers and planners take this value instead of the resource. So it can
 * also stand for a pod whose NodeMaintenance does not exist yet, or for a drain that nobody has begun.
 *
 * @param created when the request was made; the pods of a worker that have no NodeMaintenance yet are as old as the worker's request
 * @param spec must not be changed
 * @param owner the request of the worker, for one of its pods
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

    /** The reasons of refusals that depend on the counted contents of slots. */
    private static final Set<Reason> REFUSALS_FROM_COUNTS =
            Set.of(Reason.InsufficientCapacity, Reason.KeyTooBig, Reason.LibrariesMissing);

    public static final Comparator<MaintenanceRequest> OLDEST_FIRST =
            Comparator.comparing(MaintenanceRequest::created).thenComparing(MaintenanceRequest::uid);

    /**
     * Who has asked.
     *
     * @param requestedBy the kind of the request that the webhook has refused
     * @param turn the place of a pod among those of its worker
     * @param deadline the program that removes the worker waits only for minutes
     * @param podUid tells a single pod that was asked to leave from its successor
     * @param deletion present if the request waits only for a failover
     */
    public record Origin(
            boolean automatic,
            Optional<LeaveRequest.Kind> requestedBy,
            Scope scope,
            int turn,
            boolean deadline,
            Optional<String> podUid,
            Optional<DeletionRequest> deletion,
            Overrides overrides) {}

    /**
     * What is stored about the request.
     *
     * @param generation empty if no resource exists
     * @param declined a person has deleted the automatic maintenance
     * @param byEarlierVersion a version has worked on it that kept nodes from promotion
     * @param goingHome the UIDs of the pods that a worker wants to evict for their return
     * @param evictions the {@link EvictionNotes} of a worker
     */
    public record State(
            Optional<Long> generation,
            Optional<Instant> deleted,
            boolean declined,
            Stage stage,
            ProgressRecord progress,
            Set<String> goingHome,
            String evictions,
            Optional<ServerRun> run,
            boolean byEarlierVersion) {

        private static final State UNSAVED = new State(
                Optional.empty(),
                Optional.empty(),
                false,
                Stage.ENTERING,
                ProgressRecord.NONE,
                Set.of(),
                "",
                Optional.empty(),
                false);
    }

    /** Reads all NodeMaintenances of a namespace. */
    public static List<MaintenanceRequest> of(List<NodeMaintenance> all) {
        List<NodeMaintenance> workers = all.stream().filter(Intent::hasNodeName).toList();
        Map<String, MaintenanceRequest> owners = new HashMap<>();
        workers.forEach(worker -> owners.put(worker.getMetadata().getUid(), read(worker, Optional.empty())));
        return all.stream()
                .map(m -> Intent.hasNodeName(m)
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
                        Automatic.is(m),
                        Automatic.requestedBy(m),
                        Children.scope(m),
                        Children.turn(m),
                        Automatic.hasDeadline(m),
                        Automatic.podUid(m),
                        Automatic.requestedBy(m)
                                .filter(LeaveRequest.Kind::isDeletion)
                                .map(kind -> DeletionRequest.read(m)),
                        OverrideRequest.of(m)),
                owner,
                new State(
                        Optional.ofNullable(meta.getGeneration()),
                        Optional.ofNullable(meta.getDeletionTimestamp()).map(Instant::parse),
                        Automatic.declined(m),
                        ProgressReader.of(m),
                        ProgressReader.record(m),
                        GoingHomeNotes.of(m),
                        EvictionNotes.text(m),
                        RunNotes.of(m),
                        EarlierStatus.mayHaveForbiddenPromotion(m)));
    }

    /** Returns the request that a drain of the worker would make. */
    public static MaintenanceRequest drainOf(String namespace, String worker, boolean webhook, Instant now) {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setNodeName(worker);
        Optional<LeaveRequest.Kind> kind = Optional.of(LeaveRequest.Kind.Drain).filter(drain -> webhook);
        Origin origin =
                new Origin(true, kind, Scope.MACHINE, 0, false, Optional.empty(), Optional.empty(), Overrides.NONE);
        return new MaintenanceRequest(
                namespace, worker, worker, TimeText.of(now), spec, origin, Optional.empty(), State.UNSAVED);
    }

    /** Returns the request that a deletion, a resize or a scale-down of the pod would make. */
    public static MaintenanceRequest deletionOf(String namespace, PodFacts pod, LeaveRequest.Kind kind, Instant now) {
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setPodName(pod.name());
        Origin origin = new Origin(
                true,
                Optional.of(kind),
                Scope.MOVE,
                0,
                false,
                Optional.of(pod.uid()),
                Optional.of(DeletionRequest.of(pod, now)),
                Overrides.NONE);
        return new MaintenanceRequest(
                namespace, pod.name(), pod.uid(), TimeText.of(now), spec, origin, Optional.empty(), State.UNSAVED);
    }

    /** Returns what this request of a worker asks of one of its pods. */
    public MaintenanceRequest forPod(String pod) {
        Origin last = new Origin(
                automatic(),
                requestedBy(),
                Scope.PART,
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

    /** Returns the requests of a worker's pods that have a NodeMaintenance, in the order of their turns. */
    public List<MaintenanceRequest> parts(List<MaintenanceRequest> all) {
        return all.stream()
                .filter(part -> part.isPartOf(this))
                .sorted(Comparator.comparingInt(
                                (MaintenanceRequest part) -> part.origin().turn())
                        .thenComparing(MaintenanceRequest::name))
                .toList();
    }

    /** Returns what this request of a worker asks of the pods that it has found, and that have no NodeMaintenance yet. */
    public List<MaintenanceRequest> pending(List<MaintenanceRequest> all) {
        return progress().pending().stream()
                .filter(pod -> all.stream()
                        .noneMatch(part -> part.isPartOf(this) && part.pod().equals(pod)))
                .map(this::forPod)
                .toList();
    }

    /** Returns the request of a pod as it will be when it is ended. It is a dry run, so that nothing is asked only because of it. */
    public MaintenanceRequest endingWith(NodeMaintenanceSpec asked) {
        NodeMaintenanceSpec off = Serialization.clone(asked);
        off.setMode(Mode.Off);
        off.setDryRun(true);
        State ending = new State(
                state.generation(),
                Optional.empty(),
                false,
                Stage.RETURNING,
                progress(),
                Set.of(),
                "",
                state.run(),
                false);
        return new MaintenanceRequest(namespace, name, uid, created, off, origin, owner, ending);
    }

    /** Returns the evictions that the request of a worker has asked for. */
    public List<EvictionRecord> evictions(Instant now) {
        return EvictionNotes.read(state.evictions(), now);
    }

    /** Returns whether a NodeMaintenance exists for it. */
    public boolean isSaved() {
        return state.generation().isPresent();
    }

    /** Returns whether the resource has what its present spec asks for: it is in maintenance, or restored. */
    public boolean isReady() {
        return (stage() == Stage.RELEASED || stage() == Stage.ENDED) && !isDeleted();
    }

    /** Returns whether the present spec is stalled for this reason. */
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

    /** Returns the request of the worker, or else this one. */
    public MaintenanceRequest root() {
        return owner.orElse(this);
    }

    public boolean isPartOf(MaintenanceRequest worker) {
        return owner.filter(own -> own.uid().equals(worker.uid())).isPresent();
    }

    public boolean automatic() {
        return origin.automatic();
    }

    public Optional<LeaveRequest.Kind> requestedBy() {
        return origin.requestedBy();
    }

    public Optional<DeletionRequest> deletion() {
        return origin.deletion().filter(request -> !isOfWorker());
    }

    public Scope scope() {
        return origin.scope();
    }

    /** Returns whether the pod leaves alone, while its worker stays in service. */
    public boolean isOfSinglePod() {
        return !isOfWorker()
                && requestedBy().filter(kind -> kind != LeaveRequest.Kind.Drain).isPresent();
    }

    /** Returns whether a drain has started the request, with the webhook or without. */
    public boolean isOfDrain() {
        return automatic() && root().isOfWorker();
    }

    /** Returns the worker or the single pod that is asked for. */
    public DrainTarget target() {
        return worker().<DrainTarget>map(DrainTarget.Worker::new).orElseGet(() -> new DrainTarget.Pod(pod()));
    }

    /** Returns whether its end was asked for, or that of its worker's request. */
    public boolean returns() {
        return !wants() || (!root().wants() && !root().dryRun());
    }

    /** Returns the request whose progress applies to the pod: that of its worker, until the pod has a NodeMaintenance. */
    public MaintenanceRequest effective() {
        return isSaved() ? this : root();
    }

    /** Returns whether the check of the drains begins and ends the request. Those of a worker's pods follow their owner. */
    public boolean isAutomaticRoot() {
        return isOfSinglePod() || (automatic() && isOfWorker());
    }

    public boolean isUpdate() {
        return requestedBy().equals(Optional.of(LeaveRequest.Kind.Update));
    }

    public Stage stage() {
        return state.stage();
    }

    /** Returns whether other requests must respect this one: it is not given up, and a dry run counts only if it had begun. */
    public boolean holds() {
        return wants() && (!spec.isDryRun() || hasBegun() || !isSaved()) && !givenUp();
    }

    /** Returns whether the present spec was refused for good. Nothing is done until someone changes it. */
    public boolean givenUp() {
        return spec.isGiveUpWhenRefused() && stage() == Stage.GIVEN_UP;
    }

    /** Returns whether an operator has worked on the resource. */
    public boolean hasStarted() {
        return !progress().equals(ProgressRecord.NONE);
    }

    public boolean hasBegun() {
        return snapshot().isPresent();
    }

    /** Returns whether the present spec has the result of a dry run, or a refusal that depends on the counted contents of slots. */
    public boolean restsOnCount() {
        return stage() == Stage.PLANNED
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

    /** Returns the name of the snapshot to restore from, as it was last noted. */
    public Optional<String> snapshot() {
        return progress().get(Text.SNAPSHOT);
    }

    /** Returns whether the worker is released. That counts for an earlier spec too, because somebody may have read the status. */
    public boolean releases() {
        return wants() && progress().stage() == Stage.RELEASED;
    }

    /** Returns whether an operator has worked on the present spec. */
    public boolean isAnswered() {
        return state.generation().equals(Optional.of(progress().generation()));
    }

    /** Returns what the planners need of it. */
    public Request toPlan(Instant now) {
        // the time of a promotion is stored, so that a restart does not begin the wait for the failed primary again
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

    /** Returns the runs that any request of this pod has noted, because one may rest while another one joins the server. */
    public Set<ServerRun> runsOfPod(List<MaintenanceRequest> all) {
        return all.stream()
                .filter(other -> pod().equals(other.pod()))
                .flatMap(other -> other.state().run().stream())
                .collect(Collectors.toSet());
    }
}
