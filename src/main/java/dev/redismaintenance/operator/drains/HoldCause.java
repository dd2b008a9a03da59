package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;

/**
 * Writes the text that says why a pod is held and what to do. The text completes the sentence "pod cache-1 waits
 * because".
 *
 * <p>{@code kubectl drain} prints the text every five seconds, after about 140 characters of its own. A wait that ends
 * by itself therefore gets a fixed, short text. For any other wait, the text quotes the status of the maintenance,
 * which says what to do.
 */
final class HoldCause {

    private HoldCause() {}

    static String starting(String namespace) {
        return "its maintenance has not started yet. Wait, or see kubectl get rnm -n " + namespace;
    }

    /**
     * Returns the text for a pod that waits for this maintenance.
     *
     * @param serverDown whether another server of the cluster has crashed. A wait for other servers may then not end by
     *     itself
     */
    static String of(NodeMaintenance m, boolean serverDown) {
        String name = m.getMetadata().getName();

        Optional<Condition> ready = ConditionList.find(m, ConditionType.Ready);
        if (ready.isEmpty()) {
            return starting(m.getMetadata().getNamespace());
        }
        if (ConditionList.find(m, ConditionType.Stalled).isPresent()) {
            return "NodeMaintenance " + name + " is stalled (" + ready.get().getReason() + "): "
                    + ready.get().getMessage();
        }
        return Reported.reason(m)
                .filter(reason ->
                        !(serverDown && (reason == Reason.WaitingForReplica || reason == Reason.WaitingForTurn)))
                .flatMap(HoldCause::normalWait)
                .map(why -> why + ". Wait, or see " + describe(m))
                .orElse("NodeMaintenance " + name + " reports " + ready.get().getReason() + ": "
                        + ready.get().getMessage());
    }

    /**
     * Returns the text for a pod whose own maintenance waits behind the maintenance {@code first}. The cause comes from
     * {@code first}. If that wait may not end by itself, the text also points to the pod's own maintenance, whose
     * status may offer another solution.
     */
    static String behind(NodeMaintenance first, NodeMaintenance own, boolean serverDown) {
        String cause = of(first, serverDown);
        return serverDown || ProgressReader.of(first).stalled() ? cause + ". See also " + describe(own) : cause;
    }

    private static String describe(NodeMaintenance m) {
        return "kubectl describe rnm " + m.getMetadata().getName() + " -n "
                + m.getMetadata().getNamespace();
    }

    /**
     * Returns the short text for a wait that ends by itself. Returns empty if the reason shows a failure, or needs the
     * decision of a person.
     */
    private static Optional<String> normalWait(Reason reason) {
        return Optional.ofNullable(
                switch (reason) {
                    case TakingSnapshot, Closing, Cordoning, EnteringNodes -> "its maintenance is under way";
                    case HandingOver, WaitingForHandover -> "a failover is under way";
                    case CountingSlots, PreparingMove -> "a slot migration is being prepared";
                    case MovingSlots -> "slots are moving to other primaries";
                    case MovingReplicaDuty -> "a spare node is replacing a replica";
                    case WaitingForReplica -> "a replica is not in sync yet";
                    case WaitingForViews, ReportingAddress -> "the nodes do not agree on the topology yet";
                    case WaitingForTurn -> "another change of its cluster goes first";
                    case WaitingForClients -> "clients still send commands to a former primary";
                    case WaitingForElection -> "Redis allows no new election yet";
                    case EvictingPods -> "a pod has to start on another worker first";
                    case WaitingForRelease, InMaintenance -> "the last safety checks have not passed yet";
                    default -> null;
                });
    }
}
