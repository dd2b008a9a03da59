package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.operator.resource.RunNotes;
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
    private final NodeMaintenance self;
    private final List<NodeMaintenance> all;
    private final Map<String, PodFacts> pods;
    private final ClusterView view;
    private final Set<String> withoutTurn;
    private final Optional<NodeMaintenance> ownWorker;

    private final Map<String, NodeId> nodes = new HashMap<>();

    /** @param withoutTurn the automatic maintenances whose pods have been away for too long to be waited for */
    PeerReader(
            NodeMaintenance self,
            List<NodeMaintenance> all,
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
        this.ownWorker = Children.owner(self, all);
        view.all().forEach(m -> m.pod().ifPresent(pod -> nodes.putIfAbsent(pod.name(), m.id())));
    }

    List<Peer> read() {
        List<NodeMaintenance> others = all.stream()
                .filter(m -> !Intent.hasNodeName(m) && !uid(m).equals(uid(self)))
                .filter(m -> isOfOwnPod(m) ? concernsOwnPod(m) : isOfCluster(m))
                .toList();
        Set<String> started =
                others.stream().filter(this::hasBegun).map(m -> uid(request(m))).collect(Collectors.toSet());
        Stream<Peer> pending = all.stream()
                .filter(m -> Intent.hasNodeName(m) && ProgressReader.holds(m) && !Children.ownedBy(self, m))
                .flatMap(worker -> pending(worker, started.contains(uid(worker))));
        return Stream.of(
                        others.stream().map(m -> peer(m, started.contains(uid(request(m))))),
                        pending,
                        leavingWithoutMaintenance())
                .flatMap(peers -> peers)
                .toList();
    }

    /** A request that has not been admitted only keeps the pod from going home, and from taking its role back. */
    private boolean concernsOwnPod(NodeMaintenance m) {
        Stage stage = ProgressReader.of(m);
        if (records.awaitsAdmission(m)) {
            return isLeaving(m, stage);
        }
        return ProgressReader.holds(m) || (records.of(m).isPresent() && !Intent.wants(m) && stage != Stage.ENDED);
    }

    private boolean goesBeforeReturnOf(NodeMaintenance m) {
        return !Intent.wants(self)
                || (records.presence(self) == Presence.HERE
                        && (records.awaitsAdmission(self)
                                || records.admission(m).superseded()));
    }

    /** No server knows a pod that has lost its data until its maintenance has introduced it. */
    private boolean isOfCluster(NodeMaintenance m) {
        Stream<NodeId> recorded = placement(m).stream().flatMap(p -> p.positions().keySet().stream());
        return Stream.concat(node(m).stream(), recorded)
                .anyMatch(id -> view.member(id).isPresent());
    }

    /** Returns the requests that no peer stands for yet: a drain that has just begun, and a worker that is to take this very pod in. */
    private Stream<Peer> leavingWithoutMaintenance() {
        Optional<String> home = ownWorker.map(worker -> worker.getSpec().getNodeName());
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
        Optional<NodeMaintenance> worker = all.stream()
                .filter(m -> ProgressReader.holds(m)
                        && pod.kubernetesNode().orElseThrow().equals(m.getSpec().getNodeName()))
                .findFirst();
        if (worker.isPresent()) {
            boolean hasBegun = Children.of(worker.get(), all).stream().anyMatch(m -> pod(m).equals(pod.name()));
            return pod.name().equals(pod(self))
                    && !hasBegun
                    && covers(worker.get(), pod.name())
                    && !ProgressReader.of(worker.get()).settled();
        }
        return pod.nodeClosed()
                && pod.leave()
                        .request()
                        .filter(request -> request.kind() == LeaveRequest.Kind.Drain)
                        .isPresent();
    }

    /** Returns the pods of a worker's maintenance that have no NodeMaintenance of their own yet. */
    private Stream<Peer> pending(NodeMaintenance worker, boolean started) {
        Set<String> created =
                Children.of(worker, all).stream().map(PeerReader::pod).collect(Collectors.toSet());
        Set<Peer.Is> is = Peer.Is.of(Map.of(
                Peer.Is.WANTING,
                true,
                Peer.Is.EARLIER,
                earlier(worker),
                Peer.Is.LEAVING,
                !ProgressReader.of(worker).settled(),
                Peer.Is.STARTED,
                started,
                Peer.Is.SETTLED,
                ProgressReader.of(worker).settled()));
        return pods.values().stream()
                .filter(p ->
                        p.kubernetesNode().equals(Optional.of(worker.getSpec().getNodeName())))
                .map(PodFacts::name)
                .filter(pod -> nodes.containsKey(pod)
                        && !created.contains(pod)
                        && !pod.equals(pod(self))
                        && covers(worker, pod))
                .map(pod -> new Peer(
                        worker.getMetadata().getName(), pod, Optional.of(nodes.get(pod)), Optional.empty(), is));
    }

    /** An automatic maintenance leaves out the pods that have not opted in. */
    private static boolean covers(NodeMaintenance worker, String pod) {
        return !Automatic.is(worker)
                || !ProgressReader.answered(worker)
                || ProgressReader.record(worker).pending().contains(pod);
    }

    private Peer peer(NodeMaintenance m, boolean started) {
        Optional<NodeMaintenance> worker = Children.owner(m, all);
        Stage stage = ProgressReader.of(m);
        boolean sibling = ownWorker.filter(own -> Children.ownedBy(m, own)).isPresent();
        boolean hasTurn = !sibling && hasTurn(m, stage);
        boolean settled = isSettled(m, stage, sibling);
        boolean left = Intent.wants(m) && records.presence(m) != Presence.HERE;
        boolean queuedOnPod = isOfOwnPod(m) && records.awaitsAdmission(m);
        boolean yields = left && isOfOwnPod(m) && goesBeforeReturnOf(m);
        // the stage of a pod that has left says nothing about the pods that remain
        boolean released = ProgressReader.releases(ProgressReader.is(m, Fact.LEFT) ? request(m) : m)
                && Intent.wants(m)
                && Intent.wants(request(m));
        boolean skips = m.getSpec().isSkipShardsRestore();
        Set<Peer.Is> is = Peer.Is.of(Map.ofEntries(
                Map.entry(Peer.Is.WANTING, ProgressReader.holds(m) && !queuedOnPod),
                Map.entry(Peer.Is.EARLIER, goesFirst(m)),
                Map.entry(Peer.Is.BEGUN, hasBegun(m)),
                Map.entry(Peer.Is.SETTLED, settled),
                Map.entry(Peer.Is.OPENING, isOfOwnPod(m) && ProgressReader.restores(m) && skips),
                Map.entry(Peer.Is.RELEASED, released),
                Map.entry(Peer.Is.SIBLING, sibling),
                Map.entry(Peer.Is.STARTED, started),
                Map.entry(Peer.Is.ALONE, Automatic.ofSinglePod(m)),
                Map.entry(Peer.Is.HAS_TURN, hasTurn),
                // an update goes on only when its last pod serves again, so that a bad one stops at its first pod
                Map.entry(
                        Peer.Is.EXCLUSIVE,
                        (hasTurn && isUpdate(self)) || (!settled && (movedSlots(m) || beganInOwnShard(m)))),
                Map.entry(Peer.Is.ENTERING, stage == Stage.ENTERING && !left),
                Map.entry(Peer.Is.AWAY, isAway(m) || yields),
                Map.entry(Peer.Is.LEAVING, !left && !sibling && isLeaving(m, stage)),
                Map.entry(
                        Peer.Is.HOMEWARD,
                        left && !yields && records.presence(m) == Presence.GOING_HOME && !stage.stalled()),
                Map.entry(Peer.Is.REJOINING, !stage.stalled() && isRejoining(m))));
        // the pod may have moved before its request was admitted; nodeName cannot change
        Optional<String> serviced = worker.map(o -> o.getSpec().getNodeName())
                .or(() -> records.admission(m).worker());
        return new Peer(m.getMetadata().getName(), pod(m), node(m), serviced, is);
    }

    private boolean isSettled(NodeMaintenance m, Stage stage, boolean sibling) {
        boolean aboutToReturn = sibling && stage.servesNothing() && returns(m) && records.presence(m) == Presence.HERE;
        // an update may wait for a pod that cannot be restored, which must not hold up evictions as well
        boolean queuedUpdate = isUpdate(m) && !isUpdate(self) && stage == Stage.QUEUED && !hasBegun(m);
        // a primary may be waiting for this very replica to leave their worker, or to return to service
        boolean awaitsOwnPod = (sibling || !Intent.wants(self))
                && stage == Stage.COPYING
                && Automatic.is(self)
                && isPrimaryOfOwnPod(m);
        return isOfOwnPod(m) || queuedUpdate || awaitsOwnPod || (stage.settled() && !aboutToReturn);
    }

    private boolean isPrimaryOfOwnPod(NodeMaintenance m) {
        return view.ofPod(pod(self))
                .flatMap(Member::primary)
                .filter(id -> node(m).equals(Optional.of(id)))
                .isPresent();
    }

    /** A pod that cannot be restored holds up only updates, and only if its own update may be the cause. */
    private boolean hasTurn(NodeMaintenance m, Stage stage) {
        boolean stuck = stage == Stage.RETURN_STALLED && !(isUpdate(self) && isUpdate(m) && failsToReplicate(m));
        return Automatic.is(self)
                && Automatic.is(m)
                && hasBegun(m)
                && stage != Stage.POSTPONED
                && !(isAway(m) && (isUpdate(self) || isReady(m, stage)))
                && !stuck
                && !withoutTurn.contains(uid(m));
    }

    private boolean isReady(NodeMaintenance m, Stage stage) {
        return stage.settled()
                && Optional.ofNullable(pods.get(pod(m))).filter(PodFacts::ready).isPresent();
    }

    private boolean isAway(NodeMaintenance m) {
        return Intent.wants(m) && records.servesElsewhere(m);
    }

    private boolean isRejoining(NodeMaintenance m) {
        boolean empty = node(m).flatMap(view::member)
                .map(node -> node.reachable() && node.role() == Role.PRIMARY && !node.voter())
                .orElseGet(() -> Optional.ofNullable(pods.get(pod(m)))
                        .filter(PodFacts::running)
                        .isPresent());
        return empty
                && records.presence(m) != Presence.HERE
                && !m.getSpec().isSkipShardsRestore()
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

    private boolean isChangedByOthers(NodeMaintenance m) {
        return snapshot(m)
                .flatMap(PeerReader::recorded)
                .map(recorded -> new ChangesByOthers(view, recorded, RunNotes.ofPod(m, all), Set.of(), SlotRanges.NONE))
                .filter(changes ->
                        node(m).flatMap(view::member).filter(changes::concern).isPresent())
                .isPresent();
    }

    /**
     * A released pod counts until the drain has repeated its eviction. An update does not count: it goes on only when its last pod is
     * restored, and only its first pod could wait for the return of others.
     */
    private boolean isLeaving(NodeMaintenance m, Stage stage) {
        boolean asked = Optional.ofNullable(pods.get(pod(m)))
                .flatMap(pod -> pod.leave().request())
                .isPresent();
        boolean awaitsEviction =
                asked && stage.servesNothing() && Automatic.requestedBy(m).isPresent();
        return ProgressReader.holds(m)
                && Intent.wants(request(m))
                && !isUpdate(m)
                && (!stage.settled() || awaitsEviction);
    }

    /** Returns whether the other one is first in the one order of a cluster: by {@link #rank}, and then by age. */
    private boolean goesFirst(NodeMaintenance m) {
        int byRank = Integer.compare(rank(m), rank(self));
        return byRank == 0 ? !isAway(self) && earlier(m) : byRank < 0;
    }

    /** A pod that joins its shard again is first, because the others may wait for its copy. One that is closed to go home is last. */
    private int rank(NodeMaintenance m) {
        if (isAway(m)) {
            return 0;
        }
        return records.presence(m) == Presence.GOING_HOME ? 2 : 1;
    }

    /** No node can replicate from a primary that is down. */
    private boolean failsToReplicate(NodeMaintenance m) {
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
    private boolean hasBegun(NodeMaintenance m) {
        boolean marked =
                Optional.ofNullable(pods.get(pod(m))).flatMap(PodFacts::mark).isPresent();
        return !isOfOwnPod(m) && (marked || records.of(m).isPresent());
    }

    /** The maintenance of a worker's pod is as old as that of the worker. */
    private boolean earlier(NodeMaintenance m) {
        int age = Children.OLDEST_FIRST.compare(request(m), ownWorker.orElse(self));
        return (age == 0 ? orderOfSiblings().compare(m, self) : age) < 0;
    }

    /** Pods return in reverse order, so that each finds its shard as it left it. Slots return last, because they take long. */
    private Comparator<NodeMaintenance> orderOfSiblings() {
        return Comparator.comparing((NodeMaintenance m) -> !returns(m))
                .thenComparing(m -> returns(m) && movedSlots(m))
                .thenComparing(m -> returns(m) ? -Children.turn(m) : Children.turn(m))
                .thenComparing(PeerReader::uid);
    }

    private boolean returns(NodeMaintenance m) {
        return !Intent.wants(m) || (!Intent.wants(request(m)) && !Intent.dryRun(request(m)));
    }

    private boolean movedSlots(NodeMaintenance m) {
        return snapshot(m).filter(s -> !s.transfers().isEmpty()).isPresent();
    }

    /** The view does not show this once a spare has replaced one of the two nodes. */
    private boolean beganInOwnShard(NodeMaintenance m) {
        return recordedSlots(m).intersects(recordedSlots(self));
    }

    private SlotRanges recordedSlots(NodeMaintenance m) {
        return placement(m).map(p -> p.shardSlots(p.node())).orElse(SlotRanges.NONE);
    }

    private Optional<NodeId> node(NodeMaintenance m) {
        return Optional.ofNullable(nodes.get(pod(m))).or(() -> placement(m).map(Placement::node));
    }

    private Optional<Placement> placement(NodeMaintenance m) {
        return snapshot(m).flatMap(Snapshot::placement);
    }

    private Optional<Snapshot> snapshot(NodeMaintenance m) {
        return records.of(m).map(LiveSnapshot::snapshot);
    }

    /** Returns the maintenance of the worker, or else the given one. */
    private NodeMaintenance request(NodeMaintenance m) {
        return Children.owner(m, all).orElse(m);
    }

    private boolean isOfOwnPod(NodeMaintenance m) {
        return pod(m).equals(pod(self));
    }

    private static boolean isUpdate(NodeMaintenance m) {
        return Automatic.requestedBy(m).equals(Optional.of(LeaveRequest.Kind.Update));
    }

    private static String pod(NodeMaintenance m) {
        return m.getSpec().getPodName();
    }

    private static String uid(NodeMaintenance m) {
        return m.getMetadata().getUid();
    }
}
