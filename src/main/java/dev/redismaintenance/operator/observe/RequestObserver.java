package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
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
import dev.redismaintenance.kubernetes.PodHints;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.UnlistedPod;
import dev.redismaintenance.operator.memory.Absences;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Permissions;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Remembered;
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

/** Adds to the observation of a cluster what concerns one request: its pod, its snapshot, and how the other requests relate to it. */
final class RequestObserver {

    private static final Logger LOG = LoggerFactory.getLogger(RequestObserver.class);
    private static final Duration FOR_LONG = Duration.ofDays(1);

    private final Sources sources;
    private final Kubernetes kubernetes;
    private final NamespaceMemory memory;
    private final MaintenanceRequest self;
    private final List<MaintenanceRequest> all;
    private final Instant now;
    private final PodRecords records;
    private final Map<String, PodFacts> pods;
    private final Optional<PodFacts> pod;
    /** The pod may have been recreated under another name. */
    private final String podName;

    private final MemberSearch members;
    private final ConnectionChoice chosen;
    private final ClusterObservation shared;

    /** What an observation is for. */
    enum Purpose {
        MAINTENANCE,
        /** A drain that nobody has begun. It waits for no absent server. */
        PREVIEW,
        /** The confirmation of a release. If the pod's server answers, only that shard is asked, so that no other one can delay it. */
        RELEASE
    }

    /** What all observations share. */
    record Sources(
            Kubernetes kubernetes,
            Servers servers,
            ClusterDiscovery discovery,
            RequestedSnapshots requested,
            AnnouncedNames names,
            Purpose purpose) {}

    RequestObserver(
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
     * @param moving the migration that was running before the servers were asked
     * @param preflight whether to ask what the account may not run
     */
    Observation observe(Optional<SlotsSeen> moving, boolean preflight, ServerAnswers answers)
            throws KubernetesException {
        Optional<NodeId> answered = members.report(podName).map(NodeReport::id);
        SnapshotChoice choice = choice(answered).inPod(self.pod(), podName);
        Optional<NodeId> node = answered.or(
                        () -> choice.recorded().map(Recorded::placement).map(Placement::node))
                .or(() -> pod.filter(p -> ReadFailure.needsWitnesses(self, p, members, chosen))
                        .flatMap(p -> SilentPod.nodeOf(p, shared.view(), members.probes())));
        ClusterObservation cluster = shared.including(self, podName, node, memory, now);
        ClusterView view = cluster.view();
        boolean begun = choice.recorded().filter(Recorded::thisActivation).isPresent();
        TargetNode subject = new TargetNode(
                pod.map(p -> withAnnouncedName(p, choice)),
                node,
                trouble(view, node, begun),
                self.worker(),
                podName.equals(self.pod()) ? records.presence(self) : Presence.HERE,
                records.awaitsAdmission(self),
                new StoppedPodSurvey(self.namespace(), members, chosen).of(pod, view, pods.values()),
                movesFirst(view, node.flatMap(view::member)));
        // a single look cannot tell that slots were left, and their count may wait for a silent server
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
                beside(cluster, others),
                rights(cluster, choice, preflight, answers),
                slots,
                choice.recorded(),
                Remembered.NOTHING);
        List<Placement> going =
                others.stream().flatMap(s -> s.placement().stream()).toList();
        return new Observation(
                self,
                withSurveys(plain, cluster, going, preflight),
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

    /** The question to the scheduler's rules costs calls, and only a stalled request needs the answer. */
    private boolean movesFirst(ClusterView view, Optional<Member> node) throws KubernetesException {
        boolean drained = pod.flatMap(p -> p.leave().request())
                .filter(request -> request.kind() == LeaveRequest.Kind.Drain)
                .isPresent();
        return drained
                && self.stage().stalled()
                && node.filter(replica -> ShardCopies.isOnlyBesidePrimary(view, replica))
                        .isPresent()
                && EvictionCandidates.canRunElsewhere(kubernetes, self.namespace(), podName);
    }

    private Situation withSurveys(Situation plain, ClusterObservation cluster, List<Placement> going, boolean preflight)
            throws KubernetesException {
        boolean confirms = sources.purpose() == Purpose.RELEASE;
        boolean forced = pod.flatMap(PodFacts::kubernetesNode)
                .filter(memory.drains().forced()::contains)
                .isPresent();
        // a worker that goes down regardless cannot wait for another one, nor can a request of rladmin or the REST API
        boolean cannotWait = forced || self.root().spec().isGiveUpWhenRefused();
        Situation withAway =
                cannotWait || confirms ? plain : new AwayReplicaSurvey(kubernetes, self, pods, going).addTo(plain);
        Absences absences = sources.purpose() == Purpose.PREVIEW
                ? new Absences(FOR_LONG)
                : cluster.memory().absences();
        Situation s = new AutomaticSurvey(kubernetes, self, members, forced).addTo(withAway, absences, now);
        if (confirms) {
            return s;
        }
        Situation listed =
                new ClientSurvey(sources.servers(), memory.listedClients(), self, now).addTo(s, cluster.endpoints());
        return UsersAndModulesInUse.addTo(listed, sources.servers(), cluster.endpoints(), preflight);
    }

    private OtherOperations beside(ClusterObservation cluster, List<Snapshot> others) throws KubernetesException {
        ClusterView view = cluster.view();
        List<Peer> peers = new PeerReader(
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
                        new RolloutSurvey(kubernetes, self, all, pods, serviced).of(view),
                        cluster.takeovers())
                .withEmptyPods(members.emptySiblings().stream()
                        .map(probe -> probe.pod().name())
                        .collect(Collectors.toSet()));
    }

    /** What a leftover recorded was given back long ago, or never will be. */
    private List<Snapshot> ofOtherPods() {
        Optional<String> own =
                records.ofPod(self.pod()).map(live -> live.snapshot().name());
        return records.live().filter(s -> !own.equals(Optional.of(s.name()))).toList();
    }

    /** Other clusters of the namespace have the same slots. */
    private static List<Transfer> guests(ClusterView view, List<Snapshot> others) {
        return others.stream()
                .flatMap(s -> s.guests().stream())
                .filter(t ->
                        view.member(t.from()).isPresent() || view.member(t.to()).isPresent())
                .toList();
    }

    private Permissions rights(
            ClusterObservation cluster, SnapshotChoice choice, boolean preflight, ServerAnswers answers) {
        Map<NodeId, Endpoint> reachable = cluster.view().all().stream()
                .filter(m -> preflight && m.reachable())
                .collect(Collectors.toMap(Member::id, m -> cluster.endpoints().get(m.id())));
        Map<NodeId, Denied> denied = sources.discovery().denied(reachable, answers);
        return new Permissions(
                lacking(denied, Denied::always),
                lacking(denied, Denied::slots),
                overrides(choice),
                Intent.keyLoss(self.spec()));
    }

    private static Map<NodeId, List<String>> lacking(Map<NodeId, Denied> denied, Function<Denied, List<String>> part) {
        return denied.entrySet().stream()
                .filter(e -> !part.apply(e.getValue()).isEmpty())
                .collect(Collectors.toMap(Map.Entry::getKey, e -> part.apply(e.getValue())));
    }

    /** The overrides of a worker count only for a pod that began on that worker, because anybody can name an owner. */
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

    /** At the end, clients are sent to the pod again. */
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
        // a snapshot that another request uses is no leftover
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
        ReadFailure failure = new ReadFailure(self.namespace(), podName, pod, members, chosen, this::hints);
        if (begun) {
            return view.blind() ? Optional.of(failure.ofCluster()) : failure.ofPod(view, node);
        }
        // a pod that is asked to leave may go if it is no cluster node, whichever request observes it
        Optional<PodFacts> asked = pod.filter(p -> p.leave().request().isPresent());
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

    /** The annotation {@code ignore} releases an unreadable pod, unless the pod or its StatefulSet has opted in. */
    private Optional<Trouble> ofIgnoredPod(Optional<Trouble> unreadable) throws KubernetesException {
        if (kubernetes.hasOptedIn(self.namespace(), pod.orElseThrow())) {
            return unreadable.map(
                    cause -> cause.reason() == Reason.NotAClusterMember ? cause : UnlistedPod.optedIn(cause));
        }
        return unreadable.map(cause -> new Trouble(
                Reason.NotAClusterMember,
                "no cluster lists pod " + podName + ", and its annotation says that it is no cluster node: "
                        + cause.message()));
    }

    private PodHints hints(String name) {
        try {
            return kubernetes.hints(self.namespace(), name);
        } catch (KubernetesException e) {
            // what is wrong is known; this would only say it better
            LOG.debug("{}", e.getMessage());
            return PodHints.NONE;
        }
    }
}
