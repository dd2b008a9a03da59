package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.plan.Reason;
import java.util.Optional;
import java.util.Set;

/**
 * Says why a pod is held and what to do, as the end of the sentence "pod cache-1 waits because".
 *
 * <p>{@code kubectl drain} prints this text every five seconds, behind about 140 characters of its own. So a wait that
 * ends by itself gets a fixed, short text. A pod that needs a person gets the cause and the next step. A pod that only
 * waits behind another pod gets the name of that pod, and the command that shows more.
 */
final class PodHoldMessage {

    /**
     * These reasons normally mean a short wait. If a server of the cluster has crashed, the wait may never end, so the
     * message has to give the details.
     */
    private static final Set<Reason> WAITS_FOR_SERVERS =
            Set.of(Reason.WaitingForReplica, Reason.WaitingForTurn, Reason.WaitingForPod);

    private PodHoldMessage() {}

    static String starting(String namespace) {
        return "its maintenance has not started yet. Wait, or see kubectl get rnm -n " + namespace;
    }

    /**
     * @param maintenance the maintenance of the pod, or of its worker
     * @param serverDown whether another server of the cluster has crashed
     */
    static String of(String pod, NodeMaintenance maintenance, boolean serverDown) {
        Optional<Condition> ready = ConditionList.find(maintenance, ConditionType.Ready);
        if (ready.isEmpty()) {
            return starting(maintenance.getMetadata().getNamespace());
        }
        String message = ready.get().getMessage();
        // The status of a worker's maintenance describes only one of its pods. Find out whether that is a different
        // pod.
        Optional<String> otherPod = PodText.subject(message)
                .filter(subject -> maintenance.getSpec().getPodName() == null && !subject.equals(pod));
        return normalWait(maintenance, serverDown)
                .or(() -> otherPod.map(other -> stuckAhead(other, maintenance)))
                .orElseGet(() -> MessageText.withReason(
                        PodText.continuing(pod, message), ready.get().getReason()));
    }

    /** Returns the text for a pod that waits for its turn behind the maintenance of another pod. */
    static String behind(NodeMaintenance first, boolean serverDown) {
        return normalWait(first, serverDown)
                .orElseGet(() -> stuckAhead(first.getSpec().getPodName(), first));
    }

    private static String stuckAhead(String pod, NodeMaintenance maintenance) {
        String reason = ReportedStatus.reason(maintenance)
                .map(known -> " (" + known + ")")
                .orElse("");
        return "the maintenance of pod " + pod + " goes first, and is stuck" + reason + ". For the next step, see "
                + describe(maintenance);
    }

    private static Optional<String> normalWait(NodeMaintenance maintenance, boolean serverDown) {
        return ReportedStatus.reason(maintenance)
                .filter(reason ->
                        ConditionList.find(maintenance, ConditionType.Stalled).isEmpty())
                .filter(reason -> !(serverDown && WAITS_FOR_SERVERS.contains(reason)))
                .flatMap(PodHoldMessage::normalWait)
                .map(why -> why + ". Wait, or see " + describe(maintenance));
    }

    private static String describe(NodeMaintenance maintenance) {
        return "kubectl describe rnm " + maintenance.getMetadata().getName() + " -n "
                + maintenance.getMetadata().getNamespace();
    }

    /**
     * Returns a short text for a wait that ends by itself. Returns empty if the reason shows a failure, or needs the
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
                    case WaitingForPod -> "a server of its cluster is not ready yet";
                    case WaitingForMember, TakingItsPlace, Reuniting -> "a server is joining the cluster again";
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
