package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ScaleDown;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Detects that a scale-down removes the last copy of a shard, while other shards stay. The detection is a pure
 * function.
 *
 * @param forGood whether the keys would be lost because no volume keeps them. The webhook refuses to delete such a pod
 * @param message the explanation. With {@code forGood} it is a clause that follows "because", and otherwise whole
 *     sentences
 */
public record ScaleDownLoss(boolean forGood, String message) {

    public static Optional<ScaleDownLoss> of(Situation s, ScaleDown scaleDown) {
        Set<NodeId> removed =
                DeletionPlanner.of(s).map(DeletionPlanner::removed).orElse(Set.of());
        Optional<Member> primary = s.primary().filter(Member::voter);
        if (scaleDown.toZero() || primary.isEmpty() || s.pod().isEmpty()) {
            return Optional.empty();
        }
        Member node = s.target().orElseThrow();
        boolean othersStay =
                s.view().voters().anyMatch(other -> !other.equals(primary.get()) && stays(s, other, removed));
        if (!othersStay || keepsCopy(s, node, primary.get(), removed)) {
            return Optional.empty();
        }
        PodFacts pod = s.pod().get();
        String what = "the last copy of the slots " + primary.get().slots();
        boolean empty = node.report().filter(report -> report.keys() == 0).isPresent();
        if (empty || keepsFiles(node, pod, scaleDown)) {
            return Optional.of(new ScaleDownLoss(
                    false,
                    "The scale-down removes pod " + pod.name() + " with " + what + ". "
                            + (empty ? "They have no keys" : "Its volume keeps the keys")
                            + ". Nobody serves these slots until you scale up again."));
        }
        return Optional.of(new ScaleDownLoss(
                true,
                "the scale-down would destroy " + what + ". Scale up again, or "
                        + wayOut(s, node, primary.get(), removed)));
    }

    private static boolean stays(Situation s, Member primary, Set<NodeId> removed) {
        return s.view().shardOf(primary.id()).anyMatch(member -> !removed.contains(member.id()) && !member.failing());
    }

    /**
     * Returns whether the shard still has a copy after this node has stopped. A replica may stop even if the scale-down
     * removes its primary too. The primary is checked when its own deletion is requested.
     */
    private static boolean keepsCopy(Situation s, Member node, Member primary, Set<NodeId> removed) {
        boolean followsPrimary = node.role() == Role.REPLICA
                && (primary.reachable() || node.receivesStream())
                && primary.pod().filter(PodFacts::terminating).isEmpty();
        return followsPrimary
                || s.view()
                        .shardOf(primary.id())
                        .filter(other -> !other.id().equals(node.id()) && !removed.contains(other.id()))
                        .anyMatch(other -> other.goodCopy() || (!primary.reachable() && hasKeys(other)));
    }

    private static boolean hasKeys(Member replica) {
        return replica.report().filter(report -> report.keys() > 0).isPresent()
                && replica.pod().filter(PodFacts::terminating).isEmpty();
    }

    /**
     * Returns whether the keys survive on a volume. A volume without a claim outlasts its pod, unless it is an
     * emptyDir. A server that does not answer is assumed to save its keys.
     */
    private static boolean keepsFiles(Member node, PodFacts pod, ScaleDown scaleDown) {
        boolean volumeStays = pod.volumes().isEmpty()
                ? pod.reach().container().writesVolume() && !pod.reach().restartsWithData()
                : !scaleDown.deletesClaims();
        boolean savesNothing = node.setting(Setting.APPEND_ONLY).equals(Optional.of("no"))
                && node.setting(Setting.SAVE).equals(Optional.of(""));
        return volumeStays && !savesNothing;
    }

    /**
     * Returns the advice for avoiding the loss, as the end of a sentence. The rebalance command also empties the other
     * shards that the scale-down removes, because the slots must not move to those shards.
     */
    private static String wayOut(Situation s, Member node, Member primary, Set<NodeId> removed) {
        if (!node.equals(primary) || !node.reachable()) {
            return "wait until its shard has a primary that answers";
        }
        if (s.view().replicasOf(primary.id()).stream()
                .anyMatch(replica -> replica.reachable() && !removed.contains(replica.id()))) {
            return "wait until its replica is in sync";
        }
        String weights = s.view()
                .voters()
                .filter(voter -> voter.equals(primary) || !stays(s, voter, removed))
                .map(voter -> voter.id().value() + "=0")
                .collect(Collectors.joining(" "));
        int port = node.pod()
                .flatMap(pod -> pod.reach().listening().port())
                .orElse(node.address().port());
        return "move the slots first: "
                + CliCommand.on(
                        List.of(node), "--cluster rebalance 127.0.0.1:" + port + " --cluster-weight " + weights);
    }
}
