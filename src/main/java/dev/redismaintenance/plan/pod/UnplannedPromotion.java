package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Detects that a node was promoted during its maintenance, and waits for the failed primary.
 *
 * <p>A replica in maintenance can win an election like any other, even while no operator runs. The failed primary usually returns as its
 * replica, and can then take the shard over again.
 */
public final class UnplannedPromotion {
    /**
     * How long the operator waits for the failed primary. Kubernetes waits this long before it replaces the pods of an
     * unreachable worker, and at most this long before it restarts a container.
     */
    static final Duration WAIT_FOR_FAILED_NODE = Duration.ofMinutes(5);

    private UnplannedPromotion() {}

    /** Returns when the promotion was first seen. Returns empty if the node owns no slot or has not handed its shard over yet. */
    public static Optional<Instant> since(Situation s, Request request) {
        if (!s.begun() || s.hasLeft() || s.target().filter(Member::voter).isEmpty()) {
            return Optional.empty();
        }
        return request.replicaUntil()
                .or(() -> elected(s) ? Optional.of(Instant.parse(request.now())) : Optional.empty());
    }

    /** Describes the promotion for the status and the event. */
    public static String text(Situation s) {
        Member node = s.target().orElseThrow();
        List<String> failed = failed(s);
        return node.name() + " was promoted during its maintenance and owns the slots " + node.slots()
                + (failed.isEmpty() ? "" : ", because " + String.join(" and ", failed) + " failed")
                + ". Do not shut its worker down";
    }

    /**
     * Makes a manual maintenance wait for the failed primary whose place this node has taken. Returns empty if the node
     * was not promoted, the former primary has left the cluster, or the waiting time is over. An automatic maintenance
     * waits elsewhere, as for any absent replica, because it must also consider how soon the worker will be removed.
     */
    static Optional<Decision> await(Situation s, Request request) {
        return since(s, request)
                .filter(at ->
                        s.automatic().isEmpty() && formerCopies(s).findAny().isPresent())
                .map(at -> at.plus(WAIT_FOR_FAILED_NODE))
                .filter(Instant.parse(request.now())::isBefore)
                .map(until -> Decisions.wait(
                        Reason.WaitingForFailedNode,
                        text(s) + ". Bring the failed node back: the operator waits for it until "
                                + TimeText.of(until)));
    }

    /**
     * Detects an election that happened while the operator was not looking. Each election raises the winner's epoch
     * (clusterHandleSlaveFailover).
     */
    private static boolean elected(Situation s) {
        Placement recorded = s.recorded().orElseThrow().placement();
        Member node = s.target().orElseThrow();
        boolean newRole = recorded.own().role() == Role.REPLICA
                || node.configEpoch() > recorded.own().configEpoch();
        return newRole
                && s.transfers().isEmpty()
                && node.slots().equals(recorded.shardSlots(recorded.node()))
                && !failed(s).isEmpty();
    }

    /** Returns the names of the failed nodes of the node's shard, including spares that were lent to it. */
    private static List<String> failed(Situation s) {
        return formerCopies(s)
                .filter(Member::failing)
                .map(Member::name)
                .sorted()
                .toList();
    }

    /** Returns the other members that had a copy of the shard: those in the snapshot, and borrowed spares. */
    private static Stream<Member> formerCopies(Situation s) {
        Placement recorded = s.recorded().orElseThrow().placement();
        SlotRanges shard = recorded.shardSlots(recorded.node());
        return s.view().all().stream()
                .filter(m -> !m.id().equals(recorded.node()))
                .filter(m -> recorded.shardSlots(m.id()).equals(shard)
                        || s.loans().stream().anyMatch(loan -> loan.spare().equals(m.id())));
    }
}
