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
 * Says why a pod is held and what to do, as the end of "pod cache-1 waits because". {@code kubectl drain} prints this every five seconds,
 * behind about 140 characters of its own. So a wait that ends by itself gets a fixed, short text. Any other quotes the status, whose
 * message names the way out.
 */
final class HoldCause {

    private HoldCause() {}

    static String starting(String namespace) {
        return "its maintenance has not started yet. Wait, or see kubectl get rnm -n " + namespace;
    }

    /** @param serverDown another server of the cluster has crashed, so a wait for other servers may not end by itself */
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

    /** The maintenance that goes first has the cause. The pod's own one can name a further way out. */
    static String behind(NodeMaintenance first, NodeMaintenance own, boolean serverDown) {
        String cause = of(first, serverDown);
        return serverDown || ProgressReader.of(first).stalled() ? cause + ". See also " + describe(own) : cause;
    }

    private static String describe(NodeMaintenance m) {
        return "kubectl describe rnm " + m.getMetadata().getName() + " -n "
                + m.getMetadata().getNamespace();
    }

    /** Returns empty for a reason that shows a failure or needs a decision. */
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
