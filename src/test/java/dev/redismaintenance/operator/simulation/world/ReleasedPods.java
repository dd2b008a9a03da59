package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds the pods that the operator has allowed to go down at any moment. Like a user, this class reads only the
 * statuses of the maintenances. It ignores a maintenance whose safety checks are overridden.
 */
public final class ReleasedPods {
    private ReleasedPods() {}

    public static List<String> pods(World world) {
        List<NodeMaintenance> all = world.kubernetes.maintenances(InMemoryKubernetes.NAMESPACE);
        Set<String> machines = new TreeSet<>();
        all.stream()
                .filter(m -> says(m)
                        && !servesElsewhere(world, m)
                        && Children.owner(m, all)
                                .filter(o -> !MaintenanceIntent.wants(o))
                                .isEmpty())
                .forEach(m -> machines.add(machine(world, Children.owner(m, all).orElse(m))));
        return world.pods.known().stream()
                .filter(pod -> machines.contains(world.pods.machineOf(pod)))
                .toList();
    }

    /**
     * Returns whether the maintenance's pod has moved to another worker and serves there. Such a maintenance does not
     * allow the pod's former worker to go down, because other pods may remain there.
     */
    private static boolean servesElsewhere(World world, NodeMaintenance m) {
        return hasLeft(world, m)
                && ConditionList.find(m, ConditionType.Closed)
                        .filter(c -> c.getReason().equals(Finding.ServesElsewhere.name()))
                        .isPresent();
    }

    /**
     * Returns whether this pod maintenance belongs to the maintenance of a worker, and its pod is no longer on that
     * worker.
     */
    static boolean hasLeft(World world, NodeMaintenance m) {
        Optional<String> worker = Optional.ofNullable(m.getSpec().getPodName())
                .flatMap(world.pods::find)
                .flatMap(PodFacts::kubernetesNode);
        return Children.owner(m, world.kubernetes.maintenances(InMemoryKubernetes.NAMESPACE))
                .filter(owner -> !worker.equals(Optional.of(owner.getSpec().getNodeName())))
                .isPresent();
    }

    private static boolean says(NodeMaintenance m) {
        Optional<Condition> ready = ConditionList.find(m, ConditionType.Ready);
        return MaintenanceIntent.wants(m)
                && m.getSpec().getOverrideGates().isEmpty()
                && ready.filter(c -> c.getStatus() == ConditionStatus.True
                                && c.getReason().equals(Reason.InMaintenance.name()))
                        .isPresent();
    }

    /**
     * Returns the worker that the maintenance names, or else the worker on which its pod ran when the maintenance
     * began.
     */
    private static String machine(World world, NodeMaintenance m) {
        return MaintenanceIntent.hasNodeName(m)
                ? m.getSpec().getNodeName()
                : world.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE).stream()
                        .flatMap(s -> s.requests().stream())
                        .filter(request -> request.uid().equals(m.getMetadata().getUid()))
                        .findFirst()
                        .flatMap(request -> request.worker())
                        .orElseGet(() -> world.pods.machineOf(m.getSpec().getPodName()));
    }
}
