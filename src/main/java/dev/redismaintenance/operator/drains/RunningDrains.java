package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeStatus;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.machine.DrainPlanner;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Observes how far each automatic maintenance of a namespace is.
 *
 * @param down the snapshots of pods that were down when their maintenance began. Such a pod may never be ready on another worker
 */
record RunningDrains(
        List<PodFacts> pods, Set<String> down, Predicate<String> scaledAway, DrainMemory known, Instant now) {
    /** Returns whether the maintenance is one that {@link DrainLoop} begins and ends. Those of a worker's pods follow their owner. */
    static boolean takesTurns(NodeMaintenance m) {
        return Automatic.ofSinglePod(m) || (Automatic.is(m) && Intent.hasNodeName(m));
    }

    /** Returns the name under which {@link DrainPlanner} knows the worker or the pod. */
    static String turn(NodeMaintenance m) {
        return Intent.hasNodeName(m)
                ? m.getSpec().getNodeName()
                : DrainPlanner.ofPod(m.getSpec().getPodName());
    }

    DrainPlanner.Running of(NodeMaintenance m, String lapsed) {
        String turn = turn(m);
        DrainPlanner.Pods where = where(m);
        Duration away = Duration.ZERO;
        if (where == DrainPlanner.Pods.HERE) {
            known.emptySince().remove(turn);
        } else {
            away = since(known.emptySince().computeIfAbsent(turn, name -> now));
            known.fruitlessTurns().remove(turn);
        }
        boolean ending = m.getMetadata().getDeletionTimestamp() != null;
        int fruitless = known.fruitlessTurns().getOrDefault(turn, 0);
        return new DrainPlanner.Running(
                m.getMetadata().getName(), turn, quiet(m), where, away, ending, fruitless, lapsed);
    }

    DrainPlanner.Pods where(NodeMaintenance m) {
        DrainPlanner.Pods where = Intent.hasNodeName(m) ? whereAll(m) : whereOne(m);
        return where == DrainPlanner.Pods.UNPLACED && awaitsScaledAway(m) ? DrainPlanner.Pods.SCALED_AWAY : where;
    }

    private boolean awaitsScaledAway(NodeMaintenance m) {
        List<String> names = Intent.hasNodeName(m)
                ? m.getStatus().getNodes().stream().map(NodeStatus::getPodName).toList()
                : List.of(m.getSpec().getPodName());
        boolean endsAnyway = m.getSpec().isSkipShardsRestore() && !Intent.wants(m);
        return !endsAnyway
                && names.stream().allMatch(scaledAway)
                && pods.stream().noneMatch(pod -> names.contains(pod.name()));
    }

    /** A successor that does not become ready holds up nobody for long: the safety checks of the next maintenance count it as down. */
    private DrainPlanner.Pods whereOne(NodeMaintenance m) {
        Optional<PodFacts> pod =
                Children.podOf(m.getMetadata().getName(), m.getSpec().getPodName(), pods);
        if (pod.isPresent() && pod.map(PodFacts::uid).equals(Automatic.podUid(m))) {
            return DrainPlanner.Pods.HERE;
        }
        return pod.filter(this::arrived).isPresent() ? DrainPlanner.Pods.ELSEWHERE : DrainPlanner.Pods.UNPLACED;
    }

    private DrainPlanner.Pods whereAll(NodeMaintenance m) {
        List<NodeStatus> nodes =
                m.getStatus() == null ? List.of() : m.getStatus().getNodes();
        List<PodFacts> found = nodes.stream()
                .flatMap(n -> Children.podOf(n.getMaintenance(), n.getPodName(), pods).stream())
                .toList();
        Optional<String> machine = Optional.of(m.getSpec().getNodeName());
        if (nodes.isEmpty() || found.stream().anyMatch(p -> p.kubernetesNode().equals(machine))) {
            return DrainPlanner.Pods.HERE;
        }
        if (found.size() < nodes.size()
                || found.stream().anyMatch(p -> p.kubernetesNode().isEmpty())) {
            return DrainPlanner.Pods.UNPLACED;
        }
        return found.stream().allMatch(this::arrived) ? DrainPlanner.Pods.ELSEWHERE : DrainPlanner.Pods.ARRIVING;
    }

    private boolean arrived(PodFacts pod) {
        return pod.ready()
                || pod.mark().map(Mark::snapshot).filter(down::contains).isPresent();
    }

    /** Returns for how long the maintenance has released its pods, or has been Stalled. */
    private Duration quiet(NodeMaintenance m) {
        if (Automatic.ofSinglePod(m) && Reported.hasLeft(m)) {
            return since(known.releasedSince().computeIfAbsent(m.getMetadata().getUid(), uid -> now));
        }
        return ConditionList.find(m, ConditionType.Ready)
                .filter(c -> c.getStatus() == ConditionStatus.True)
                .or(() -> ConditionList.find(m, ConditionType.Stalled))
                .map(Condition::getLastTransitionTime)
                .map(time -> since(Instant.parse(time)))
                .orElse(Duration.ZERO);
    }

    private Duration since(Instant then) {
        return Duration.between(then, now);
    }
}
