package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks whether a worker failure would do more harm because a pod has changed its worker during a maintenance. */
public final class PlacementRisks {
    private PlacementRisks() {}

    /**
     * Describes the new risk, if any: copies of the pod's shard share a worker, or that worker's failure leaves no
     * majority of primaries.
     *
     * @param recorded the roles and workers from before the maintenance. These roles apply again when the maintenance
     *     ends
     * @param machines the worker on which each pod runs now, by the name of the pod
     */
    public static Optional<String> worse(Placement recorded, Map<String, String> machines) {
        return fewerCopies(recorded, machines)
                .or(() -> describe(recorded, machines, PlacementRisks::colocatedPrimaries));
    }

    /** Describes only the risk that does not depend on roles: copies of the pod's shard share a worker. */
    public static Optional<String> fewerCopies(Placement recorded, Map<String, String> machines) {
        return describe(recorded, machines, PlacementRisks::colocatedCopies);
    }

    private interface Check {
        Optional<String> risk(Position own, Collection<Position> all, Map<String, String> machines, String machine);
    }

    private static Optional<String> describe(Placement recorded, Map<String, String> machines, Check check) {
        Optional<Position> own = Optional.ofNullable(recorded.own());
        Optional<String> machine = own.map(Position::podName)
                .map(machines::get)
                .filter(m -> !own.flatMap(Position::kubernetesNode).equals(Optional.of(m)));
        if (machine.isEmpty()) {
            return Optional.empty();
        }
        String prefix = "pod " + own.get().podName() + " now runs on worker " + machine.get()
                + own.get().kubernetesNode().map(m -> " instead of " + m).orElse("") + ", ";
        return check.risk(own.get(), recorded.positions().values(), machines, machine.get())
                .map(why -> prefix + why);
    }

    private static Optional<String> colocatedCopies(
            Position own, Collection<Position> all, Map<String, String> machines, String machine) {
        List<Position> others = all.stream()
                .filter(p -> !p.id().equals(own.id()) && shard(p).equals(shard(own)))
                .toList();
        List<String> together = others.stream()
                .filter(p -> machine.equals(machines.get(p.podName()))
                        && !p.kubernetesNode().equals(own.kubernetesNode()))
                .map(Position::podName)
                .sorted()
                .toList();
        return together.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "together with " + String.join(", ", together) + " of the same shard: if that worker fails, "
                                + (together.size() == others.size()
                                        ? "no copy of the shard is left"
                                        : "the shard loses " + (together.size() + 1) + " of its " + (others.size() + 1)
                                                + " copies"));
    }

    private static Optional<String> colocatedPrimaries(
            Position own, Collection<Position> all, Map<String, String> machines, String machine) {
        List<Position> voters = all.stream().filter(p -> !p.slots().isEmpty()).toList();
        long now = voters.stream()
                .filter(p -> machine.equals(machines.get(p.podName())))
                .count();
        long before = voters.stream()
                .filter(p -> p.kubernetesNode().equals(own.kubernetesNode()))
                .count();
        return !own.slots().isEmpty() && losesMajority(now, voters.size()) && !losesMajority(before, voters.size())
                ? Optional.of("with " + now + " of " + voters.size()
                        + " primaries: if that worker fails, no replica can be promoted")
                : Optional.empty();
    }

    private static boolean losesMajority(long gone, int voters) {
        return gone > WorkerLoss.mostPrimaries(voters);
    }

    private static NodeId shard(Position p) {
        return p.primary().orElse(p.id());
    }
}
