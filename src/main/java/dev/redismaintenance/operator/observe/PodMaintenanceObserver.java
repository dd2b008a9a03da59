package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.OtherOperations;
import dev.redismaintenance.gate.Overrides;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.UnlistedPodMessages;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.ServerAbsenceTimers;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.PendingSavesText;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Permissions;
import dev.redismaintenance.plan.PodWorkerPresence;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.RememberedFacts;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.replica.ShardCopies;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects everything that the decision about one pod's maintenance needs. It starts from the state of the cluster,
 * which all maintenances share. It adds the pod, the roles and slots to restore, and the other maintenances.
 */
final class PodMaintenanceObserver {

    private static final Logger LOG = LoggerFactory.getLogger(PodMaintenanceObserver.class);
    private static final Duration FOR_LONG = Duration.ofDays(1);

    private final Sources sources;
    private final Kubernetes kubernetes;
    private final NamespaceMemory memory;
    private final MaintenanceRequest self;
    private final List<MaintenanceRequest> all;
    private final Instant now;
    private final LiveSnapshotIndex records;
    private final Map<String, PodFacts> pods;
    private final Optional<PodFacts> pod;
    /** The current name of the pod, which may have been recreated under another name than the request has. */
    private final String podName;

    private final MemberSearch members;
    private final ConnectionChoice chosen;
    private final ClusterObservation shared;

    /** What an observation is for. */
    enum Purpose {
        MAINTENANCE,
        /** The forecast of a drain that nobody has begun. The forecast does not wait for absent servers. */
        PREVIEW,
        /**
         * The confirmation that a pod may stop. If the pod's server answers, only the pod's shard is queried, so that a
         * slow server of another shard cannot delay the confirmation.
         */
        RELEASE
    }

    /** The dependencies that all observations share. */
    record Sources(
            Kubernetes kubernetes,
            Servers servers,
            ClusterDiscovery discovery,
            RequestedSnapshots requested,
            AnnouncedNames names,
            Purpose purpose) {}

    PodMaintenanceObserver(
            Sources sources,
            NamespaceMemory memory,
            ClusterObservation cluster,
            MaintenanceRequest self,
            List<MaintenanceRequest> all,
            Instant now) {
        this.sources = sources;
        this.kubernetes = sources.kubernetes();
        this.memory = memory;
        this.shared = cluster;
        this.self = self;
        this.all = all;
        this.now = now;
        this.records = cluster.records();
        this.pods = cluster.found().pods();
        this.pod = cluster.podOf(self);
        this.podName = pod.map(PodFacts::name).orElse(self.pod());
        this.members = cluster.members().including(podName);
        this.chosen = members.chosen(podName)
                .filter(own -> !cluster.first().equals(self))
                .orElse(cluster.found().chosen());
    }

    /**
     * @param moving the slot migration that was running before the servers were queried
     * @param preflight whether to ask the servers which commands their ACL denies to the operator
     */
    Observation observe(Optional<SlotsSeen> moving, boolean preflight, ServerAnswerCache answers)
            throws KubernetesException {
        Optional<NodeId> answered = members.report(podName).map(NodeReport::id);
        SnapshotChoice choice = choice(answered).inPod(self.pod(), podName);
        Optional<NodeId> node = answered.or(
                        () -> choice.recorded().map(Recorded::placement).map(Placement::node))
                .or(() -> pod.filter(p -> ReadFailureDiagnosis.needsWitnesses(self, p, members, chosen))
                        .flatMap(p -> UnreachablePodMatcher.nodeOf(p, shared.view(), members.probes())));
        ClusterObservation cluster = shared.including(self, podName, node, memory, now);
        ClusterView view = deletions().withStoppingPods(cluster.view());
        boolean begun = choice.recorded().filter(Recorded::thisActivation).isPresent();
        TargetNode subject = new TargetNode(
                pod.map(p -> withAnnouncedName(p, choice)),
                node,
                trouble(view, node, begun),
                self.worker(),
                podName.equals(self.pod()) ? records.presence(self) : PodWorkerPresence.HERE,
                records.awaitsAdmission(self),
                new StoppedPodFinder(self.namespace(), members, chosen).of(pod, view, pods.values()),
                movesFirst(view, node.flatMap(view::member)));
        // Look for slots that an abandoned migration has left half moved. Skip this when the operator only confirms
        // that a pod may stop: one reading cannot tell an abandoned migration from a running one, and counting the keys
        // may hang on a server that does not answer.
        SlotRanges ours = choice.recorded().map(r -> r.ours(view)).orElse(SlotRanges.NONE);
        SlotRanges left = sources.purpose() == Purpose.RELEASE
                ? SlotRanges.NONE
                : cluster.memory()
                        .leftSlots()
                        .look(view, ours, cluster.endpoints(), sources.servers()::keysInSlot, now);
        SlotsSeen slots =
                moving.map(m -> m.with(left)).orElseGet(() -> memory.workers().seen(self.pod(), left, now));
        List<Snapshot> others = ofOtherPods();
        Situation plain = new Situation(
                view,
                subject,
                otherOperations(cluster, others),
                rights(cluster, choice, preflight, answers),
                slots.with(PendingSavesText.read(self, all).in(view, slots.moving())),
                choice.recorded(),
                RememberedFacts.NOTHING);
        List<Placement> going =
                others.stream().flatMap(s -> s.placement().stream()).toList();
        return new Observation(
                self,
                withDetails(plain, cluster, going, preflight),
                pods,
                cluster.endpoints(),
                records.snapshots().stream()
                        .flatMap(s -> s.placement().stream())
                        .filter(p -> !p.podName().equals(self.pod()))
                        .toList(),
                going,
                others.stream().flatMap(s -> s.loans().stream()).toList(),
                guests(view, others),
                records.ofPod(self.pod()),
                sources.requested().look(self, all),
                members.copies(),
                cluster.found().invalid().or(choice::trouble).or(() -> MissedSnapshot.trouble(self, pod, choice)),
                cluster.memory());
    }

    /**
     * Returns whether a drain wants to evict this replica, and the replica has to move off its primary's worker before
     * it can take over. Checking where the pod can run costs API calls, so it is done only if the maintenance is
     * stalled.
     */
    private boolean movesFirst(ClusterView view, Optional<Member> node) throws KubernetesException {
        boolean drained = pod.flatMap(p -> p.leave().request())
                .filter(request -> request.kind() == StopRequest.Kind.Drain)
                .isPresent();
        return drained
                && self.stage().stalled()
                && node.filter(replica -> ShardCopies.isOnlyBesidePrimary(view, replica))
                        .isPresent()
                && EvictionCandidates.canRunElsewhere(kubernetes, self.namespace(), podName);
    }

    private Situation withDetails(Situation plain, ClusterObservation cluster, List<Placement> going, boolean preflight)
            throws KubernetesException {
        boolean confirms = sources.purpose() == Purpose.RELEASE;
        boolean forced = pod.flatMap(PodFacts::kubernetesNode)
                .filter(memory.drains().forced()::contains)
                .isPresent();
        // Normally a primary waits for a replica that another maintenance keeps out of service. It cannot wait if its
        // worker will shut down anyway, or if the spec has giveUpWhenRefused, which kubectl rladmin and the REST API
        // set.
        boolean cannotWait = forced || self.root().spec().isGiveUpWhenRefused();
        Situation withAway = cannotWait || confirms
                ? plain
                : new UnavailableReplicaFinder(kubernetes, self, pods, going).addTo(plain);
        ServerAbsenceTimers absences = sources.purpose() == Purpose.PREVIEW
                ? new ServerAbsenceTimers(FOR_LONG)
                : cluster.memory().absences();
        Situation s = new AbsentServerObserver(kubernetes, self, members, forced)
                .addTo(withAway, absences, deletions().of(withAway), now);
        if (confirms) {
            return s;
        }
        Situation listed = new DryRunClientReader(sources.servers(), memory.listedClients(), self, now)
                .addTo(AwaitedPauseFinder.addTo(s, kubernetes, self), cluster.endpoints());
        return UsersAndModulesInUse.addTo(listed, sources.servers(), cluster.endpoints(), preflight);
    }

    private PendingDeletionObserver deletions() {
        return new PendingDeletionObserver(kubernetes, self, all, records, pods, now);
    }

    private OtherOperations otherOperations(ClusterObservation cluster, List<Snapshot> others)
            throws KubernetesException {
        ClusterView view = cluster.view();
        List<Peer> peers = new OtherMaintenanceFinder(
                        self, all, pods, records, view, memory.drains().activity())
                .read().stream()
                        .map(p -> p.podName().equals(self.pod()) ? p.ofPod(podName) : p)
                        .toList();
        Set<NodeId> lent = others.stream()
                .flatMap(s -> s.loans().stream())
                .map(Loan::spare)
                .collect(Collectors.toSet());
        Stream<String> recorded = records.live()
                .flatMap(s -> s.placement().stream())
                .map(p -> p.podName().equals(self.pod()) ? podName : p.podName());
        Set<String> serviced = Stream.concat(
                        pods.values().stream().filter(p -> p.mark().isPresent()).map(PodFacts::name), recorded)
                .collect(Collectors.toSet());
        return new OtherOperations(
                        peers,
                        lent,
                        SlotRanges.union(guests(view, others).stream().map(Transfer::slots)),
                        new RollingUpdateFinder(kubernetes, self, all, pods, serviced).of(view),
                        cluster.takeovers())
                .withEmptyPods(members.emptySiblings().stream()
                        .map(probe -> probe.pod().name())
                        .collect(Collectors.toSet()))
                .withRemoved(removedNodes(view));
    }

    /** The confirmation of a release waits for no node, and it has read too few pods to tell which ones are gone. */
    private Set<NodeId> removedNodes(ClusterView view) throws KubernetesException {
        if (sources.purpose() == Purpose.RELEASE) {
            return Set.of();
        }
        List<Placement> snapshots = records.live()
                .flatMap(snapshot -> snapshot.placement().stream())
                .filter(placement -> placement.positions().keySet().stream()
                        .anyMatch(id -> view.member(id).isPresent()))
                .toList();
        return new RemovedNodeFinder(kubernetes, self.namespace(), view, pods.values()).find(snapshots);
    }

    /**
     * Returns the snapshots (recorded roles and slots) of the other pods that are in maintenance. Snapshots that no
     * maintenance uses are ignored, because the changes in them were undone long ago or never will be.
     */
    private List<Snapshot> ofOtherPods() {
        Optional<String> own =
                records.ofPod(self.pod()).map(live -> live.snapshot().name());
        return records.live().filter(s -> !own.equals(Optional.of(s.name()))).toList();
    }

    /**
     * Returns the slot transfers of the other maintenances in this cluster. The transfers are filtered by node, because
     * the other clusters of the namespace use the same slot numbers.
     */
    private static List<Transfer> guests(ClusterView view, List<Snapshot> others) {
        return others.stream()
                .flatMap(s -> s.guests().stream())
                .filter(t ->
                        view.member(t.from()).isPresent() || view.member(t.to()).isPresent())
                .toList();
    }

    private Permissions rights(
            ClusterObservation cluster, SnapshotChoice choice, boolean preflight, ServerAnswerCache answers) {
        Map<NodeId, Endpoint> reachable = cluster.view().all().stream()
                .filter(m -> preflight && m.reachable())
                .collect(Collectors.toMap(Member::id, m -> cluster.endpoints().get(m.id())));
        Map<NodeId, Denied> denied = sources.discovery().denied(reachable, answers);
        return new Permissions(
                lacking(denied, Denied::always),
                lacking(denied, Denied::slots),
                overrides(choice),
                MaintenanceIntent.keyLoss(self.spec()));
    }

    private static Map<NodeId, List<String>> lacking(Map<NodeId, Denied> denied, Function<Denied, List<String>> part) {
        return denied.entrySet().stream()
                .filter(e -> !part.apply(e.getValue()).isEmpty())
                .collect(Collectors.toMap(Map.Entry::getKey, e -> part.apply(e.getValue())));
    }

    /**
     * Returns the safety checks that the user has switched off with overrideGates. A pod inherits them from a worker's
     * NodeMaintenance only if the pod's maintenance began on that worker. An owner reference alone is no proof, because
     * anybody can add one.
     */
    private Overrides overrides(SnapshotChoice choice) {
        Optional<String> worker = choice.recorded()
                .filter(Recorded::thisActivation)
                .flatMap(r -> r.admission().worker())
                .or(() -> pod.flatMap(PodFacts::kubernetesNode));
        return self.owner()
                .filter(owner -> owner.worker().equals(worker)
                        && !owner.spec().getOverrideGates().isEmpty())
                .orElse(self)
                .origin()
                .overrides();
    }

    /**
     * Marks the pod if the hostname that its server announces does not lead to the pod. This is checked only during the
     * return to service, when clients are about to be redirected to the pod again.
     */
    private PodFacts withAnnouncedName(PodFacts found, SnapshotChoice choice) {
        boolean sentBack = !self.wants()
                && !self.dryRun()
                && !self.spec().isSkipShardsRestore()
                && (choice.recorded().isPresent() || found.mark().isPresent());
        return members.report(podName)
                .filter(report -> sentBack)
                .flatMap(r -> sources.names().astray(found, r.rows(), now))
                .map(found::astray)
                .orElse(found);
    }

    private SnapshotChoice choice(Optional<NodeId> node) throws KubernetesException {
        String name = self.spec().getSnapshotName();
        Optional<Snapshot> named = name.isEmpty() ? Optional.empty() : kubernetes.snapshot(self.namespace(), name);
        boolean serves =
                members.report(podName).filter(r -> !r.own().slots().isEmpty()).isPresent();
        // A maintenance can restore from the roles that an earlier one recorded and left behind. Offer no such record
        // while the pod has one in use, because another maintenance may still need it.
        List<Snapshot> leftovers = records.ofPod(self.pod()).isPresent() ? List.of() : records.snapshots();
        SnapshotChoice.Claim claim = new SnapshotChoice.Claim(
                self.pod(),
                self.wants(),
                records.of(self).map(LiveSnapshot::snapshot),
                records.admission(self),
                self.snapshot(),
                name,
                self.is(Fact.RESTORED),
                serves);
        return SnapshotChoice.of(claim, pod, node, leftovers, named);
    }

    private Optional<Trouble> trouble(ClusterView view, Optional<NodeId> node, boolean begun)
            throws KubernetesException {
        ReadFailureDiagnosis failure =
                new ReadFailureDiagnosis(self.namespace(), podName, pod, members, chosen, this::hints);
        if (begun) {
            return view.blind() ? Optional.of(failure.ofCluster()) : failure.ofPod(view, node);
        }
        // The operator need not hold a pod that is no member of a Redis cluster. So if somebody wants to stop the pod,
        // check for that case, whichever maintenance is reading the pod.
        Optional<PodFacts> asked = pod.filter(
                p -> p.leave().request().isPresent() || self.deletion().isPresent());
        if (!members.leadsOn()
                && asked.filter(p -> p.reach().ignored() && PodClassifier.isSingle(p, pods.values().stream()))
                        .isPresent()) {
            return ofIgnoredPod(failure.ofPod(view, node));
        }
        boolean otherProgram = asked.flatMap(p -> members.error(podName).filter(e -> chosen.showsNoClusterNode(p, e)))
                .isPresent();
        return failure.ofPod(view, node)
                .map(cause -> otherProgram ? new Trouble(Reason.NotAClusterMember, cause.message()) : cause);
    }

    /**
     * Treats an unreadable pod with the annotation {@code ignore} as no cluster node, so that the pod may stop. The
     * annotation has no effect if the pod or its StatefulSet has opted in.
     */
    private Optional<Trouble> ofIgnoredPod(Optional<Trouble> unreadable) throws KubernetesException {
        if (kubernetes.hasOptedIn(self.namespace(), pod.orElseThrow())) {
            return unreadable.map(
                    cause -> cause.reason() == Reason.NotAClusterMember ? cause : UnlistedPodMessages.optedIn(cause));
        }
        return unreadable.map(cause -> new Trouble(
                Reason.NotAClusterMember,
                "no cluster lists pod " + podName + ", and its annotation says that it is no cluster node: "
                        + cause.message()));
    }

    private PodFailureHints hints(String name) {
        try {
            return kubernetes.hints(self.namespace(), name);
        } catch (KubernetesException e) {
            // The hints only improve the message about a failure that is already known, so they may be missing.
            LOG.debug("{}", e.getMessage());
            return PodFailureHints.NONE;
        }
    }
}
