package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.plan.machine.IgnoredPods;
import dev.redismaintenance.plan.machine.LeaveRequests;
import dev.redismaintenance.plan.machine.LeaveRequests.Asked;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the requests that the webhook has recorded in one namespace into the input of {@link DrainPlanner}. */
final class RequestedDrains {
    private final LeaveRequests requests;
    private final List<Asked> asked;
    private final List<NodeMaintenance> all;
    private final List<NodeMaintenance> automatic;
    private final RunningDrains running;
    private final DrainMemory known;
    private final Map<String, String> removals;

    /** @param removals why each Kubernetes Node with a removal taint starts without a request */
    RequestedDrains(
            LeaveRequests requests, List<NodeMaintenance> all, RunningDrains running, Map<String, String> removals) {
        this.requests = requests;
        this.asked = requests.counting();
        this.all = all;
        this.automatic = all.stream().filter(RunningDrains::takesTurns).toList();
        this.running = running;
        this.known = running.known();
        this.removals = removals;
    }

    Optional<DrainAction> next(Set<String> declined) {
        remember();
        Set<String> turns = new TreeSet<>(removals.keySet());
        asked.forEach(one -> turns.add(one.turn()));
        automatic.stream().filter(this::continues).forEach(m -> turns.add(RunningDrains.turn(m)));
        // a declined Node has to stay in the list until its cordon ends
        declined.stream().filter(requests.leaving()::contains).forEach(turns::add);
        List<DrainPlanner.Running> blocking = automatic.stream()
                .filter(this::blocks)
                .map(m -> running.of(m, lapsed(m)))
                .toList();
        return asked.stream()
                .filter(this::servesNoCluster)
                .findFirst()
                .<DrainAction>map(one -> new DrainAction.Release(one.pod().name()))
                .or(() -> DrainPlanner.next(
                        turns.stream().map(this::leaving).toList(), blocking, declined, Duration.ZERO))
                .or(() -> requests.lapsed().map(pod -> new DrainAction.Withdraw(pod.name())));
    }

    private void remember() {
        Set<String> uids = automatic.stream().map(m -> m.getMetadata().getUid()).collect(Collectors.toSet());
        known.lastRequest().keySet().retainAll(uids);
        known.releasedSince().keySet().retainAll(uids);
        automatic.stream()
                .filter(this::blocks)
                .forEach(m -> known.lastTurn().put(RunningDrains.turn(m), requests.now()));
        for (NodeMaintenance m : automatic) {
            Optional<Instant> latest =
                    askedOf(RunningDrains.turn(m)).map(Asked::at).max(Comparator.naturalOrder());
            latest.ifPresent(at -> known.lastRequest().put(m.getMetadata().getUid(), at));
            known.lastRequest().putIfAbsent(m.getMetadata().getUid(), requests.now());
        }
    }

    private Stream<Asked> askedOf(String turn) {
        return asked.stream().filter(one -> one.turn().equals(turn));
    }

    /** Returns whether a maintenance continues without a request. The request of a pod ends with that pod. */
    private boolean continues(NodeMaintenance m) {
        boolean left = running.where(m) != DrainPlanner.Pods.HERE;
        if (!Intent.hasNodeName(m)) {
            return left
                    || requests.pods().stream()
                            .anyMatch(p -> p.terminating()
                                    && p.name().equals(m.getSpec().getPodName()));
        }
        Duration silence =
                Duration.between(known.lastRequest().get(m.getMetadata().getUid()), requests.now());
        return requests.leaving().contains(m.getSpec().getNodeName())
                && (left || silence.compareTo(requests.requestFor()) < 0);
    }

    /**
     * A maintenance that only waits for the update must not hold the update up. Neither must one whose pod is asked to leave again, as in a
     * rollback: the new maintenance of that pod takes its snapshot over. A pod that cannot be restored holds up only updates.
     */
    private boolean blocks(NodeMaintenance m) {
        boolean askedAgain = Automatic.ofSinglePod(m)
                && !Intent.wants(m)
                && running.where(m) != DrainPlanner.Pods.HERE
                && askedOf(RunningDrains.turn(m)).findAny().isPresent();
        boolean stuck = Automatic.ofSinglePod(m)
                && !Intent.wants(m)
                && Reported.is(m, ConditionType.Stalled)
                && held().stream().noneMatch(one -> one.kind() == LeaveRequest.Kind.Update);
        return running.where(m) == DrainPlanner.Pods.SCALED_AWAY
                || (!Reported.awaitsUpdate(m) && !askedAgain && !stuck);
    }

    private String lapsed(NodeMaintenance m) {
        if (Intent.hasNodeName(m) && !requests.leaving().contains(m.getSpec().getNodeName())) {
            return DrainPlanner.schedulable(m.getSpec().getNodeName());
        }
        return Automatic.requestedBy(m).equals(Optional.of(LeaveRequest.Kind.Update))
                ? "the update does not ask for this pod any more"
                : "no eviction was repeated for " + requests.requestFor().toSeconds() + " seconds";
    }

    private DrainPlanner.Leaving leaving(String turn) {
        Optional<Instant> lastTurn = Optional.ofNullable(known.lastTurn().get(turn));
        // a request has to be repeated to get another turn, or a cancelled drain would fail shards over until it
        // expires
        Optional<Asked> waiting = askedOf(turn)
                .filter(one -> !one.pod().leave().drainable())
                .filter(one -> one.kind() == LeaveRequest.Kind.Update
                        || lastTurn.filter(one.at()::isBefore).isEmpty())
                .findFirst();
        boolean removed = removals.containsKey(turn);
        boolean occupied =
                requests.pods().stream().anyMatch(pod -> pod.kubernetesNode().equals(Optional.of(turn)));
        return new DrainPlanner.Leaving(
                turn,
                removed ? removals.get(turn) : waiting.map(RequestedDrains::why).orElse(""),
                removed || DrainPlanner.podOf(turn).isPresent(),
                Duration.ZERO,
                waiting.isPresent() || (removed && occupied),
                all.stream()
                        .anyMatch(m -> !Automatic.is(m)
                                && Reported.holds(m)
                                && turn.equals(m.getSpec().getNodeName())),
                lastTurn.map(then -> Duration.between(then, requests.now())).orElse(DrainPlanner.NEVER));
    }

    private static String why(Asked one) {
        return switch (one.kind()) {
            case Drain -> "Kubernetes Node " + one.turn() + " is being drained";
            case Eviction -> "pod " + one.pod().name() + " is to be evicted";
            case Update ->
                "the StatefulSet " + one.pod().reach().statefulSet().orElse("") + " updates pod "
                        + one.pod().name();
        };
    }

    /** Returns whether the maintenance has found that the pod is no cluster node. */
    private boolean servesNoCluster(Asked one) {
        PodFacts pod = one.pod();
        Optional<NodeMaintenance> own = maintenanceOf(one).filter(Intent::wants).filter(Reported::answered);
        if (pod.leave().drainable() || own.isEmpty()) {
            return false;
        }
        NodeMaintenance m = own.get();
        if (Intent.hasNodeName(m)) {
            // a pod that the status does not mention may have opted in since the last check
            return Reported.settled(m)
                    && pod.mark().isEmpty()
                    && ConditionList.find(m, ConditionType.Ready)
                            .filter(ready -> IgnoredPods.in(ready.getMessage()).contains(pod.name()))
                            .isPresent();
        }
        return pod.mark().isEmpty() && Reported.stalledBy(m, Reason.NotAClusterMember);
    }

    private Optional<NodeMaintenance> maintenanceOf(Asked one) {
        return all.stream()
                .filter(m -> (Intent.hasNodeName(m) || Automatic.ofSinglePod(m))
                        && RunningDrains.turn(m).equals(one.turn()))
                .filter(Reported::holds)
                .findFirst();
    }

    /** Returns the pods that are held, with the maintenance that each waits for and what that says. */
    Map<String, String> causes(Set<String> declined) {
        Map<String, String> causes = new HashMap<>();
        for (Asked one : held()) {
            Optional<String> cause = maintenanceOf(one)
                    .map(m -> text(m))
                    .or(() ->
                            automatic.stream().filter(this::blocks).findFirst().map(m -> "it waits for " + text(m)));
            if (declined.contains(one.turn()) && maintenanceOf(one).isEmpty()) {
                cause = Optional.of("someone has deleted the automatic maintenance of Kubernetes Node " + one.turn()
                        + ". Uncordon the Node, or create a NodeMaintenance for it");
            }
            cause.ifPresent(text -> causes.put(one.pod().name(), text));
        }
        return causes;
    }

    List<Asked> held() {
        return asked.stream().filter(one -> !one.pod().leave().drainable()).toList();
    }

    private static String text(NodeMaintenance m) {
        Optional<Condition> stalled = ConditionList.find(m, ConditionType.Stalled);
        String state = stalled.map(c -> " is stalled (" + c.getReason() + "): " + c.getMessage())
                .or(() -> ConditionList.find(m, ConditionType.Ready).map(c -> ": " + c.getMessage()))
                .orElse(" starts");
        return "NodeMaintenance " + m.getMetadata().getName() + state;
    }
}
