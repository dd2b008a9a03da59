package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.HoldPurpose;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.StoppedPods;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tells a person the safest way to unblock a drain or an update while the webhook refuses to let a pod stop. The advice
 * is added to the status message, and warns if deleting the pod could lose data or stop a shard.
 */
final class BlockedStopAdvice {
    private static final Set<Reason> WAITS_FOR_SERVERS = Set.of(
            Reason.WaitingForReplica,
            Reason.WaitingForFailover,
            Reason.WaitingForFailedNode,
            Reason.WaitingForPod,
            Reason.WaitingForTurn);

    private static final Set<Reason> NAMES_REPAIR =
            Set.of(Reason.WaitingForReplica, Reason.ReplicaAway, Reason.ReplicaNotJoined);

    private final Situation s;
    private final StopRequest.Kind kind;
    private final StoppedPods stopped;

    private BlockedStopAdvice(Situation s, StopRequest.Kind kind) {
        this.s = s;
        this.kind = kind;
        this.stopped = s.subject().stopped();
    }

    /**
     * Adds the advice to the decision's message if somebody is trying to stop the pod. Whether that is a drain or an
     * update is read from the automatic maintenance, because the note on the pod expires earlier. A manual maintenance
     * has only the note on the pod.
     */
    static Decision addTo(Decision decision, Situation s) {
        return s.automatic()
                .flatMap(AutomaticRequest::kind)
                .or(() -> s.pod().flatMap(pod -> pod.leave().request()).map(StopRequest::kind))
                .filter(kind -> s.pod().isPresent() && decision.reason().hold() != HoldPurpose.NOTHING)
                .map(kind -> new BlockedStopAdvice(s, kind).addTo(decision))
                .orElse(decision);
    }

    private Decision addTo(Decision decision) {
        if (decision instanceof Decision.Refuse) {
            boolean namesRepair = NAMES_REPAIR.contains(decision.reason());
            Optional<String> step = withoutSuccessor(decision.reason())
                    .or(this::withoutLastingVolume)
                    .or(() -> repair(!namesRepair))
                    .or(() -> brokenLink().filter(cause -> !namesRepair))
                    .or(() -> unusedSpare(decision.reason()))
                    .or(() -> fewerReplicas().filter(text -> DeletionCost.of(s) == DeletionCost.WRITES));
            String message = withStep(decision, step);
            Optional<String> cost = cost().filter(text -> decision.reason() != Reason.NothingCanTakeOver);
            return decision.saying(
                    cost.map(text -> MessageText.withWarning(message, text)).orElse(message));
        }
        if (WAITS_FOR_SERVERS.contains(decision.reason()) && decision instanceof Decision.Wait) {
            return decision.saying(withStep(
                    decision,
                    repair(decision.reason().hold() == HoldPurpose.SHARD).or(() -> pendingReplica(decision.reason()))));
        }
        return decision;
    }

    private static String withStep(Decision decision, Optional<String> step) {
        return step.map(text -> MessageText.withNextStep(decision.message(), text))
                .orElse(decision.message());
    }

    /**
     * Returns how to bring back a stopped pod that blocks this maintenance.
     *
     * @param includeManualRepair whether to name a stopped pod even if only a person can repair it
     */
    private Optional<String> repair(boolean includeManualRepair) {
        List<PodFacts> down = stopped.all().stream()
                .filter(this::isInTheWay)
                .sorted(Comparator.comparing((PodFacts pod) ->
                                s.view().ofPod(pod.name()).filter(Member::voter).isEmpty())
                        .thenComparing(PodFacts::name))
                .toList();
        String namespace = " -n " + stopped.namespace();
        return down.stream()
                .filter(this::isSafeToUpdate)
                .findFirst()
                .map(pod -> "Pod " + pod.name() + " is down, and its update is still to come. " + replacement(pod)
                        + ": kubectl delete pod " + pod.name() + namespace)
                .or(() -> down.stream()
                        .filter(pod -> includeManualRepair)
                        .findFirst()
                        .map(pod -> comeback(pod) + " this shows the cause: kubectl describe pod " + pod.name()
                                + namespace));
    }

    /** A server whose container runs may only be slow to start, which is normal in a rolling update. */
    private static String comeback(PodFacts pod) {
        return pod.reach().started().isPresent()
                ? "Wait for the server in pod " + pod.name() + ". If it stays down,"
                : "Pod " + pod.name() + " is down. Bring its server back;";
    }

    /**
     * Advises ending the drain if a pending replica may be waiting for the drained worker. A replica whose local volume
     * is on that worker cannot start while the worker is cordoned.
     */
    private Optional<String> pendingReplica(Reason reason) {
        Optional<String> cordoned = s.pod().filter(PodFacts::nodeClosed).flatMap(PodFacts::kubernetesNode);
        return stopped.all().stream()
                .filter(pod -> reason == Reason.WaitingForReplica
                        && pod.kubernetesNode().isEmpty()
                        && !pod.volumes().isEmpty())
                .filter(pod -> s.pod().filter(pod::hasControllerOf).isPresent())
                .findFirst()
                .flatMap(pod -> cordoned.map(worker -> "Pod " + pod.name() + " is pending. If its volume is on worker "
                        + worker + ", end the drain: kubectl uncordon " + worker));
    }

    /**
     * Returns whether the stopped pod blocks this maintenance and needs a person. A pod that is only starting needs no
     * help, and a replica of another shard blocks nothing.
     */
    private boolean isInTheWay(PodFacts pod) {
        Optional<Member> primary = s.view()
                .ofPod(pod.name())
                .flatMap(m -> s.view().primaryOf(m.id()))
                .filter(Member::voter);
        boolean otherShard = primary.filter(p ->
                        p.reachable() && !s.node().flatMap(s.view()::primaryOf).equals(primary))
                .isPresent();
        return !pod.terminating() && (pod.running() || pod.reach().standstill().isPresent()) && !otherShard;
    }

    private boolean isSafeToUpdate(PodFacts pod) {
        boolean outdated =
                s.rollouts().stream().anyMatch(rollout -> rollout.toCome().contains(pod.name()));
        boolean returnsByItself =
                pod.reach().restartsWithData() && pod.reach().started().isEmpty();
        return outdated && (isDispensable(pod) || (!pod.volumes().isEmpty() && !returnsByItself));
    }

    private boolean isDispensable(PodFacts pod) {
        return DeletionCost.ofStopped(s, pod) == DeletionCost.NOTHING;
    }

    /**
     * Says what deleting the stopped pod would lose. The text asks the person to check where the data is. The operator
     * cannot ask a stopped server, and a volume claim could exist only for logs or a sidecar.
     */
    private String replacement(PodFacts pod) {
        return isDispensable(pod)
                ? "Replace it now, which loses no data"
                : "It may have the last copy of a shard. If its data is on "
                        + String.join(" and ", pod.volumes())
                        + ", and not in an emptyDir, replace it now";
    }

    private Optional<String> brokenLink() {
        return s.node().flatMap(s.view()::primaryOf).stream()
                .flatMap(primary -> s.view().replicasOf(primary.id()).stream()
                        .filter(replica -> BrokenReplicationLink.isDown(replica, primary))
                        .flatMap(replica -> BrokenReplicationLink.cause(replica, primary).stream()))
                .findFirst();
    }

    /**
     * Tells a person how to make an existing empty node a replica by hand. The refusal advises adding an empty node,
     * but during a rolling update the operator would not use that node by itself.
     */
    private Optional<String> unusedSpare(Reason reason) {
        boolean advised = Set.of(Reason.KeyTooBig, Reason.NoEligibleReplica, Reason.InsufficientCapacity)
                .contains(reason);
        return s.target()
                .filter(node -> advised && s.forUpdate() && node.voter())
                .flatMap(node -> s.view().all().stream()
                        .filter(m -> m.role() == Role.PRIMARY && !m.voter() && m.available())
                        .findFirst()
                        .map(spare -> "An update borrows no empty node. To use " + spare.name()
                                + ", run CLUSTER REPLICATE " + node.id().value() + " on it"));
    }

    /**
     * Advises on a primary from which no other node can ever take over, so that waiting will not help. The text says
     * what stopping the pod would lose, and gives the command that allows the stop.
     */
    private Optional<String> withoutSuccessor(Reason reason) {
        PodFacts pod = s.pod().orElseThrow();
        String data = pod.volumes().isEmpty()
                ? "all its keys are lost, because it has no volume claim"
                : "only the data on " + String.join(" and ", pod.volumes()) + " is kept";
        return Optional.of("If the pod stops, its slots are not served until it is back, and " + data
                        + ". To accept that: kubectl label pod " + pod.name() + " -n " + stopped.namespace()
                        + " redis-maintenance.dev/drainable=true")
                .filter(text -> reason == Reason.NothingCanTakeOver);
    }

    /** Advises on a stopped server that an update cannot repair, because the new pod would lack its files. */
    private Optional<String> withoutLastingVolume() {
        return s.pod()
                .filter(pod -> kind == StopRequest.Kind.Update && DeletionCost.of(s) == DeletionCost.VOLUME)
                .filter(pod -> DownServerFiles.endWithPod(s.view(), pod))
                .map(pod -> "Bring a server of the shard back, or accept the loss: kubectl label pod " + pod.name()
                        + " -n " + stopped.namespace() + " redis-maintenance.dev/drainable=true");
    }

    private Optional<String> fewerReplicas() {
        return s.node()
                .flatMap(s.view()::primaryOf)
                .flatMap(primary -> primary.setting(Setting.MIN_REPLICAS_TO_WRITE)
                        .map(Integer::parseInt)
                        .filter(demanded -> demanded > 0)
                        .map(demanded ->
                                "Add a replica, or accept writes with one replica fewer until the pod is back: "
                                        + CliCommand.on(
                                                s.view()
                                                        .shardOf(primary.id())
                                                        .filter(m -> m.reachable()
                                                                && m.pod().isPresent())
                                                        .toList(),
                                                "CONFIG SET " + Setting.MIN_REPLICAS_TO_WRITE + " " + (demanded - 1))));
    }

    private Optional<String> cost() {
        String pod = "pod " + s.pod().orElseThrow().name();
        return switch (DeletionCost.of(s)) {
            case NOTHING -> Optional.empty();
            case COPY ->
                ReleasePlanner.updatedWithoutCopy(s)
                        .filter(replica -> kind == StopRequest.Kind.Update)
                        .map(replica -> "The update takes no further replica until " + replica.name()
                                + " has a copy of its shard");
            case PRIMARY_CRASH ->
                Optional.of("Do not delete " + pod + ": "
                        + MessageText.cause(DeletionCostText.of(s, DeletionCost.PRIMARY_CRASH)));
            case VOLUME -> Optional.of("Keep the volume of " + pod + ": it may hold the last copy of a shard");
            case WRITES -> Optional.of("Deleting " + pod + " now would stop the writes of its shard");
            case ELECTION -> Optional.of("Deleting " + pod + " now can lose data");
            case LAST_COPY -> Optional.of("Do not delete " + pod + ": it may be the last copy");
            case UNKNOWN -> Optional.of("Do not delete " + pod + " unchecked: it may be the last copy");
        };
    }
}
