package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Rollout;
import dev.redismaintenance.gate.OtherOperations;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.gate.Takeover;
import dev.redismaintenance.gate.UnavailableNodes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Everything a decision is made from.
 *
 * @param subject  the node that the request is about
 * @param others   what others do in the cluster
 * @param rights   what may be done
 * @param slots    what is known of slots on their way
 * @param recorded the snapshot to use, where there is one
 * @param remembered what this process has learnt from earlier observations
 */
public record Situation(ClusterView view, TargetNode subject, OtherOperations others, Permissions rights, SlotsSeen slots,
        Optional<Recorded> recorded, RememberedFacts remembered) {
    /** For telling why nothing could be looked at. */
    public static final Situation NOTHING_SEEN = new Situation(new ClusterView(Map.of(), List.of(), List.of()), TargetNode.NOBODY, OtherOperations.NONE,
            Permissions.ALL, SlotsSeen.NOTHING, Optional.empty(), RememberedFacts.NOTHING);

    public Optional<PodFacts> pod() {
        return subject.pod();
    }

    public Optional<NodeId> node() {
        return subject.node();
    }

    public Optional<Trouble> trouble() {
        return subject.trouble();
    }

    /** Returns whether the pod has left the worker of its maintenance. */
    public boolean hasLeft() {
        return subject.presence() != PodWorkerPresence.HERE;
    }

    /** Returns whether the pod is an ordinary node for now. It does not go home while another pod of its cluster is to leave. */
    public boolean servesElsewhere() {
        return subject.presence() == PodWorkerPresence.AWAY || (hasLeft() && goesBeforeReturn().isPresent());
    }

    /** Returns a request that the pod's way home waits for: it has taken this pod out again, restores it, or its own pod is to leave. */
    public Optional<Peer> goesBeforeReturn() {
        boolean superseded = recorded.filter(r -> r.admission().superseded()).isPresent();
        return otherOnPod().filter(p -> superseded || !p.wants())
                .or(() -> peers().stream().filter(p -> p.is(Peer.Is.LEAVING)).findFirst());
    }

    /** Returns another request that keeps the pod closed, or restores it. */
    public Optional<Peer> otherOnPod() {
        return ofSamePod().filter(p -> !p.is(Peer.Is.AWAY) && (p.wants() || !p.is(Peer.Is.LEAVING))).findFirst();
    }

    /** Returns another request that is joining the pod to its shard. */
    public Optional<Peer> rejoiningOnPod() {
        return ofSamePod().filter(p -> p.is(Peer.Is.REJOINING)).findFirst();
    }

    /** Returns whether the snapshot of the pod outlasts this request. */
    public boolean sharesSnapshot() {
        return subject.recordedByOthers() || recorded.filter(r -> r.admission().shared()).isPresent();
    }

    /** Returns whether the pod only visits its worker. An earlier request brings it home, and restores its role. */
    public boolean visits() {
        return recorded.map(Recorded::admission).filter(own -> own.visits() && own.shared()).isPresent();
    }

    public List<Peer> peers() {
        return others.peers();
    }

    public Set<NodeId> lent() {
        return others.lent();
    }

    public SlotRanges guests() {
        return others.guests();
    }

    public List<Takeover> takeovers() {
        return others.takeovers();
    }

    /** Returns whether another maintenance or a drain keeps this replica away. */
    public boolean isAway(NodeId replica) {
        return others.away().stream().anyMatch(one -> one.node().equals(replica));
    }

    /** Returns whether a scale-down has removed the pod of this node. */
    public boolean isRemoved(NodeId node) {
        return others.removed().contains(node);
    }

    /** Returns whether another operator has to be paused before the target's slots may move. */
    public boolean awaitsPause() {
        return others.awaitedPause().isPresent();
    }

    public List<Rollout> rollouts() {
        return others.rollouts();
    }

    /** Returns whether an update that waits for the operator will still replace the member's pod. */
    public boolean awaitsUpdate(Member member) {
        return member.pod().filter(pod -> rollouts().stream().anyMatch(r -> r.paced() && r.toCome().contains(pod.name()))).isPresent();
    }

    public Optional<AutomaticRequest> automatic() {
        return rights.automatic();
    }

    /** Returns whether the rolling update of a StatefulSet has asked for the pod. */
    public boolean forUpdate() {
        return automatic().filter(AutomaticRequest::isUpdate).isPresent();
    }

    public Map<NodeId, List<String>> denied() {
        return rights.denied();
    }

    /** The spares that this maintenance has lent. */
    public List<Loan> loans() {
        return recorded.map(Recorded::loans).orElse(List.of());
    }

    /** Where the node's slots were told to go. */
    public List<Transfer> transfers() {
        return recorded.map(Recorded::transfers).orElse(List.of());
    }

    /** The same with another view of the cluster. */
    public Situation with(ClusterView other) {
        return new Situation(other, subject, others, rights, slots, recorded, remembered);
    }

    /** The same with the pod as it is, or would be, seen. */
    public Situation with(TargetNode other) {
        return new Situation(view, other, others, rights, slots, recorded, remembered);
    }

    /** The same beside others. */
    public Situation with(OtherOperations other) {
        return new Situation(view, subject, other, rights, slots, recorded, remembered);
    }

    /** The same with other knowledge of slots. */
    public Situation with(SlotsSeen other) {
        return new Situation(view, subject, others, rights, other, recorded, remembered);
    }

    /** The same with another snapshot, or none. */
    public Situation with(Optional<Recorded> other) {
        return new Situation(view, subject, others, rights, slots, other, remembered);
    }

    /** Returns this situation with other remembered facts. */
    public Situation with(RememberedFacts other) {
        return new Situation(view, subject, others, rights, slots, recorded, other);
    }

    public Optional<Member> target() {
        return node().flatMap(view::member);
    }

    /** Returns the primary of the target's shard, which may be the target itself. */
    public Optional<Member> primary() {
        return node().flatMap(view::primaryOf);
    }

    /** Returns what a snapshot for this request would record now. The target must be in the view. */
    public Placement toRecord(Request request) {
        return Placement.of(view, node().orElseThrow(), request.podName(), request.uid(), request.name(), request.now(), request.reason());
    }

    /** The same on the way out: what was recorded is as it is to be put back now. */
    public Situation toRestore() {
        return with(recorded.map(r -> r.asOf(view))).with(others.after(takeovers().stream().filter(t -> !bringsBack(t)).toList()));
    }

    /** Somebody has failed the shard over to the very node that it is to go back to: nothing else is to be expected of them. */
    private boolean bringsBack(Takeover takeover) {
        return recorded.map(Recorded::placement).filter(p -> takeover.to().filter(p.podName()::equals).isPresent())
                .flatMap(p -> Optional.ofNullable(p.own())).filter(own -> own.role() == Role.PRIMARY).isPresent();
    }

    /** The same node, in its cluster as others would leave it. */
    public Situation leftBy(ClusterView after, List<Peer> peers, Set<NodeId> spares, SlotRanges itsGuests) {
        Optional<PodFacts> itsPod = node().flatMap(after::member).flatMap(Member::pod).or(subject::pod);
        return with(after).with(subject.in(itsPod)).with(others.with(peers, spares, itsGuests));
    }

    /**
     * The nodes of the other maintenances that have begun, and those whose pod is closed: what became of them is given back by whoever has
     * done it.
     */
    public Set<NodeId> reservedByOthers() {
        Set<NodeId> reserved = new TreeSet<>();
        peers().stream().filter(p -> p.begun() || !begun() && p.wants() && p.earlier()).forEach(p -> p.node().ifPresent(reserved::add));
        view.all().stream().filter(m -> m.pod().filter(PodFacts::closed).isPresent()).forEach(m -> reserved.add(m.id()));
        node().ifPresent(reserved::remove);
        return reserved;
    }

    /** The nodes on machines that other maintenances have released: they may go down at any moment. */
    public Set<NodeId> released() {
        return onMachinesOf(peers().stream().filter(Peer::released).toList());
    }

    /** Those on machines that are cordoned, or asked for by other maintenances: nothing goes there that could go elsewhere as well. */
    public Set<NodeId> avoided() {
        Set<NodeId> avoided = onMachinesOf(peers().stream().filter(Peer::wants).toList());
        view.all().stream().filter(m -> m.pod().filter(PodFacts::nodeClosed).isPresent()).forEach(m -> avoided.add(m.id()));
        return avoided;
    }

    /**
     * All that goes down with the target's machine, whether or not another maintenance has to do with it. Once begun that is the
     * machine on which the pod was then: it may be away since, or drained onto another machine, which nobody services. The machines of
     * other maintenances of the pod count too, until it has left them.
     */
    public Set<NodeId> machineOfTarget() {
        Set<NodeId> nodes = node().filter(id -> !servesElsewhere()).map(Set::of).orElse(Set.of());
        Set<NodeId> down = down(nodes, began());
        alsoHeldBy().stream().filter(p -> !p.is(Peer.Is.HOMEWARD)).forEach(p -> down.addAll(down(nodes, p.machine())));
        return down;
    }

    /** The Kubernetes Node that is serviced: the one that the owner names, else the one on which the pod was when its request began. */
    public Optional<String> began() {
        return subject.machine().or(() -> recorded.filter(Recorded::thisActivation).flatMap(r -> r.admission().worker()));
    }

    /** What is not counted on while the target stays. */
    public UnavailableNodes awayWithoutTarget() {
        Set<NodeId> down = released();
        node().ifPresent(down::remove);
        return UnavailableNodes.of(down);
    }

    private Set<NodeId> onMachinesOf(List<Peer> maintenances) {
        Set<NodeId> nodes = new TreeSet<>();
        maintenances.forEach(p -> p.node()
                .ifPresent(id -> nodes.addAll(down(p.is(Peer.Is.AWAY) ? Set.of() : Set.of(id), p.machine()))));
        return nodes;
    }

    /** @param began where the maintenance of the nodes began; empty where it has not, or nobody knows */
    private Set<NodeId> down(Set<NodeId> nodes, Optional<String> began) {
        if (began.isEmpty()) {
            return view.withMachines(nodes);
        }
        Set<NodeId> down = new TreeSet<>(nodes);
        down.addAll(view.onMachine(began.get()));
        return down;
    }

    /** The one that has exactly these slots, guests aside; empty where they are several nodes', or nobody's. */
    public Optional<Member> ownerOfAll(SlotRanges shard) {
        List<Member> owners = view.ownersOf(shard.minus(guests()));
        return owners.stream().filter(o -> owners.size() == 1 && o.slots().minus(guests()).equals(shard.minus(guests()))).findFirst();
    }

    /** Returns the primaries that now own the slots of the target's recorded shard. */
    public List<Member> ownersOfShard() {
        return recorded.map(Recorded::placement).map(p -> view.ownersOf(p.shardSlots(p.node()))).orElse(List.of());
    }

    /** Slots that this maintenance has told to go, and that nobody else is moving on. */
    public SlotRanges ours() {
        return recorded.filter(Recorded::thisActivation).map(r -> r.ours(view)).orElse(SlotRanges.NONE);
    }

    /**
     * Those of them that nobody says to own, while nothing moves that we know of. A slot that a person's tool moves is told to its two ends one
     * after the other, and who asks in between hears this, too; hardly ever twice.
     */
    public SlotRanges lost() {
        SlotRanges ours = ours();
        // who says to own what is a question to every server's every line
        return ours.isEmpty() || slots.moving() || !view.activeJobs().isEmpty() ? SlotRanges.NONE : view.unclaimed().common(ours);
    }

    /** The mark on the pod, closed or open. */
    public Optional<Mark> mark() {
        return pod().flatMap(PodFacts::mark);
    }

    /** Something has been changed for this maintenance: its snapshot is there. */
    public boolean begun() {
        return recorded.filter(Recorded::thisActivation).isPresent();
    }

    /** Other resources that keep the same pod in maintenance: activations add up. */
    public List<Peer> alsoHeldBy() {
        return ofSamePod().filter(p -> p.wants() && !p.is(Peer.Is.AWAY)).toList();
    }

    private Stream<Peer> ofSamePod() {
        return peers().stream().filter(p -> pod().map(PodFacts::name).equals(Optional.of(p.podName()))
                || node().isPresent() && p.node().equals(node()));
    }
}
