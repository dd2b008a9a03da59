package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.slots.MigrationHazards;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Words the cause for which a deletion, a resize or a scale-down is held, and adds the next step. It never advises
 * {@code --force}, which cuts the server's shutdown short.
 */
record DeletionAdvice(Situation s, PendingDeletion deletion) {

    /** Returns why the cluster needs the running server, as a clause that follows "because". */
    String need(DeletionCost cost) {
        Member node = s.target().orElseThrow();
        if (!node.voter()) {
            return DeletionCostText.of(s, cost);
        }
        if (new DeletionFailover(s, deletion).replica().isPresent()) {
            return "too few primaries are up to vote for its replica";
        }
        return hasReplica(node)
                ? "no replica can take over its slots " + node.slots()
                : "it has the last copy of the slots " + node.slots();
    }

    String toWait(String cause) {
        return cause + (deletion.isScaleDown() ? ". Wait, or scale up again" : ". Try again later, or " + override());
    }

    String toEvict(String cause) {
        return cause + ". Evict the pod, which keeps its keys, or " + override();
    }

    String toRevive() {
        return "its server is down or hangs, and may have the last copy of a shard, which its stop could destroy. Bring"
                + " a server of the shard back, or " + override();
    }

    String toCopyKeys() {
        return "it has keys in slots that it does not own. Write them again through the cluster and flush this node, or "
                + override();
    }

    String toScaleUp(String cause) {
        return cause + ". Scale up again, or " + override();
    }

    private String override() {
        PodFacts pod = s.pod().orElseThrow();
        return "accept the loss: kubectl label pod " + pod.name() + " -n "
                + s.subject().stopped().namespace() + " redis-maintenance.dev/drainable=true";
    }

    /**
     * Adds the command that lets a scale-down go on. It also empties the other shards that the scale-down removes,
     * because the slots must not move to those shards.
     */
    String toMoveSlots(String cause) {
        Member node = s.target().orElseThrow();
        if (!node.voter() || hasReplica(node)) {
            return toScaleUp(cause);
        }
        List<Member> emptied = s.view()
                .voters()
                .filter(voter -> voter.equals(node) || !stays(voter))
                .toList();
        if (emptied.size() == s.view().voters().count()) {
            return toScaleUp(cause);
        }
        Optional<Decision> unsafe = MigrationHazards.msetex(s.view(), emptied);
        if (unsafe.isPresent()) {
            return "it owns the slots " + node.slots() + ", and " + unsafe.get().message();
        }
        String weights =
                emptied.stream().map(voter -> voter.id().value() + "=0").collect(Collectors.joining(" "));
        int port = node.pod()
                .flatMap(pod -> pod.reach().listening().port())
                .orElse(node.address().port());
        return cause + ". Scale up again, or move the slots first: "
                + CliCommand.on(
                        List.of(node), "--cluster rebalance 127.0.0.1:" + port + " --cluster-weight " + weights);
    }

    private boolean hasReplica(Member primary) {
        return s.view().replicasOf(primary.id()).stream()
                .anyMatch(replica -> replica.reachable() && !deletion.removed().contains(replica.id()));
    }

    private boolean stays(Member primary) {
        return s.view()
                .shardOf(primary.id())
                .anyMatch(member -> !deletion.removed().contains(member.id()) && !member.failing());
    }
}
