package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides about a node that is down when its maintenance begins, such as a crashing replica or a server on a worker
 * without power.
 *
 * <p>Such a node serves nothing, so its pod is released once the cluster has marked the node as failed and the node
 * owns no slot. The pod's volume counts as the last copy while no other node of the shard is alive. The operator cannot
 * record the node's settings, so it does not change them if the node returns. No spare replaces the node either. The
 * maintenance can therefore end while the node is still down.
 */
public final class DownNodeRules {
    /**
     * How long the operator waits for a server after its container has started. A script may run before the server, and
     * the pod's status does not tell a slow script from a server that never starts.
     */
    private static final Duration LONGEST_START = Duration.ofMinutes(2);

    private DownNodeRules() {}

    /** Returns whether the node was already down when this maintenance began. */
    public static boolean atStart(Situation s) {
        return s.recorded().filter(r -> r.placement().wasDown()).isPresent();
    }

    /**
     * Checks whether a maintenance can begin although the operator cannot query the pod's server. Returns the wait or
     * the refusal, or empty if the maintenance can begin.
     */
    static Optional<Decision> admit(Situation s, Trouble trouble) {
        ClusterView view = s.view();
        Optional<Member> silent = s.target().filter(t -> trouble.noAnswer() && view.suspected(t));
        if (silent.isEmpty()) {
            return Optional.of(trouble.beforeBeginning());
        }
        Member node = silent.get();
        if (!view.down(node)) {
            return lastCopy(s)
                    .or(() -> Optional.of(Decisions.wait(
                            Reason.WaitingForFailover,
                            trouble.message()
                                    + ". The maintenance starts when a majority of the primaries has marked it as failed"
                                    + (node.voter() ? ", and " + takeover(view, node) : ""))));
        }
        return lastCopy(s)
                .or(() -> silent.filter(Member::voter)
                        .map(voter -> Decisions.wait(
                                Reason.WaitingForFailover,
                                trouble.message() + ". The maintenance starts when " + takeover(view, voter))));
    }

    private static String takeover(ClusterView view, Member primary) {
        String replicas = view.replicasOf(primary.id()).stream()
                .filter(DownNodeRules::alive)
                .map(Member::name)
                .sorted()
                .collect(Collectors.joining(" or "));
        return (replicas.isEmpty() ? "a replica" : replicas) + " has taken over its slots " + primary.slots();
    }

    /**
     * Refuses the maintenance of a failed node if no other node of its shard is alive, because the node's volume could
     * hold the last copy.
     */
    static Optional<Decision> lastCopy(Situation s) {
        ClusterView view = s.view();
        return s.target()
                .filter(node -> !alive(node))
                .flatMap(node -> possibleShards(view, node).stream()
                        .filter(primary -> view.shardOf(primary.id()).noneMatch(DownNodeRules::alive))
                        .findFirst()
                        .map(primary -> Decisions.refuse(
                                Reason.LastCopy,
                                "pod " + node.name() + " is down, and no other copy of the slots " + primary.slots()
                                        + " is alive. " + wayOut(view, node, primary))));
    }

    private static String wayOut(ClusterView view, Member node, Member primary) {
        if (node.pod()
                .filter(pod -> pod.containerIsDown() && !DeletionCost.mayHaveData(view, pod))
                .isPresent()) {
            return "This pod has no volume with data. Bring back another server of the shard, or assign the slots to another primary";
        }
        return "Its volume may hold the last copy, so keep it and its worker. Bring back "
                + (primary.id().equals(node.id()) ? "" : primary.name() + " or ") + "this server";
    }

    /**
     * Returns the primaries of the shards whose data the node may hold. The other nodes remember a failed and replaced
     * primary as a primary without slots, so that node may hold the data of any shard.
     */
    private static List<Member> possibleShards(ClusterView view, Member node) {
        return view.primaryOf(node.id())
                .filter(Member::voter)
                .map(List::of)
                .orElseGet(() -> view.voters().toList());
    }

    private static boolean alive(Member node) {
        return node.reachable() || !node.failing();
    }

    /** Returns whether the node was down when its maintenance began, and is still down. */
    static boolean still(Situation s) {
        return atStart(s) && s.target().filter(s.view()::down).isPresent();
    }

    /**
     * Refuses to migrate the slots of a node that was down when its maintenance began, and has since returned and been
     * promoted. The operator could not record that node's settings, and needs them to move the slots back.
     */
    static Decision withoutSlotMove(Situation s, Decision next) {
        boolean moves = next instanceof Decision.Act act
                && (act.step() instanceof Step.CountSlots || act.step() instanceof Step.RecordTransfers);
        if (!atStart(s) || !moves) {
            return next;
        }
        return Decisions.refuse(
                Reason.NoEligibleReplica,
                "pod " + s.target().orElseThrow().name()
                        + " was down when its maintenance began, and now owns slots that no replica "
                        + "can take over. Bring a replica back. To move the slots instead, delete this NodeMaintenance and create it "
                        + "again");
    }

    /**
     * Returns whether there is nothing to restore on a node that was down when its maintenance began. That is so if the
     * node is still down, or if it is a failed primary that has returned. Such a primary was recorded as a primary
     * without slots, but Redis makes it a replica of its successor, and the operator must not undo that.
     */
    public static boolean needsNoRestore(Situation s) {
        return atStart(s)
                && s.loans().isEmpty()
                && s.transfers().isEmpty()
                && !isRestarting(s)
                && (s.target().filter(Member::reachable).isEmpty() || returnedAsFormerPrimary(s));
    }

    /**
     * Returns whether the pod is being recreated. The maintenance must not end meanwhile: the pod could start empty,
     * and only the maintenance has recorded its shard. A terminating pod is waited for only if it has started empty
     * before, because a pod on a dead worker stays terminating for ever.
     */
    private static boolean isRestarting(Situation s) {
        Recorded recorded = s.recorded().orElseThrow();
        boolean startedEmpty = !recorded.predecessors().isEmpty();
        return s.pod()
                .filter(pod -> startedEmpty || (!pod.terminating() && recorded.isOfEarlierPod(pod)))
                .filter(pod -> pod.terminating()
                        || (!pod.running() && pod.reach().standstill().isEmpty()))
                .isPresent();
    }

    /** Returns whether the container of a recreated pod has only just started, so that its server may still answer. */
    static boolean awaitsServer(Situation s, Request request) {
        return s.pod()
                .filter(pod -> !request.skipShardsRestore()
                        && s.target().filter(Member::reachable).isEmpty())
                .filter(s.recorded().orElseThrow()::isOfEarlierPod)
                .flatMap(pod -> pod.reach().started())
                .filter(started -> Instant.parse(request.now()).isBefore(started.plus(LONGEST_START)))
                .isPresent();
    }

    private static boolean returnedAsFormerPrimary(Situation s) {
        Recorded recorded = s.recorded().orElseThrow();
        Optional<NodeId> same = s.node().filter(recorded.placement().node()::equals);
        return same.isPresent()
                && recorded.predecessors().isEmpty()
                && recorded.placement().own().role() == Role.PRIMARY
                && recorded.placement().own().slots().isEmpty();
    }

    /** Returns a remark for the final status if the node was down from the start and still does not answer. */
    public static List<String> remarks(Situation s) {
        return s.target().filter(Member::reachable).isPresent()
                ? List.of()
                : List.of(
                        s.recorded().orElseThrow().placement().podName()
                                + " does not answer; it was down when its maintenance began, so nothing was changed on its server");
    }
}
