package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot that was found, with what is remembered beside it.
 *
 * @param thisActivation it was taken by, or is already in use by, the maintenance that is going on, or the request names
 *                       it; a leftover of an earlier one otherwise
 * @param superseded     the snapshot of this activation, where the request names another to restore from; deleted with it
 * @param transfers      where the node's slots were told to go, noted before the first of them went; empty where none had to
 * @param predecessors   ids that the node had before it lost its disk; all else names it by the id that it has now
 * @param kept           it was made ahead and is not this maintenance's to delete
 */
public record Recorded(String snapshot, Placement placement, List<Loan> loans, boolean thisActivation,
                       Optional<String> superseded, List<Transfer> transfers, List<NodeId> predecessors, boolean kept,
                               SnapshotUse admission) {
    public Recorded {
        loans = List.copyOf(loans);
        transfers = List.copyOf(transfers);
        predecessors = List.copyOf(predecessors);
    }

    /** With one loan more; a spare that is lent already is lent anew. */
    public Recorded with(Loan loan) {
        List<Loan> all = new ArrayList<>(loans);
        all.removeIf(l -> l.spare().equals(loan.spare()));
        all.add(loan);
        return new Recorded(snapshot, placement, all, thisActivation, superseded, transfers, predecessors, kept, admission);
    }

    /** Its own one is deleted; the one that the request names is there still. */
    public Recorded withoutSuperseded() {
        return new Recorded(snapshot, placement, loans, thisActivation, Optional.empty(), transfers, predecessors, kept, admission);
    }

    /** As it is to be put back in the cluster as it is now. */
    Recorded asOf(ClusterView view) {
        List<Loan> lent = loans.stream().map(loan -> asOf(loan, view)).toList();
        return new Recorded(snapshot, placement.asOf(view), lent, thisActivation, superseded, transfers, predecessors, kept, admission);
    }

    /** A spare may have lost its disk in a maintenance of its own, which has joined its successor in its place. */
    private Loan asOf(Loan loan, ClusterView view) {
        return new Loan(new SnapshotNodeMatcher(placement, view).id(loan.spare()), loan.former(), loan.libraries(), loan.serves(),
                loan.returning());
    }

    /** With other places for the slots to go to. */
    public Recorded with(List<Transfer> told) {
        return new Recorded(snapshot, placement, loans, thisActivation, superseded, told, predecessors, kept, admission);
    }

    /** With another node in the place of the recorded one. */
    public Recorded succeededBy(NodeId successor) {
        List<NodeId> before = new ArrayList<>(predecessors);
        before.add(placement.node());
        return new Recorded(snapshot, placement.succeededBy(successor), loans, thisActivation, superseded,
                transfers.stream().map(t -> new Transfer(successor, t.to(), t.slots())).toList(), before, kept, admission);
    }

    /** The same; its pod was made anew under another name. */
    public Recorded inPod(String name) {
        return new Recorded(snapshot, placement.inPod(name), loans, thisActivation, superseded, transfers, predecessors, kept, admission);
    }

    /** Where it is noted what becomes of this maintenance: in its own snapshot, where it has one. */
    public String notes() {
        return superseded.orElse(snapshot);
    }

    /** Returns whether a person has named this snapshot, and so asks for exactly the state in it. */
    public boolean isNamed() {
        return kept || superseded.isPresent();
    }

    /** The node's slots went by moving; else its shard was handed over, or it had none. */
    public boolean slotsMoved() {
        return !transfers.isEmpty();
    }

    /** All slots that were told to go. */
    public SlotRanges told() {
        return SlotRanges.union(transfers.stream().map(Transfer::slots));
    }

    /**
     * What is this maintenance's own business, also half-way: the slots that were told to go, but for those on their way between two
     * nodes of other shards, and those in a job that brings them from the node elsewhere than they were told. Those somebody moves, and two
     * movers of one slot can leave it without an owner (seen on redis 8.0).
     */
    public SlotRanges ours(ClusterView view) {
        SlotRanges open = view.open(o -> ofOthers(o.source(), o.target(), view));
        SlotRanges jobs = SlotRanges.union(view.activeJobs().stream().filter(j -> ofOthers(j.source(), j.target(), view) || goesElsewhere(j, view)).map(SlotJob::slots));
        return told().minus(open).minus(jobs);
    }

    private boolean goesElsewhere(SlotJob job, ClusterView view) {
        SlotRanges told = transfers.stream().filter(t -> t.to().equals(job.target())).map(Transfer::slots).reduce(SlotRanges.NONE, SlotRanges::plus);
        return !ofItsShard(job.target(), view) && !job.slots().minus(told).isEmpty();
    }

    private boolean ofOthers(NodeId source, NodeId target, ClusterView view) {
        return !ofItsShard(source, view) && !ofItsShard(target, view);
    }

    /** The node, whatever id it had, and who may have taken its place. */
    private boolean ofItsShard(NodeId id, ClusterView view) {
        NodeId node = placement.node();
        return id.equals(node) || predecessors.contains(id) || view.member(id).filter(m -> m.replicaOf(node)).isPresent()
                || Optional.ofNullable(placement.positions().get(id)).flatMap(Position::primary).filter(node::equals).isPresent();
    }

    /** Returns whether a borrowed node replicates another shard than the one that it was borrowed for. */
    public boolean isInOtherShard(Loan loan, ClusterView view) {
        NodeId node = placement.node();
        SlotRanges served = SlotRanges.union(servedShards(loan));
        // a node that was empty has no recorded shard, so its present shard also tells where the spare belongs
        Optional<NodeId> present = view.primaryOf(node).map(Member::id).filter(id -> placement.shardSlots(node).isEmpty());
        return view.member(loan.spare()).flatMap(Member::primary).filter(id -> !id.equals(node) && !present.equals(Optional.of(id)))
                // a spare that was down when the slots moved could not be pinned, and follows the last slot by itself
                .filter(id -> transfers.stream().noneMatch(transfer -> transfer.to().equals(id)))
                .flatMap(view::member).filter(primary -> primary.voter() && !primary.slots().intersects(served)).isPresent();
    }

    /** A spare that was lent to another shard follows the node into its own, if the node returns there during its maintenance. */
    public Stream<SlotRanges> servedShards(Loan loan) {
        return Stream.concat(Stream.of(placement.node()), loan.serves().stream()).map(placement::shardSlots);
    }

    /** Returns whether the pod has been recreated since the snapshot. A pod that announces another address always seems so. */
    public boolean isOfEarlierPod(PodFacts pod) {
        return !pod.at(placement.own().address().host());
    }
}
