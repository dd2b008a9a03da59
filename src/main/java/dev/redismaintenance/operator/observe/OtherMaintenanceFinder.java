package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.ObservedServerProcess;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.PodWorkerPresence;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.SnapshotUse;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the other maintenances of the same Redis cluster, so that one maintenance can tell whether it has to wait for
 * them. Each is described as a {@link Peer}.
 */
final class OtherMaintenanceFinder {
    private final LiveSnapshotIndex records;
    private final MaintenanceRequest self;
    private final List<MaintenanceRequest> all;
    private final Map<String, PodFacts> pods;
    private final ClusterView view;
    private final DrainActivity drains;
    private final Optional<MaintenanceRequest> ownWorker;

    private final Map<String, NodeId> nodes = new HashMap<>();

    OtherMaintenanceFinder(
            MaintenanceRequest self,
            List<MaintenanceRequest> all,
            Map<String, PodFacts> pods,
            LiveSnapshotIndex records,
            ClusterView view,
            DrainActivity drains) {
        this.records = records;
        this.self = self;
        this.all = all;
        this.pods = pods;
        this.view = view;
        this.drains = drains;
        this.ownWorker = self.owner();
        view.all().forEach(m -> m.pod().ifPresent(pod -> nodes.putIfAbsent(pod.name(), m.id())));
    }

    List<Peer> read() {
        List<MaintenanceRequest> others = Stream.concat(
                        all.stream()
                                .filter(m -> !m.isOfWorker() && !m.uid().equals(self.uid()))
                                .filter(m -> isOfOwnPod(m) ? concernsOwnPod(m) : isOfCluster(m)),
                        all.stream()
                                .filter(m -> m.isOfWorker() && m.holds() && !self.isPartOf(m))
                                .flatMap(this::pending))
                .toList();
        MaintenanceOrder order = new MaintenanceOrder(
                Stream.concat(Stream.of(self), others.stream()).toList(), records, pods, drains);
        return Stream.concat(
                        others.stream().map(m -> m.isSaved() ? peer(m, order) : pendingPeer(m, order)),
                        stoppingWithoutMaintenance())
                .toList();
    }

    /**
     * Returns whether this maintenance has to consider {@code m}, a second maintenance of the same pod. If {@code m}
     * has not begun, it matters only while it is about to stop the pod. Restoring the pod's role, or moving the pod
     * back to its worker, would then be wasted.
     */
    private boolean concernsOwnPod(MaintenanceRequest m) {
        MaintenanceStage stage = m.stage();
        if (records.awaitsAdmission(m)) {
            return isAboutToStop(m, stage);
        }
        return m.holds() || (records.of(m).isPresent() && !m.wants() && stage != MaintenanceStage.ENDED);
    }

    private boolean goesBeforeReturnOf(MaintenanceRequest m) {
        return !self.wants()
                || (records.presence(self) == PodWorkerPresence.HERE
                        && (records.awaitsAdmission(self)
                                || records.admission(m).superseded()));
    }

    /**
     * Returns whether the maintenance request is for a pod of this cluster. No server knows a pod that has restarted
     * without its data, so the nodes that the request recorded at its start are checked too.
     */
    private boolean isOfCluster(MaintenanceRequest m) {
        Stream<NodeId> recorded = placement(m).stream().flatMap(p -> p.positions().keySet().stream());
        return Stream.concat(node(m).stream(), recorded)
                .anyMatch(id -> view.member(id).isPresent());
    }

    /**
     * Returns the pods on other workers that are about to stop but have no NodeMaintenance yet, for example because a
     * drain has just begun. This includes the own pod if it has moved to a worker that is now going into maintenance
     * too.
     */
    private Stream<Peer> stoppingWithoutMaintenance() {
        Optional<String> home = ownWorker.map(worker -> worker.spec().getNodeName());
        return pods.values().stream()
                .filter(p -> home.isPresent() && nodes.containsKey(p.name()) && !p.terminating())
                .filter(p ->
                        p.kubernetesNode().isPresent() && !p.kubernetesNode().equals(home) && isToStop(p))
                .map(p -> new Peer(
                        p.kubernetesNode().orElseThrow(),
                        p.name(),
                        Optional.empty(),
                        Optional.empty(),
                        Set.of(Peer.Is.LEAVING, Peer.Is.SETTLED, Peer.Is.BARE_DRAIN)));
    }

    private boolean isToStop(PodFacts pod) {
        Optional<MaintenanceRequest> worker = all.stream()
                .filter(m -> m.holds()
                        && pod.kubernetesNode().orElseThrow().equals(m.spec().getNodeName()))
                .findFirst();
        if (worker.isPresent()) {
            boolean hasBegun = all.stream()
                    .filter(part -> part.isPartOf(worker.get()))
                    .anyMatch(m -> m.pod().equals(pod.name()));
            return pod.name().equals(self.pod())
                    && !hasBegun
                    && covers(worker.get(), pod.name())
                    && !worker.get().stage().settled();
        }
        return pod.nodeClosed()
                && pod.leave()
                        .request()
                        .filter(request -> request.kind() == StopRequest.Kind.Drain)
                        .isPresent();
    }

    /** Returns the requests for the pods of a worker that have no NodeMaintenance of their own yet. */
    private Stream<MaintenanceRequest> pending(MaintenanceRequest worker) {
        Set<String> created = all.stream()
                .filter(part -> part.isPartOf(worker))
                .map(MaintenanceRequest::pod)
                .collect(Collectors.toSet());
        return pods.values().stream()
                .filter(p -> p.kubernetesNode().equals(worker.worker()))
                .map(PodFacts::name)
                .filter(pod -> nodes.containsKey(pod)
                        && !created.contains(pod)
                        && !pod.equals(self.pod())
                        && covers(worker, pod))
                .map(worker::forPod);
    }

    private Peer pendingPeer(MaintenanceRequest m, MaintenanceOrder order) {
        Set<Peer.Is> is = Set.of(Peer.Is.WANTING, m.root().stage().settled() ? Peer.Is.SETTLED : Peer.Is.LEAVING);
        return new Peer(m.root().name(), m.pod(), node(m), Optional.empty(), order.place(m, self, is, true));
    }

    /**
     * Returns whether the worker's maintenance includes the pod. An automatic maintenance skips the pods that have not
     * opted in.
     */
    private static boolean covers(MaintenanceRequest worker, String pod) {
        return !worker.automatic()
                || !worker.isAnswered()
                || worker.progress().pending().contains(pod);
    }

    private Peer peer(MaintenanceRequest m, MaintenanceOrder order) {
        Optional<MaintenanceRequest> worker = m.owner();
        MaintenanceStage stage = m.stage();
        boolean sibling = ownWorker.filter(own -> m.isPartOf(own)).isPresent();
        boolean settled = isSettled(m, stage, sibling);
        boolean left = m.wants() && records.presence(m) != PodWorkerPresence.HERE;
        boolean queuedOnPod = isOfOwnPod(m) && records.awaitsAdmission(m);
        boolean yields = left && isOfOwnPod(m) && goesBeforeReturnOf(m);
        // Find out whether the operator has allowed the other maintenance's worker to shut down. If the pod has left
        // that worker, only the worker's own NodeMaintenance can tell, because other pods may still be there.
        boolean released = (m.is(Fact.LEFT) ? m.root() : m).releases()
                && m.wants()
                && m.root().wants();
        boolean opens = !m.wants()
                && !m.dryRun()
                && !stage.stalled()
                && !m.is(Fact.RESTORED)
                && m.spec().isSkipShardsRestore();
        Set<Peer.Is> is = Peer.Is.of(Map.ofEntries(
                Map.entry(Peer.Is.WANTING, m.holds() && !queuedOnPod),
                // Two maintenances of the same pod restore the same recorded roles, so neither waits for the other.
                Map.entry(Peer.Is.BEGUN, !isOfOwnPod(m) && records.hasBegun(m)),
                Map.entry(Peer.Is.SETTLED, settled),
                Map.entry(Peer.Is.OPENING, isOfOwnPod(m) && opens),
                Map.entry(Peer.Is.RELEASED, released),
                Map.entry(Peer.Is.SIBLING, sibling),
                Map.entry(Peer.Is.ALONE, m.isOfSinglePod()),
                Map.entry(Peer.Is.EXCLUSIVE, !settled && (records.movedSlots(m) || beganInOwnShard(m))),
                Map.entry(Peer.Is.ENTERING, stage == MaintenanceStage.ENTERING && !left),
                Map.entry(Peer.Is.AWAY, records.isAway(m) || yields),
                Map.entry(Peer.Is.LEAVING, !left && !sibling && isAboutToStop(m, stage)),
                Map.entry(
                        Peer.Is.HOMEWARD,
                        left && !yields && records.presence(m) == PodWorkerPresence.GOING_HOME && !stage.stalled()),
                Map.entry(Peer.Is.REJOINING, !stage.stalled() && isRejoining(m))));
        // Find the worker that the other maintenance services. Prefer the immutable nodeName of its owner. The recorded
        // worker can be another one, if the pod had moved before that maintenance began.
        Optional<String> serviced = worker.map(o -> o.spec().getNodeName())
                .or(() -> records.admission(m).worker());
        return new Peer(m.name(), m.pod(), node(m), serviced, order.place(m, self, is, replicates(m)));
    }

    private boolean isSettled(MaintenanceRequest m, MaintenanceStage stage, boolean sibling) {
        boolean aboutToReturn =
                sibling && stage.servesNothing() && m.returns() && records.presence(m) == PodWorkerPresence.HERE;
        // An eviction does not wait for a rolling update that is itself still waiting to begin. That update may be
        // stuck behind a broken pod, which would then block drains as well.
        boolean queuedUpdate =
                m.isUpdate() && !self.isUpdate() && stage == MaintenanceStage.QUEUED && !records.hasBegun(m);
        // Avoid a deadlock: the other pod may be a primary that waits for this replica to move to another worker or to
        // return to service. This replica's maintenance then does not wait for that primary.
        boolean awaitsReplica = stage == MaintenanceStage.COPYING
                && awaitedReplicas(sibling).anyMatch(replica -> isPrimaryOf(replica, m));
        return isOfOwnPod(m) || queuedUpdate || awaitsReplica || (stage.settled() && !aboutToReturn);
    }

    /**
     * Returns the maintenances of the replicas whose waiting primaries this maintenance ignores, to avoid a deadlock.
     * While this pod returns to service, these are all returning pods. Example: primary A waits for its replica a, and
     * B for b. If a waited for B's maintenance and b for A's, none would proceed.
     */
    private Stream<MaintenanceRequest> awaitedReplicas(boolean sibling) {
        if (!self.wants()) {
            return Stream.concat(Stream.of(self), all.stream().filter(m -> !m.isOfWorker() && m.returns()));
        }
        return Stream.of(self).filter(own -> sibling && own.automatic());
    }

    private boolean isPrimaryOf(MaintenanceRequest replica, MaintenanceRequest m) {
        return view.ofPod(replica.pod())
                .flatMap(Member::primary)
                .filter(id -> node(m).equals(Optional.of(id)))
                .isPresent();
    }

    private boolean isRejoining(MaintenanceRequest m) {
        boolean empty = node(m).flatMap(view::member)
                .map(node -> node.reachable() && node.emptyPrimary())
                .orElseGet(() -> Optional.ofNullable(pods.get(m.pod()))
                        .filter(PodFacts::running)
                        .isPresent());
        // Find the slots of the node's own shard. An empty primary that was only lent to a shard when its role was
        // recorded has no shard of its own.
        SlotRanges home =
                placement(m).map(p -> p.asOf(view).shardSlots(p.node())).orElse(SlotRanges.NONE);
        return empty
                && (records.presence(m) != PodWorkerPresence.HERE || !m.wants())
                && !m.spec().isSkipShardsRestore()
                && view.voters().anyMatch(primary -> primary.slots().equals(home))
                && !isChangedByOthers(m);
    }

    private static Optional<Recorded> recorded(Snapshot s) {
        return s.placement()
                .map(placement -> new Recorded(
                        s.name(),
                        placement,
                        s.loans(),
                        true,
                        Optional.empty(),
                        s.transfers(),
                        s.predecessors(),
                        false,
                        SnapshotUse.sole(placement.machine())));
    }

    /**
     * Returns whether a person or another operator has changed the role of the request's node, or has removed the node
     * from the cluster. The servers no longer list a removed node, so that case is read from the maintenance's
     * annotation.
     */
    private boolean isChangedByOthers(MaintenanceRequest m) {
        boolean removed =
                m.runsOfPod(all).stream().anyMatch(run -> run.standing() == ObservedServerProcess.Standing.REMOVED);
        return removed
                || snapshot(m)
                        .flatMap(OtherMaintenanceFinder::recorded)
                        .map(recorded ->
                                new ChangesByOthers(view, recorded, m.runsOfPod(all), Set.of(), SlotRanges.NONE))
                        .filter(changes -> node(m).flatMap(view::member)
                                .filter(changes::concern)
                                .isPresent())
                        .isPresent();
    }

    /**
     * Returns whether the request's pod is about to stop, in which case other pods postpone their return to service.
     * That lasts until the drain has retried its eviction. The result is false for a rolling update: it stops a pod
     * only after the previous pod has returned, so postponing that return would block the update.
     */
    private boolean isAboutToStop(MaintenanceRequest m, MaintenanceStage stage) {
        boolean asked = Optional.ofNullable(pods.get(m.pod()))
                .flatMap(pod -> pod.leave().request())
                .isPresent();
        boolean awaitsEviction =
                asked && stage.servesNothing() && m.requestedBy().isPresent();
        return m.holds() && m.root().wants() && !m.isUpdate() && (!stage.settled() || awaitsEviction);
    }

    /**
     * Returns whether the node works as the primary or as a connected replica of its shard. The result is also true for
     * a running node whose primary is down, because the broken link is not that node's fault.
     */
    private boolean replicates(MaintenanceRequest m) {
        Optional<Member> node = node(m).flatMap(view::member).filter(Member::reachable);
        Stream<Member> primaries = Stream.concat(
                node.flatMap(Member::primary).flatMap(view::member).stream(), view.ownersOf(recordedSlots(m)).stream());
        boolean runs = node.isPresent()
                || Optional.ofNullable(pods.get(m.pod()))
                        .filter(PodFacts::ready)
                        .isPresent();
        return node.filter(found -> found.voter() || found.receivesStream()).isPresent()
                || (runs && primaries.anyMatch(view::down));
    }

    /**
     * Returns whether the nodes of the two maintenances were in the same shard when their maintenances began. The
     * current roles cannot tell, because the operator may have replaced one of them with a node from elsewhere.
     */
    private boolean beganInOwnShard(MaintenanceRequest m) {
        return recordedSlots(m).intersects(recordedSlots(self));
    }

    private SlotRanges recordedSlots(MaintenanceRequest m) {
        return placement(m).map(p -> p.shardSlots(p.node())).orElse(SlotRanges.NONE);
    }

    private Optional<NodeId> node(MaintenanceRequest m) {
        return Optional.ofNullable(nodes.get(m.pod())).or(() -> placement(m).map(Placement::node));
    }

    private Optional<Placement> placement(MaintenanceRequest m) {
        return snapshot(m).flatMap(Snapshot::placement);
    }

    private Optional<Snapshot> snapshot(MaintenanceRequest m) {
        return records.of(m).map(LiveSnapshot::snapshot);
    }

    private boolean isOfOwnPod(MaintenanceRequest m) {
        return m.pod().equals(self.pod());
    }
}
