package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.cluster.view.Rollout;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.gate.OtherOperations;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodHints;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.UnlistedPod;
import dev.redismaintenance.operator.memory.Absences;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.OverrideRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Permissions;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.snapshot.NodeLocator;
import dev.redismaintenance.snapshot.Snapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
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
 * Takes one look at the cluster behind a pod.
 *
 * <ol>
 * <li>The other maintenances, the snapshots, and the pods, all from the caches.</li>
 * <li>The cluster is found from any one pod: the target, or, when that is down or knows nobody, a pod that the snapshot
 *     recorded, or one that lists the target; from there {@link ClusterDiscovery} finds the others.</li>
 * <li>Pods that a snapshot recorded and no address names are asked as well. Whoever was found counts when the others know it by its id.</li>
 * <li>Every asked pod answers with a report or a reason; one view is built from all.</li>
 * <li>What the account may not run is asked of all that answered, unless the maintenance is settled.</li>
 * </ol>
 */
public final class Observer {
    private static final Logger LOG = LoggerFactory.getLogger(Observer.class);
    private static final String STATEFUL_SET = "StatefulSet ";
    private static final int MOST_LOOKS = 5;
    private static final Duration FOR_LONG = Duration.ofDays(1);

    private final Kubernetes kubernetes;
    private final Servers servers;
    private final ClusterDiscovery discovery;
    private final OperatorMemory operatorMemory;
    private final RequestedSnapshots requested;
    private final AnnouncedNames names;
    private final Purpose purpose;

    private enum Purpose { MAINTENANCE, PREVIEW, RELEASE }

    /**
     * @param snapshotsKept how many snapshots that were made ahead of one pod are kept; 0: all
     */
    public Observer(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery, int snapshotsKept) {
        this(kubernetes, servers, memory, discovery, snapshotsKept, Purpose.MAINTENANCE);
    }

    /** Returns one for a drain that nobody has begun. It waits for no absent server. */
    static Observer ofPreview(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery) {
        return new Observer(kubernetes, servers, memory, discovery, 0, Purpose.PREVIEW);
    }

    /** Returns one that confirms a release. If the pod's server answers, it asks only that shard, so that no other one can delay it. */
    public static Observer ofRelease(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery) {
        return new Observer(kubernetes, servers, memory, discovery, 0, Purpose.RELEASE);
    }

    private Observer(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery, int snapshotsKept,
                     Purpose purpose) {
        this.purpose = purpose;
        this.kubernetes = kubernetes;
        this.servers = servers;
        this.discovery = discovery;
        this.operatorMemory = memory;
        this.requested = new RequestedSnapshots(kubernetes, snapshotsKept);
        this.names = new AnnouncedNames();
    }

    /**
     * @param preflight whether to ask what the account may not run
     * @param answers   those that other observations have got from the servers; it receives the new ones
     */
    public Observation look(NodeMaintenance self, List<NodeMaintenance> all, boolean preflight, Instant now, ServerAnswers answers)
            throws KubernetesException {
        Observation seen = new Look(self, all, preflight, now, answers).take();
        // a person's reshard shows another slot without an owner at each look; a slot that is lost stays the same
        SlotRanges before = SlotRanges.NONE;
        for (int looks = 1; looks < MOST_LOOKS; looks++) {
            SlotRanges lost = seen.situation().lost();
            if (lost.isEmpty() || lost.intersects(before)) {
                break;
            }
            before = lost;
            seen = new Look(self, all, preflight, now, answers.nextRound()).take();
        }
        return seen;
    }

    private final class Look implements ClusterDiscovery.Start {
        private final NodeMaintenance self;
        private final List<NodeMaintenance> all;
        private final boolean preflight;
        private final Instant now;
        private final ServerAnswers answers;
        private final String namespace;
        /** As the request names it; its pod may have been made anew under another name. */
        private final String podName;
        private Map<String, PodFacts> pods;
        private List<Snapshot> snapshots;
        private PodRecords records;
        private Optional<PodFacts> pod = Optional.empty();
        private ConnectionChoice chosen;
        private MemberSearch members;

        Look(NodeMaintenance self, List<NodeMaintenance> all, boolean preflight, Instant now, ServerAnswers answers) {
            this.answers = answers;
            this.self = self;
            this.all = all;
            this.preflight = preflight;
            this.now = now;
            this.namespace = self.getMetadata().getNamespace();
            this.podName = self.getSpec().getPodName();
        }

        Observation take() throws KubernetesException {
            NamespaceMemory memory = operatorMemory.of(namespace);
            // a move that ends while the servers are asked is half done in what they say
            Optional<SlotsSeen> moving = Optional.of(memory.workers().seen(podName, SlotRanges.NONE, now)).filter(SlotsSeen::moving);
            snapshots = kubernetes.snapshots(namespace);
            records = new PodRecords(all, snapshots, Map.of());
            ClusterDiscovery.Found found = discovery.find(namespace, Optional.ofNullable(self.getSpec().getConnection()),
                    recordedPods(), this,
                    answers);
            members = found.members();
            chosen = found.chosen();
            Optional<NodeId> answered = members.report(called()).map(NodeReport::id);
            SnapshotChoice choice = choice(answered).inPod(podName, called());
            Optional<NodeId> known = answered.or(() -> choice.recorded().map(Recorded::placement).map(Placement::node));
            Map<String, NodeId> ids = remembered();
            Optional<NodeId> node = known.or(() -> pod.filter(p -> members.isSilent(p) || isHeldUnread(p))
                    .flatMap(p -> SilentPod.nodeOf(p, ViewBuilder.build(members.probes(), ids), members.probes())));
            node.filter(id -> known.isEmpty()).ifPresent(id -> ids.put(called(), id));
            ClusterView view = ViewBuilder.build(members.probes(), ids);
            boolean begun = choice.recorded().filter(Recorded::thisActivation).isPresent();
            Map<NodeId, Endpoint> endpoints = members.endpoints(view);
            Map<NodeId, Denied> denied = preflight ? denied(view, endpoints) : Map.of();
            ClusterMemory cluster = memory.clusters().identify(view,
                    choice.recorded().filter(Recorded::thisActivation).map(r -> r.placement().positions().keySet()).orElse(Set.of()),
                    memory.clusterOf(self).orElseGet(memory.clusters()::unknown), now);
            if (cluster.othersAtWork().since(view.all().stream().flatMap(m -> m.pod().stream()).toList())) {
                cluster.foreignFailovers().forget();
            }
            SlotRanges ours = choice.recorded().map(r -> r.ours(view)).orElse(SlotRanges.NONE);
            // a single look cannot tell that slots were left, and their count may wait for a silent server
            SlotRanges left = purpose == Purpose.RELEASE ? SlotRanges.NONE
                    : cluster.leftSlots().look(view, ours, endpoints, servers::keysInSlot, now);
            TargetNode subject = new TargetNode(pod.map(p -> asFound(p, choice)), node, trouble(view, node, begun),
                    Children.owner(self, all).map(owner -> owner.getSpec().getNodeName()),
                    called().equals(podName) ? records.presence(self) : Presence.HERE, records.awaitsAdmission(self));
            SlotRanges guests = SlotRanges.union(guests(view).stream().map(Transfer::slots));
            List<Peer> peers = new PeerReader(self, all, pods, records, view, memory.drains().withoutTurn()).read().stream()
                    .map(p -> p.podName().equals(podName) ? p.ofPod(called()) : p).toList();
            OtherOperations beside = new OtherOperations(peers, lentByOthers(), guests,
                    rollouts(view), cluster.foreignFailovers().look(view, now))
                    .withEmptyPods(members.emptySiblings().stream().map(probe -> probe.pod().name()).collect(Collectors.toSet()));
            Permissions rights = new Permissions(lacking(denied, Denied::always), lacking(denied, Denied::slots),
                    OverrideRequest.of(overrider(choice)),
                    Intent.keyLoss(self));
            SlotsSeen slots = moving.map(m -> m.with(left)).orElseGet(() -> memory.workers().seen(podName, left, now));
            Situation plain = new Situation(view, subject, beside, rights, slots, choice.recorded(), Remembered.NOTHING);
            boolean forced = pod.flatMap(PodFacts::kubernetesNode).filter(memory.drains().forced()::contains).isPresent();
            // a worker that goes down regardless cannot wait for another one, nor can a request of rladmin or the REST API
            boolean cannotWait = forced || Children.owner(self, all).orElse(self).getSpec().isGiveUpWhenRefused();
            Situation withAway = cannotWait || purpose == Purpose.RELEASE ? plain
                    : new AwayReplicaSurvey(kubernetes, self, pods, going()).addTo(plain);
            Situation situation = new AutomaticSurvey(kubernetes, self, all, members, chosen, forced)
                    .addTo(CredentialSurvey.addTo(withAway, endpoints), pods.values(),
                            purpose == Purpose.PREVIEW ? new Absences(FOR_LONG) : cluster.absences(), now);
            return new Observation(purpose == Purpose.RELEASE ? situation : withClients(situation, memory, endpoints), pods, endpoints, ofOtherPods(),
                    going(), guests(view), records.ofPod(podName), requested.look(self, all), members.copies(),
                    found.invalid().or(choice::trouble).or(() -> MissedSnapshot.trouble(self, pod, choice)), cluster);
        }

        private Situation withClients(Situation s, NamespaceMemory memory, Map<NodeId, Endpoint> endpoints) {
            Situation listed = new ClientSurvey(servers, memory.listedClients(), self, now).addTo(s, endpoints);
            return UsersAndModulesInUse.addTo(listed, servers, endpoints, preflight);
        }

        /** Returns the pods that are known to be of the cluster before any server is asked. */
        private PodQuery recordedPods() {
            Stream<String> members = ofThisPod().flatMap(p -> p.positions().values().stream()).map(Position::podName);
            // a snapshot names only a controller that may recreate the pod under another name, as "kind name"
            List<Reach.Controller> controllers = ofThisPod().flatMap(p -> p.controller().stream()).map(text -> text.split(" ", 2))
                    .filter(words -> words.length == 2).map(words -> new Reach.Controller(words[0], words[1], false)).toList();
            return PodQuery.named(List.of(podName)).and(PodQuery.named(members.toList())).and(PodQuery.ownedBy(controllers));
        }

        @Override
        public List<PodFacts> begin(Map<String, PodFacts> known) {
            pods = known;
            records = new PodRecords(all, snapshots, known);
            pod = find(name -> Optional.empty());
            return Stream.concat(pod.stream(), podsOfSnapshots()).toList();
        }

        @Override
        public PodQuery leads(MemberSearch done) {
            Set<NodeId> recorded = snapshots.stream().flatMap(s -> s.placement().stream()).flatMap(p -> p.positions().values().stream())
                    .filter(p -> pods.containsKey(p.podName())).map(Position::id).collect(Collectors.toSet());
            return done.leads(recorded).and(PodQuery.named(List.of(called())));
        }

        @Override
        public void ask(MemberSearch started, ConnectionChoice connection) {
            members = started;
            chosen = connection;
            // a pod that is still down costs a timeout, and so do the others on its worker: they are waited for together
            boolean down = begun().flatMap(Snapshot::placement).filter(Placement::wasDown).isPresent()
                    && pod.filter(PodFacts::ready).isEmpty();
            members.ask(Stream.concat(pod.stream(), podsOfSnapshots().filter(p -> down)).toList());
            if (purpose == Purpose.RELEASE && members.followShardOf(called())) {
                return;
            }
            members.ask(down ? List.of() : rememberedPods());
            members.follow();
            members.askMembers(podsOfSnapshots().toList());
            members.follow();
            Optional<Placement> recorded = members.leadsOn() ? Optional.empty() : begun().flatMap(Snapshot::placement);
            if (recorded.isPresent()) {
                members.askFor(recorded.get().positions().keySet());
                members.follow();
            }
            Optional<PodFacts> found = find(name -> members.report(name).map(NodeReport::id));
            boolean another = !found.map(PodFacts::name).equals(pod.map(PodFacts::name));
            pod = found;
            if (another && members.report(called()).isEmpty()) {
                members.ask(pod.stream().toList());
            }
            if (!members.leadsOn() && begun().isEmpty()) {
                // the annotation ignore counts only for a pod that no cluster lists
                pod.filter(p -> members.isSilent(p) || isHeldUnread(p) || (p.reach().ignored() && members.report(p.name()).isEmpty()))
                        .ifPresent(members::askAround);
            }
        }

        /** The other nodes may know that a server which refuses the operator is only a replica. Its pod then need not be held. */
        private boolean isHeldUnread(PodFacts p) {
            return Automatic.requestedBy(self).isPresent() && members.error(p.name()).isPresent() && !runsNoClusterNode(p);
        }

        private boolean runsNoClusterNode(PodFacts p) {
            return members.error(p.name()).filter(e -> chosen.showsNoClusterNode(p, e)).isPresent();
        }

        /** The pod that the request names; of a maintenance that has begun, the one in which its node is now. */
        private Optional<PodFacts> find(Function<String, Optional<NodeId>> answers) {
            Optional<Snapshot> begun = begun();
            return begun.isPresent() ? NodeLocator.of(begun.get(), pods.values(), answers) : Optional.ofNullable(pods.get(podName));
        }

        /** The name of the pod as it is now. */
        private String called() {
            return pod.map(PodFacts::name).orElse(podName);
        }

        /** What this maintenance, or another one of the same pod, recorded when it began. */
        private Optional<Snapshot> begun() {
            return records.of(self).map(LiveSnapshot::snapshot).filter(s -> s.placement().isPresent());
        }

        /** On the way out clients are sent to it again. */
        private PodFacts asFound(PodFacts pod, SnapshotChoice choice) {
            boolean sentBack = !Intent.wants(self) && !Intent.dryRun(self) && !self.getSpec().isSkipShardsRestore()
                    && (choice.recorded().isPresent() || pod.mark().isPresent());
            return sentBack ? members.report(called()).flatMap(r -> names.astray(pod, r.rows(), now)).map(pod::astray).orElse(pod) : pod;
        }

        /** Who says which gates are passed over: the one that this was made for, as long as it is of the Kubernetes Node that that one names. */
        private NodeMaintenance overrider(SnapshotChoice choice) {
            Optional<String> machine = choice.recorded().filter(Recorded::thisActivation).flatMap(r -> r.admission().worker())
                    .or(() -> pod.flatMap(PodFacts::kubernetesNode));
            return Children.owner(self, all).filter(o -> machine.filter(o.getSpec().getNodeName()::equals).isPresent())
                    .filter(o -> !o.getSpec().getOverrideGates().isEmpty()).orElse(self);
        }

        private Stream<PodFacts> podsOfSnapshots() {
            return ofThisPod().flatMap(p -> p.positions().values().stream()).map(Position::podName).distinct()
                    .map(pods::get).filter(p -> p != null && !p.name().equals(called()));
        }

        /** Pods that snapshots of this pod name: the way into the cluster while the target is away. */
        private List<PodFacts> rememberedPods() {
            boolean known = members.report(called()).filter(r -> r.rows().stream().anyMatch(row -> !row.myself() && !row.handshake()))
                    .isPresent();
            return known ? List.of() : podsOfSnapshots().toList();
        }

        private Stream<Placement> ofThisPod() {
            return snapshots.stream().filter(s -> !records.awaitsAdmission(self)).flatMap(s -> s.placement().stream())
                    .filter(p -> p.podName().equals(podName));
        }

        private List<Placement> ofOtherPods() {
            return snapshots.stream().flatMap(s -> s.placement().stream()).filter(p -> !p.podName().equals(podName)).toList();
        }

        /** What a leftover recorded was given back long ago, or never will be. */
        private List<Placement> going() {
            return ofOthersGoing().flatMap(s -> s.placement().stream()).toList();
        }

        private Stream<Snapshot> ofOthersGoing() {
            Optional<String> own = records.ofPod(podName).map(live -> live.snapshot().name());
            return records.live().filter(s -> !own.equals(Optional.of(s.name())));
        }

        /** Of this cluster: others of the namespace have the same slots. */
        private List<Transfer> guests(ClusterView view) {
            return ofOthersGoing().flatMap(s -> s.guests().stream())
                    .filter(t -> view.member(t.from()).isPresent() || view.member(t.to()).isPresent()).toList();
        }

        private Set<NodeId> lentByOthers() {
            return ofOthersGoing().flatMap(s -> s.loans().stream()).map(Loan::spare).collect(Collectors.toSet());
        }

        private List<Rollout> rollouts(ClusterView view) throws KubernetesException {
            // the webhook holds an update for as long as a drain has its turn, and an evicted pod returns updated
            if (Automatic.ofSinglePod(self) || (Automatic.requestedBy(self).isPresent() && Intent.wants(self))) {
                return Rollout.paced(view, pods.values(), plans(Rollout.owners(view, pods.values())));
            }
            return Automatic.requestedBy(self).isPresent() ? List.of()
                    : Rollout.of(view, pods.values(), serviced(), plans(Rollout.doubtful(view, pods.values(), serviced()))).stream()
                            .filter(rollout -> Intent.wants(self) || !isHeld(rollout)).toList();
        }

        /** The webhook holds the next pod of this update, maybe until this maintenance has ended. So the end must not wait for it. */
        private boolean isHeld(Rollout rollout) {
            boolean behindDrain = rollout.revisions().values().stream().flatMap(List::stream)
                    .flatMap(name -> pods.get(name).leave().request().stream()).anyMatch(asked -> asked.kind() == LeaveRequest.Kind.Drain);
            return behindDrain || rollout.away().isEmpty() && all.stream()
                    .filter(m -> Automatic.ofSinglePod(m) && rollout.toCome().contains(m.getSpec().getPodName()))
                    .map(ProgressReader::of).anyMatch(Stage::held);
        }

        /** Who may not read StatefulSets judges by the pods alone. */
        private Map<String, UpdatePlan> plans(Set<String> owners) throws KubernetesException {
            Map<String, UpdatePlan> plans = new HashMap<>();
            for (String owner : owners) {
                if (owner.startsWith(STATEFUL_SET)) {
                    try {
                        kubernetes.updateOf(namespace, owner.substring(STATEFUL_SET.length())).ifPresent(plan -> plans.put(owner, plan));
                    } catch (KubernetesException e) {
                        e.unlessForbidden();
                        LOG.debug("{}: {}; whether its update goes on is judged by its pods", owner, e.getMessage());
                    }
                }
            }
            return plans;
        }

        private Set<String> serviced() {
            return Stream.concat(pods.values().stream().filter(p -> p.mark().isPresent()).map(PodFacts::name),
                    records.live().flatMap(s -> s.placement().stream()).map(p -> p.podName().equals(podName) ? called() : p.podName()))
                    .collect(Collectors.toSet());
        }

        private Map<String, NodeId> remembered() {
            Map<String, NodeId> ids = new HashMap<>();
            ofThisPod().flatMap(p -> p.positions().values().stream()).forEach(p -> ids.put(p.podName(), p.id()));
            begun().flatMap(Snapshot::placement).ifPresent(p -> ids.put(called(), p.node()));
            return ids;
        }

        private SnapshotChoice choice(Optional<NodeId> node) throws KubernetesException {
            Optional<String> noted = ProgressReader.snapshot(self);
            String name = self.getSpec().getSnapshotName();
            Optional<Snapshot> named = name.isEmpty() ? Optional.empty() : kubernetes.snapshot(namespace, name);
            boolean serves = members.report(called()).filter(r -> !r.own().slots().isEmpty()).isPresent();
            // a snapshot that another request uses is no leftover
            List<Snapshot> leftovers = records.ofPod(podName).isPresent() ? List.of() : snapshots;
            return SnapshotChoice.of(new SnapshotChoice.Claim(podName, Intent.wants(self), records.of(self).map(LiveSnapshot::snapshot),
                    records.admission(self), noted, name, ProgressReader.is(self, Fact.RESTORED), serves), pod, node, leftovers, named);
        }

        private Optional<Trouble> trouble(ClusterView view, Optional<NodeId> node, boolean begun) throws KubernetesException {
            ReadFailure failure = new ReadFailure(namespace, called(), pod, members, chosen, this::hints);
            if (!begun && isIgnored()) {
                return ofIgnoredPod(failure.ofPod(view, node));
            }
            if (!begun && Automatic.ofSinglePod(self) && pod.filter(this::runsNoClusterNode).isPresent()) {
                return failure.ofPod(view, node).map(cause -> new Trouble(Reason.NotAClusterMember, cause.message()));
            }
            return begun && view.blind() ? Optional.of(failure.ofCluster()) : failure.ofPod(view, node);
        }

        /** The annotation {@code ignore} releases an unreadable pod, unless the pod or its StatefulSet has opted in. */
        private Optional<Trouble> ofIgnoredPod(Optional<Trouble> unreadable) throws KubernetesException {
            if (kubernetes.hasOptedIn(namespace, pod.orElseThrow())) {
                return unreadable.map(cause -> cause.reason() == Reason.NotAClusterMember ? cause : UnlistedPod.optedIn(cause));
            }
            return unreadable.map(cause -> new Trouble(Reason.NotAClusterMember,
                    "no cluster lists pod " + called() + ", and its annotation says that it is no cluster node: " + cause.message()));
        }

        /** Returns whether the annotation ignore lets a pod go that was asked to leave. */
        private boolean isIgnored() {
            return Automatic.ofSinglePod(self) && !members.leadsOn()
                    && pod.filter(p -> p.reach().ignored() && PodClassifier.isSingle(p, pods.values().stream())).isPresent();
        }

        private PodHints hints(String name) {
            try {
                return kubernetes.hints(namespace, name);
            } catch (KubernetesException e) {
                // what is wrong is known; this would only say it better
                LOG.debug("{}", e.getMessage());
                return PodHints.NONE;
            }
        }

        private Map<NodeId, Denied> denied(ClusterView view, Map<NodeId, Endpoint> endpoints) {
            return discovery.denied(view.all().stream().filter(Member::reachable).map(Member::id)
                    .collect(Collectors.toMap(id -> id, endpoints::get)), answers);
        }

        private static Map<NodeId, List<String>> lacking(Map<NodeId, Denied> denied, Function<Denied, List<String>> part) {
            return denied.entrySet().stream().filter(e -> !part.apply(e.getValue()).isEmpty())
                    .collect(Collectors.toMap(Map.Entry::getKey, e -> part.apply(e.getValue())));
        }
    }
}
