package dev.redismaintenance.plan.member;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.settings.Pin;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A node that lost its disk came back with another id: may the empty server take its place, and what is left to do for that?
 *
 * <ol>
 * <li>It may when all of this is seen in one look: the pod is the recorded one; its server knows no other node and has neither keys nor
 *     slots, or somebody has joined it already, with nothing or with the recorded shard; no server answers under the recorded id;
 *     every node that answers holds that id for failed, knows no address of it, does not know it at all, or knows it as a replica that has
 *     disconnected from its primary; and nobody takes it for the owner of a slot. Anything else is a matter for a person.</li>
 * <li>Which id takes its place is noted in the snapshot, which from then on names the node by it.</li>
 * <li>The others meet it; replicas that followed the old id follow the new one.</li>
 * <li>The old id is forgotten by everybody who knows it, proved dead once more.</li>
 * </ol>
 *
 * <p>From there on it is restored as any node that is a member and has nothing.
 */
public final class Succession {
    private final Situation s;
    private final Recorded recorded;

    public Succession(Situation situation, Recorded recorded) {
        this.s = situation;
        this.recorded = recorded;
    }

    /** For a node that is another than the recorded one. */
    public Decision claim(String requested) {
        String podName = s.pod().map(PodFacts::name).orElse(requested);
        NodeId old = recorded.placement().node();
        NodeId now = s.node().orElseThrow();
        String differs = "pod " + podName + " has the node ID " + now.brief() + " instead of " + old.brief();
        Optional<String> unreadable = Membership.cause(s);
        if (unreadable.isPresent()) {
            return Decisions.refuse(Reason.IdentityLost, "no other node of the cluster answers" + unreadable.get());
        }
        if (ChangesByOthers.gaveNewId(s)) {
            return Decisions.act(new Step.RecordSuccessor(now), Reason.TakingItsPlace,
                    differs + ". Somebody has reset it, so it stays as it is");
        }
        Optional<String> unlike = unlike(podName);
        if (unlike.isPresent()) {
            return Decisions.refuse(Reason.IdentityLost, differs + ". It cannot take the place of the old node: " + unlike.get()
                    + ", or set skipShardsRestore: true");
        }
        if (s.target().flatMap(Member::report).filter(NodeReport::loading).isPresent()) {
            return Decisions.wait(Reason.IdentityLost, differs + "; the server is still loading its data");
        }
        Optional<Member> orphaned = s.view().member(old).filter(m -> m.voter() && !m.reachable() && s.view().replicasOf(old).isEmpty());
        if (orphaned.isPresent()) {
            return Decisions.refuse(Reason.IdentityLost, differs + ". It lost its disk, and no replica has the slots "
                    + orphaned.get().slots() + ". Restore its files. To give those keys up instead, run CLUSTER FORGET " + old.value()
                    + " on every node, and then redis-cli --cluster fix");
        }
        Optional<Member> unelected = s.view().replicasOf(old).stream()
                .filter(m -> m.reachable() && s.view().member(old).filter(owner -> owner.voter() && s.view().down(owner)).isPresent())
                .max(Comparator.comparing(m -> m.report().orElseThrow().replication().offset()));
        if (unelected.isPresent()) {
            // a replica that has restarted since its last contact with the primary never stands for election (clusterHandleSlaveFailover)
            return Decisions.wait(Reason.IdentityLost, differs + ". It lost its disk, so a replica has to take over its slots. "
                    + "If none is elected, restore its files, or accept the older data of a replica with CLUSTER FAILOVER FORCE on "
                    + unelected.get().name());
        }
        Optional<String> alive = alive(old);
        return alive.isPresent() ? Decisions.wait(Reason.IdentityLost, differs + ". It lost its disk, and takes the place of the old ID "
                + "when no node uses that any more: "
                        + alive.get() + ". Otherwise add it to the cluster by hand, and set skipShardsRestore: true")
                : Decisions.act(new Step.RecordSuccessor(now), Reason.TakingItsPlace, differs
                        + ". It lost its disk and takes the place of the old ID, which no node uses any more");
    }

    /** Why this is no node that has lost its disk, and what to do. */
    private Optional<String> unlike(String podName) {
        Member newcomer = s.target().orElseThrow();
        if (!recorded.placement().podName().equals(podName)) {
            return Optional.of("the snapshot belongs to pod " + recorded.placement().podName() + ". Name another snapshot");
        }
        if (!newcomer.isolated()) {
            String wanted = s.ownerOfAll(shard()).map(o -> "a replica of " + o.name() + " (CLUSTER REPLICATE " + o.id().value() + " on it)")
                    .orElse("an empty primary");
            return isInPlace(newcomer) || hasOldFiles(newcomer) ? Optional.empty()
                    : Optional.of("it already belongs to a cluster, as " + standing(newcomer) + ". Make it " + wanted);
        }
        if (!isEmpty(newcomer)) {
            return Optional.of("it is not empty" + emptying(newcomer));
        }
        return others().isEmpty() ? Optional.of("no other node of the cluster answers. Bring them back") : Optional.empty();
    }

    private static boolean isEmpty(Member m) {
        return m.role() == Role.PRIMARY && m.slots().isEmpty() && m.report().filter(r -> r.keys() == 0).isPresent();
    }

    /** Somebody, the cluster's own operator say, has joined it: it has the recorded shard, follows who has it, or has nothing yet. */
    private boolean isInPlace(Member newcomer) {
        boolean known = others().stream().anyMatch(m -> !m.id().equals(newcomer.id()) && m.row(newcomer.id()).isPresent()
                && recorded.placement().positions().containsKey(m.id()));
        // nobody could accept another role for an automatic maintenance, so it takes the node as it is
        return known && (isEmpty(newcomer) || s.automatic().isPresent()
                || s.ownerOfAll(shard()).filter(o -> o.id().equals(newcomer.id()) || newcomer.replicaOf(o.id())).isPresent());
    }

    /** A volume without node affinity has other files on each worker. Only those of a present owner of slots hold missing data. */
    private boolean hasOldFiles(Member newcomer) {
        boolean replaced = newcomer.voter() && Membership.servesNothing(s, newcomer);
        return (newcomer.role() == Role.REPLICA || isEmpty(newcomer) || replaced) && ChangesByOthers.isForgotten(s.view(), newcomer)
                && s.view().voters().anyMatch(primary -> !primary.id().equals(newcomer.id()) && newcomer.row(primary.id()).isPresent());
    }

    private SlotRanges shard() {
        return recorded.placement().shardSlots(recorded.placement().node());
    }

    private String standing(Member m) {
        return m.role() == Role.PRIMARY ? m.slots().asRole()
                : "replica of " + m.primary().map(s.view()::nameOf).orElse("an unknown node");
    }

    /**
     * Only where others have the shard: what the old id owns may be in these very data. The new nodes.conf has to go as well, since a server
     * that starts with data and without nodes.conf takes the slots of its keys for its own (cluster.c, verifyClusterConfigWithData).
     */
    private String emptying(Member newcomer) {
        SlotRanges itsOwn = shard().minus(s.guests());
        List<Member> holders = s.view().ownersOf(itsOwn).stream()
                .filter(m -> !m.id().equals(newcomer.id()) && m.reachable() && !m.failing()).toList();
        boolean safe = !holders.isEmpty() && itsOwn.minus(SlotRanges.union(holders.stream().map(Member::slots))).isEmpty();
        return !safe ? ", and its data may be the only copy. Check it by hand"
                : ": it has its data but lost its nodes.conf. Delete all files in its volume (dump.rdb, appendonlydir and the new nodes.conf) "
                + "and restart it, so that it copies the data again from " + holders.stream().map(Member::name).collect(Collectors.joining(", "));
    }

    /** Why an id is not proved dead. */
    private Optional<String> alive(NodeId id) {
        if (s.view().member(id).filter(Member::reachable).isPresent()) {
            return Optional.of(s.view().nameOf(id) + " answers with the ID " + id.brief());
        }
        // a node on old files reports what was true when it last ran on that worker
        return others().stream().filter(m -> m.voter() || !ChangesByOthers.isForgotten(s.view(), m))
                .flatMap(m -> m.row(id).flatMap(row -> alive(m, row)).stream()).findFirst();
    }

    private Optional<String> alive(Member witness, NodeRow row) {
        if (!row.slots().isEmpty()) {
            return Optional.of(witness.name() + " reports " + row.id().brief() + " as the owner of " + row.slots());
        }
        return row.failed() || row.addressUnknown() || hasDisconnected(row) ? Optional.empty()
                : Optional.of(witness.name() + " does not report " + row.id().brief() + " as failed yet");
    }

    /**
     * A primary drops the link as soon as a replica ends, while the flag {@code fail} takes the node timeout. A node that has heard
     * of the replica only by gossip knows no primary of it (clusterProcessGossipSection).
     */
    private boolean hasDisconnected(NodeRow row) {
        return row.role() == Role.REPLICA && s.view().member(row.id()).flatMap(Member::pod).isEmpty()
                && row.primary().map(this::feedsOnlyReplicasThatAnswer).orElse(true);
    }

    /** The links are counted, because a replica may announce another address to its primary than to the cluster. */
    private boolean feedsOnlyReplicasThatAnswer(NodeId primary) {
        long connected = s.view().replicasOf(primary).stream().flatMap(m -> m.report().stream()).map(NodeReport::replication)
                .filter(replication -> replication.linkUp() || replication.syncing()).count();
        return s.view().member(primary).flatMap(Member::report).filter(r -> r.replication().replicas().size() <= connected).isPresent();
    }

    /** Empty when nothing is left to do. */
    public Optional<Decision> goOn() {
        boolean repairs = s.target().filter(Member::reachable).isPresent() && !ChangesByOthers.removed(s) && !ChangesByOthers.gaveNewId(s);
        // a pod can return to the files of an earlier ID
        return recorded.predecessors().stream().filter(old -> repairs && !old.equals(recorded.placement().node()))
                .flatMap(old -> follow(old).or(() -> joinLastShard(old)).or(() -> forget(old)).stream()).findFirst()
                .or(() -> repairs && !recorded.predecessors().isEmpty() ? joinUnderReplicatedShard() : Optional.empty());
    }

    private Optional<Decision> follow(NodeId old) {
        Member node = s.target().orElseThrow();
        Optional<NodeId> primary = s.view().primaryOf(node.id()).map(Member::id);
        return others().stream().filter(m -> m.replicaOf(old) && !m.id().equals(node.id())).findFirst()
                .map(m -> Pin.pin(m, Optional.of(recorded))
                .orElseGet(() -> Decisions.gated(s, s.view().afterReplicate(m.id(), primary), s.awayWithoutTarget(), Set.of(m.id()),
                        new Step.Replicate(m.id(), primary.orElseThrow()), Reason.TakingItsPlace, m.name() + " becomes a replica of "
                                + node.name() + " under its new ID")));
    }

    /** Somebody may have moved the old node to another shard since the snapshot. The others know that only until they forget its ID. */
    private Optional<Decision> joinLastShard(NodeId old) {
        Member node = s.target().orElseThrow();
        boolean movedByOperator = s.lent().contains(old) || s.lent().contains(node.id()) || recorded.slotsMoved()
                || s.guests().intersects(shard()) || recorded.placement().afterwards().containsKey(node.id());
        return s.view().primaryOf(old)
                // a replica that is down still names a primary that has failed over since
                .flatMap(last -> last.voter() ? Optional.of(last) : s.ownerOfAll(recorded.placement().shardSlots(last.id())))
                .filter(primary -> isEmpty(node) && !movedByOperator && !recorded.isNamed() && !shard().isEmpty())
                .filter(primary -> primary.voter() && primary.reachable() && !primary.slots().intersects(shard()))
                .map(primary -> Decisions.replicate(s, node.id(), primary.id(), s.awayWithoutTarget(), Set.of(node.id()),
                        Reason.TakingItsPlace, node.name() + " becomes a replica of " + primary.name() + ", as it was before its restart"));
    }

    private Optional<Decision> joinUnderReplicatedShard() {
        Member node = s.target().orElseThrow();
        if (!isEmpty(node) || recorded.isNamed() || s.lent().contains(node.id()) || !s.guests().isEmpty()) {
            return Optional.empty();
        }
        return new UnderReplicatedShard(s.view(), recorded.placement()).primaryFor(node)
                .map(primary -> Decisions.replicate(s, node.id(), primary.id(), s.awayWithoutTarget(), Set.of(node.id()),
                        Reason.TakingItsPlace, node.name() + " becomes a replica of " + primary.name() + ", whose shard lacks one"));
    }

    private Optional<Decision> forget(NodeId old) {
        Set<NodeId> knowing = others().stream().filter(m -> m.row(old).isPresent()).map(Member::id).collect(Collectors.toSet());
        if (knowing.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(alive(old).map(a -> Decisions.wait(Reason.IdentityLost, "the old ID " + old.brief()
                + " was replaced, but may still be in use: " + a
                        + ". Run CLUSTER FORGET on every node, or set skipShardsRestore: true"))
                .orElseGet(() -> Decisions.act(new Step.Forget(old, knowing), Reason.TakingItsPlace,
                        "removing the unused ID " + old.brief() + " (CLUSTER FORGET) from "
                                + knowing.stream().map(s.view()::nameOf).sorted().collect(Collectors.joining(", ")))));
    }

    /** All members that answer; also the one that took the place, once it is a member. */
    private List<Member> others() {
        return s.view().all().stream().filter(m -> m.reachable() && !m.isolated()).toList();
    }
}
