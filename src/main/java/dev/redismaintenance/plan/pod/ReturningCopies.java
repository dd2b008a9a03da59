package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import dev.redismaintenance.plan.replica.ShardCopies;
import java.util.Optional;

/**
 * Tells whether a cluster that needs a running server will be able to do without it, because a copy or a primary is on
 * its way back. A pod that crashes, or cannot be scheduled, is not on its way.
 */
record ReturningCopies(Situation s, PendingDeletion deletion) {

    /** Returns what is on its way, as a clause that follows "because". */
    Optional<String> awaited(DeletionCost cost) {
        ClusterView view = s.view();
        Member node = s.target().orElseThrow();
        if (cost == DeletionCost.PRIMARY_CRASH) {
            return DeletionCost.endangeredPrimary(s).flatMap(this::replicaOf);
        }
        if (view.movesSlots(node.id())) {
            return Optional.of("its slots are moving");
        }
        if (s.slots().unsaved().holds() && !node.voter()) {
            return Optional.of("the keys that it has given away are not saved yet");
        }
        Optional<Member> primary = s.primary().filter(Member::voter);
        if (primary.isEmpty() || DeletionFailover.isPrimary(s) != node.voter()) {
            return Optional.of("the nodes do not agree on its role yet").filter(text -> !view.agreed());
        }
        if (!node.voter() && cost != DeletionCost.WRITES) {
            return primaryFor(node, primary.get());
        }
        if (new DeletionFailover(s, deletion).replica().isPresent()) {
            return Optional.of("too few primaries are up to vote for its replica")
                    .filter(text -> anyPodStarts() || !deletion.absences().isEmpty());
        }
        return replicaOf(primary.get());
    }

    /** Returns why a replica will get a primary that serves and stays, or will become the primary itself. */
    private Optional<String> primaryFor(Member replica, Member primary) {
        if (primary.reachable()) {
            if (!DeletionCost.stays(s, primary)) {
                return Optional.of("its primary " + primary.name() + " is about to stop");
            }
            boolean changes = primary.failing()
                    || !s.view().agreed()
                    || primary.report()
                            .filter(report -> report.replication().failingOver())
                            .isPresent();
            return Optional.of("its shard is changing its primary").filter(text -> changes);
        }
        boolean electable = DeletionFailover.hasMajority(s.view())
                && replica.report().filter(report -> report.keys() > 0).isPresent();
        return Optional.of("its primary does not answer, and no replica has taken over yet")
                .filter(text ->
                        electable || restarts(primary) || inMaintenance(primary).isPresent());
    }

    private Optional<String> replicaOf(Member primary) {
        Optional<Member> returning = ShardCopies.of(s.view(), primary).stream()
                .filter(copy -> !s.node().equals(Optional.of(copy.id()))
                        && !deletion.removed().contains(copy.id()))
                .filter(copy -> copy.reachable() ? catchesUp(copy, primary) : restarts(copy))
                .findFirst();
        return inMaintenance(primary)
                .or(() -> returning.map(copy -> copy.pod().isPresent()
                        ? "the replica " + copy.name() + " of its shard is not ready and in sync yet"
                        : "a replica of its shard is restarting"));
    }

    private Optional<String> inMaintenance(Member primary) {
        return deletion.absences().stream()
                .filter(absence -> absence.shard().intersects(primary.slots()))
                .filter(absence -> s.view()
                        .ofPod(absence.pod())
                        .filter(copy -> deletion.removed().contains(copy.id())
                                || BrokenReplicationLink.repair(s.view(), copy, primary)
                                        .isPresent())
                        .isEmpty())
                .findFirst()
                .map(absence -> "pod " + absence.pod() + " of its shard is not back from NodeMaintenance "
                        + absence.maintenance() + " yet");
    }

    private static boolean catchesUp(Member replica, Member primary) {
        NodeReport report = replica.report().orElseThrow();
        if (report.loading() || report.replication().syncing() || ShardCopies.isCopying(primary, replica)) {
            return true;
        }
        return replica.role() == Role.REPLICA
                && (replica.pod().filter(PodFacts::terminating).isPresent()
                        || (replica.receivesStream() && !(replica.inSync() && replica.available())));
    }

    /**
     * Returns whether a node that does not answer is expected back. Redis answers nothing while it loads a copy, and
     * the other nodes then keep their contact with it. A recreated pod has an address that no node knows yet.
     */
    private boolean restarts(Member node) {
        if (node.pod().isEmpty()) {
            return anyPodStarts();
        }
        PodFacts pod = node.pod().get();
        return !pod.hasCrashed()
                && (pod.terminating() || !pod.ready() || !s.view().suspected(node));
    }

    private boolean anyPodStarts() {
        return s.subject().stopped().all().stream()
                .anyMatch(pod -> !pod.hasCrashed() && pod.reach().started().isEmpty());
    }
}
