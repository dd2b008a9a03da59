package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.WorkerLoss;
import dev.redismaintenance.plan.replica.RepairChecks;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the next steps of a repair as commands for a person. The commands have the same order and the same waits as
 * the operator's own steps.
 */
public record RepairAdvice(FailureDomain domain) {
    /**
     * The most commands in one message. The next check of the cluster names the remaining commands once these are done.
     */
    private static final int MOST_COMMANDS = 4;

    /** Separates two failovers, because simultaneous elections can make each other fail. */
    private static final String PAUSE = "; sleep 5; ";

    /** Returns the advice as sentences without the last full stop. */
    public String of(ClusterView view, RepairPlan plan) {
        PodAdvice pods = new PodAdvice(view, domain);
        // Without enough workers, new roles can still save a shard, but never the majority.
        if (pods.lacksPlaces()
                && WorkerLoss.ofCopies(WorkerLoss.positions(view), domain).isEmpty()) {
            return pods.text();
        }
        if (plan.changes().isEmpty()) {
            return unfitReplica(view).orElseGet(pods::text);
        }
        return plan.changes().getFirst() instanceof PlacementChange.Copies copies ? copies(copies) : failovers(plan);
    }

    private static String failovers(RepairPlan plan) {
        return "Fail over, which pauses the writes of a shard for milliseconds: "
                + plan.changes().stream()
                        .takeWhile(PlacementChange.Failover.class::isInstance)
                        .limit(MOST_COMMANDS)
                        .map(change ->
                                CliCommand.on(List.of(((PlacementChange.Failover) change).to()), "CLUSTER FAILOVER"))
                        .collect(Collectors.joining(PAUSE));
    }

    private static String copies(PlacementChange.Copies copies) {
        String gap = copies.second()
                .filter(last -> copies.withoutReplica())
                .map(last -> ", and " + last.primary().name() + " has no replica until both have ended")
                .orElse("");
        List<Member> pinned = copies.migrating().isEmpty() ? List.of() : ShardChangeRequirements.toPin(copies);
        String commands = Stream.concat(
                        Stream.of(attach(copies.first(), copies.second().isPresent() && pinned.isEmpty())),
                        copies.second().map(last -> attach(last, false)).stream())
                .collect(Collectors.joining(" && "));
        return "Attach replicas to other shards. Each command waits for its copy" + gap + ": "
                + whilePinned(pinned, commands);
    }

    private static String whilePinned(List<Member> nodes, String commands) {
        String set = "CONFIG SET " + Setting.ALLOW_REPLICA_MIGRATION;
        return nodes.isEmpty()
                ? commands
                : CliCommand.on(nodes, set + " no") + " && " + commands + "; " + CliCommand.on(nodes, set + " yes");
    }

    private static String attach(PlacementChange.Attachment attachment, boolean first) {
        return CliCommand.script(
                List.of(attachment.node()),
                "",
                true,
                cli -> "c() { " + cli + " \"$@\"; }; " + script(attachment, first));
    }

    /**
     * Returns the script that attaches a node to a shard. A replica becomes an empty primary first, so that it cannot
     * be elected before it has copied its new shard. The advice can be old when a person runs it, so the script for a
     * replica first checks that the target is still a primary.
     */
    private static String script(PlacementChange.Attachment attachment, boolean first) {
        Member node = attachment.node();
        String id = attachment.primary().id().value();
        String replicate = "c CLUSTER REPLICATE " + id + " | grep -q OK";
        String copied = "until c INFO replication | grep -q master_link_status:up; do sleep 1; done";
        if (!ShardChangeRequirements.needsReset(node)) {
            String isPrimary = "c CLUSTER NODES | grep -q \"^" + id + " .*master\" && ";
            return (node.role() == Role.REPLICA ? isPrimary + "c CLUSTER REPLICATE NO ONE | grep -q OK && " : "")
                    + replicate + " && " + copied;
        }
        NodeRow primary = node.row(attachment.primary().id())
                .orElseGet(() -> attachment.primary().report().orElseThrow().own());
        String pin = "c CONFIG SET " + Setting.ALLOW_REPLICA_MIGRATION;
        boolean pins = first && ShardChangeRequirements.needsPin(node);
        return "c CLUSTER NODES | grep \"^" + id + " .*master\" | grep -qF "
                + ShellText.quote(" " + primary.address().host() + ":")
                + " && c CLUSTER RESET SOFT | grep -q OK && " + (pins ? pin + " no && " : "")
                + "c CLUSTER MEET " + ShellText.quote(primary.address().host()) + " "
                + primary.address().port() + " " + primary.busPort()
                + " && until " + replicate + "; do sleep 1; done && " + copied + (pins ? " && " + pin + " yes" : "");
    }

    /** Returns the first few primaries that run in a worker or zone whose loss the cluster would not survive. */
    private List<Member> atRisk(ClusterView view) {
        return WorkerLoss.worstFirst(WorkerLoss.positions(view), domain).stream()
                .flatMap(risk -> risk.pods().stream())
                .flatMap(pod -> view.ofPod(pod).filter(Member::voter).stream())
                .distinct()
                .limit(MOST_COMMANDS)
                .toList();
    }

    /**
     * Names a replica that is in another worker or zone than its primary, but cannot take over. Moving a pod would not
     * help then.
     */
    private Optional<String> unfitReplica(ClusterView view) {
        return atRisk(view).stream()
                .flatMap(primary -> view.replicasOf(primary.id()).stream()
                        .filter(replica -> !domain.of(replica).equals(domain.of(primary)))
                        .flatMap(replica -> RepairChecks.againstPromotion(replica, primary)
                                .map(why -> "A failover has to wait, because the replica " + replica.name() + " " + why)
                                .stream()))
                .findFirst();
    }
}
