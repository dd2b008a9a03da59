package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Admission;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the other NodeMaintenances of a cluster, and how each relates to the one that is being decided. */
final class PeerReader {
    private final PodRecords records;
    private final MaintenanceRequest self;
    private final List<MaintenanceRequest> all;
    private final Map<String, PodFacts> pods;
    private final ClusterView view;
    private final Set<String> withoutTurn;
    private final Optional<MaintenanceRequest> ownWorker;

    private final Map<String, NodeId> nodes = new HashMap<>();

    /** @param withoutTurn the automatic maintenances whose pods have been away for too long to be waited for */
    PeerReader(
            MaintenanceRequest self,
            List<MaintenanceRequest> all,
            Map<String, PodFacts> pods,
            PodRecords records,
            ClusterView view,
            Set<String> withoutTurn) {
        this.records = records;
        this.self = self;
        this.all = all;
        this.pods = pods;
        this.view = view;
        this.withoutTurn = withoutTurn;
        this.ownWorker = self.owner();
        view.all().forEach(m -> m.pod().ifPresent(pod -> nodes.putIfAbsent(pod.name(), m.id())));
    }

    List<Peer> read() {
        List<MaintenanceRequest> others = all.stream()
                .filter(m -> !m.isOfWorker() && !m.uid().equals(self.uid()))
                .filter(m -> isOfOwnPod(m) ? concernsOwnPod(m) : isOfCluster(m))
                .toList();
        Set<String> started =
                others.stream().filter(this::hasBegun).map(m -> m.root().uid()).collect(Collectors.toSet());
        Stream<Peer> pending = all.stream()
                .filter(m -> m.isOfWorker() && m.holds() && !self.isPartOf(m))
                .flatMap(worker -> pending(worker, started.contains(worker.uid())));
        return Stream.of(
                        others.stream()
                                .map(m -> peer(m, started.contains(m.root().uid()))),
                        pending,
                        leavingWithoutMaintenance())
                .flatMap(peers -> peers)
                .toList();
    }

    /** A request that has not been admitted only keeps the pod from going home, and from taking its role back. */
    private boolean concernsOwnPod(MaintenanceRequest m) {
        Stage stage = m.stage();
        if (records.awaitsAdmission(m)) {
            return isLeaving(m, stage);
        }
        return m.holds() || (records.of(m).isPresent() && !m.wants() && stage != Stage.ENDED);
    }

    private boolean goesBeforeReturnOf(MaintenanceRequest m) {
        return !self.wants()
                || (records.presence(self) == Presence.HERE
                        && (records.awaitsAdmission(self)
                                || records.admission(m).superseded()));
    }

    /** No server knows a pod that has lost its data until its maintenance has introduced it. */
    private boolean isOfCluster(MaintenanceRequest m) {
        Stream<NodeId> recorded = placement(m).stream().flatMap(p -> p.positions().keySet().stream());
        return Stream.concat(node(m).stream(), recorded)
                .anyMatch(id -> view.member(id).isPresent());
    }

    /** Returns the requests that no peer stands for yet: a drain that has just begun, and a worker that is to take this very pod in. */
    private Stream<Peer> leavingWithoutMaintenance() {
        Optional<String> home = ownWorker.map(worker -> worker.spec().getNodeName());
        return pods.values().stream()
                .filter(p -> home.isPresent() && nodes.containsKey(p.name()) && !p.terminating())
                .filter(p ->
                        p.kubernetesNode().isPresent() && !p.kubernetesNode().equals(home) && isToLeave(p))
                .map(p -> new Peer(
                        p.kubernetesNode().orElseThrow(),
                        p.name(),
                        Optional.empty(),
                        Optional.empty(),
                        Set.of(Peer.Is.LEAVING, Peer.Is.SETTLED)));
    }

    private boolean isToLeave(PodFacts pod) {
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
                        .filter(request -> request.kind() == LeaveRequest.Kind.Drain)
                        .isPresent();
    }

    /** Returns the pods of a worker's maintenance that have no NodeMaintenance of their own yet. */
    private Stream<Peer> pending(MaintenanceRequest worker, boolean started) {
        Set<String> created = all.stream()
                .filter(part -> part.isPartOf(worker))
                .map(MaintenanceRequest::pod)
                .collect(Collectors.toSet());
        Set<Peer.Is> is = Peer.Is.of(Map.of(
                Peer.Is.WANTING,
                true,
                Peer.Is.EARLIER,
                earlier(worker),
                Peer.Is.LEAVING,
                !worker.stage().settled(),
                Peer.Is.STARTED,
                started,
                Peer.Is.SETTLED,
                worker.stage().settled()));
        return pods.values().stream()
                .filter(p -> p.kubernetesNode().equals(Optional.of(worker.spec().getNodeName())))
                .map(PodFacts::name)
                .filter(pod -> nodes.containsKey(pod)
                        && !created.contains(pod)
                        && !pod.equals(self.pod())
                        && covers(worker, pod))
                .map(pod -> new Peer(worker.name(), pod, Optional.of(nodes.get(pod)), Optional.empty(), is));
    }

    /** An automatic maintenance leaves out the pods that have not opted in. */
    private static boolean covers(MaintenanceRequest worker, String pod) {
        return !worker.automatic()
                || !worker.isAnswered()
                || worker.progress().pending().contains(pod);
    }

    private Peer peer(MaintenanceRequest m, boolean started) {
        Optional<MaintenanceRequest> worker = m.owner();
        Stage stage = m.stage();
        boolean sibling = ownWorker.filter(own -> m.isPartOf(own)).isPresent();
        boolean hasTurn = !sibling && hasTurn(m, stage);
        boolean settled = isSettled(m, stage, sibling);
        boolean left = m.wants() && records.presence(m) != Presence.HERE;
        boolean queuedOnPod = isOfOwnPod(m) && records.awaitsAdmission(m);
        boolean yields = left && isOfOwnPod(m) && goesBeforeReturnOf(m);
        // the stage of a pod that has left says nothing about the pods that remain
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
                Map.entry(Peer.Is.EARLIER, goesFirst(m)),
                Map.entry(Peer.Is.BEGUN, hasBegun(m)),
                Map.entry(Peer.Is.SETTLED, settled),
                Map.entry(Peer.Is.OPENING, isOfOwnPod(m) && opens),
                Map.entry(Peer.Is.RELEASED, released),
                Map.entry(Peer.Is.SIBLING, sibling),
                Map.entry(Peer.Is.STARTED, started),
                Map.entry(Peer.Is.ALONE, m.isOfSinglePod()),
                Map.entry(Peer.Is.HAS_TURN, hasTurn),
                // an update goes on only when its last pod serves again, so that a bad one stops at its first pod
                Map.entry(
                        Peer.Is.EXCLUSIVE,
                        (hasTurn && self.isUpdate()) || (!settled && (movedSlots(m) || beganInOwnShard(m)))),
                Map.entry(Peer.Is.ENTERING, stage == Stage.ENTERING && !left),
                Map.entry(Peer.Is.AWAY, isAway(m) || yields),
                Map.entry(Peer.Is.LEAVING, !left && !sibling && isLeaving(m, stage)),
                Map.entry(
                        Peer.Is.HOMEWARD,
                        left && !yields && records.presence(m) == Presence.GOING_HOME && !stage.stalled()),
                Map.entry(Peer.Is.REJOINING, !stage.stalled() && isRejoining(m))));
        // the pod may have moved before its request was admitted; nodeName cannot change
        Optional<String> serviced = worker.map(o -> o.spec().getNodeName())
                .or(() -> records.admission(m).worker());
        return new Peer(m.name(), m.pod(), node(m), serviced, is);
    }

    private boolean isSettled(MaintenanceRequest m, Stage stage, boolean sibling) {
        boolean aboutToReturn = sibling && stage.servesNothing() && returns(m) && records.presence(m) == Presence.HERE;
        // an update may wait for a pod that cannot be restored, which must not hold up evictions as well
        boolean queuedUpdate = m.isUpdate() && !self.isUpdate() && stage == Stage.QUEUED && !hasBegun(m);
        // a primary may be waiting for this very replica to leave their worker, or to return to service
        boolean awaitsOwnPod =
                (sibling || !self.wants()) && stage == Stage.COPYING && self.automatic() && isPrimaryOfOwnPod(m);
        return isOfOwnPod(m) || queuedUpdate || awaitsOwnPod || (stage.settled() && !aboutToReturn);
    }

    private boolean isPrimaryOfOwnPod(MaintenanceRequest m) {
        return view.ofPod(self.pod())
                .flatMap(Member::primary)
                .filter(id -> node(m).equals(Optional.of(id)))
                .isPresent();
    }

    /** A pod that cannot be restored holds up only updates, and only if its own update may be the cause. */
    private boolean hasTurn(MaintenanceRequest m, Stage stage) {
        boolean stuck = stage == Stage.RETURN_STALLED && !(self.isUpdate() && m.isUpdate() && failsToReplicate(m));
        return self.automatic()
                && m.automatic()
                && hasBegun(m)
                && stage != Stage.POSTPONED
                && !(isAway(m) && (self.isUpdate() || isReady(m, stage)))
                && !stuck
                && !withoutTurn.contains(m.uid());
    }

    private boolean isReady(MaintenanceRequest m, Stage stage) {
        return stage.settled()
                && Optional.ofNullable(pods.get(m.pod()))
                        .filter(PodFacts::ready)
                        .isPresent();
    }

    private boolean isAway(MaintenanceRequest m) {
        return m.wants() && records.servesElsewhere(m);
    }

    private boolean isRejoining(MaintenanceRequest m) {
        boolean empty = node(m).flatMap(view::member)
                .map(node -> node.reachable() && node.role() == Role.PRIMARY && !node.voter())
                .orElseGet(() -> Optional.ofNullable(pods.get(m.pod()))
                        .filter(PodFacts::running)
                        .isPresent());
        return empty
                && records.presence(m) != Presence.HERE
                && !m.spec().isSkipShardsRestore()
                && view.voters().anyMatch(primary -> primary.slots().equals(recordedSlots(m)))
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
                        Admission.sole(placement.machine())));
    }

    private boolean isChangedByOthers(MaintenanceRequest m) {
        return snapshot(m)
                .flatMap(PeerReader::recorded)
                .map(recorded -> new ChangesByOthers(view, recorded, m.runsOfPod(all), Set.of(), SlotRanges.NONE))
                .filter(changes ->
                        node(m).flatMap(view::member).filter(changes::concern).isPresent())
                .isPresent();
    }

    /**
     * A released pod counts until the drain has repeated its eviction. An update does not count: it goes on only when its last pod is
     * restored, and only its first pod could wait for the return of others.
     */
    private boolean isLeaving(MaintenanceRequest m, Stage stage) {
        boolean asked = Optional.ofNullable(pods.get(m.pod()))
                .flatMap(pod -> pod.leave().request())
                .isPresent();
        boolean awaitsEviction =
                asked && stage.servesNothing() && m.requestedBy().isPresent();
        return m.holds() && m.root().wants() && !m.isUpdate() && (!stage.settled() || awaitsEviction);
    }

    /** Returns whether the other one is first in the one order of a cluster: by {@link #rank}, and then by age. */
    private boolean goesFirst(MaintenanceRequest m) {
        int byRank = Integer.compare(rank(m), rank(self));
        return byRank == 0 ? !isAway(self) && earlier(m) : byRank < 0;
    }

    /** A pod that joins its shard again is first, because the others may wait for its copy. One that is closed to go home is last. */
    private int rank(MaintenanceRequest m) {
        if (isAway(m)) {
            return 0;
        }
        return records.presence(m) == Presence.GOING_HOME ? 2 : 1;
    }

    /** No node can replicate from a primary that is down. */
    private boolean failsToReplicate(MaintenanceRequest m) {
        return node(m).flatMap(view::member)
                .filter(node -> node.reachable()
                        && (node.voter()
                                || node.receivesStream()
                                || node.primary()
                                        .flatMap(view::member)
                                        .filter(view::down)
                                        .isPresent()))
                .isEmpty();
    }

    /** A maintenance of the same pod is part of the same activation, and is not waited for. */
    private boolean hasBegun(MaintenanceRequest m) {
        boolean marked =
                Optional.ofNullable(pods.get(m.pod())).flatMap(PodFacts::mark).isPresent();
        return !isOfOwnPod(m) && (marked || records.of(m).isPresent());
    }

    /** The maintenance of a worker's pod is as old as that of the worker. */
    private boolean earlier(MaintenanceRequest m) {
        int age = MaintenanceRequest.OLDEST_FIRST.compare(m.root(), ownWorker.orElse(self));
        return (age == 0 ? orderOfSiblings().compare(m, self) : age) < 0;
    }

    /** Pods return in reverse order, so that each finds its shard as it left it. Slots return last, because they take long. */
    private Comparator<MaintenanceRequest> orderOfSiblings() {
        return Comparator.comparing((MaintenanceRequest m) -> !returns(m))
                .thenComparing(m -> returns(m) && movedSlots(m))
                .thenComparing(m -> returns(m) ? -m.origin().turn() : m.origin().turn())
                .thenComparing(MaintenanceRequest::uid);
    }

    private boolean returns(MaintenanceRequest m) {
        return !m.wants() || (!m.root().wants() && !m.root().dryRun());
    }

    private boolean movedSlots(MaintenanceRequest m) {
        return snapshot(m).filter(s -> !s.transfers().isEmpty()).isPresent();
    }

    /** The view does not show this once a spare has replaced one of the two nodes. */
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
