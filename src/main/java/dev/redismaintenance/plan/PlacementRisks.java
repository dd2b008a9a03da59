package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What would the next failure of a machine cost, where a pod has come back to another one than it was recorded on? */
public final class PlacementRisks {
    private PlacementRisks() {}

    /**
     * Why it would cost more than before, where it would: copies of its shard have come together, or so many primaries that no majority
     * would be left.
     *
     * @param was      how all stood, and stands when the node has its role again
     * @param machines by pod, the Kubernetes Node on which it runs now
     */
    public static Optional<String> worse(Placement was, Map<String, String> machines) {
        Optional<Position> own = Optional.ofNullable(was.own());
        Optional<String> machine = own.map(Position::podName)
                .map(machines::get)
                .filter(m -> !own.flatMap(Position::kubernetesNode).equals(Optional.of(m)));
        if (machine.isEmpty()) {
            return Optional.empty();
        }
        String told = "pod " + own.get().podName() + " now runs on Kubernetes Node " + machine.get()
                + own.get().kubernetesNode().map(m -> " instead of " + m).orElse("") + ", ";
        return copies(own.get(), was.positions().values(), machines, machine.get())
                .or(() -> majority(own.get(), was.positions().values(), machines, machine.get()))
                .map(why -> told + why);
    }

    private static Optional<String> copies(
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
                        "together with " + String.join(", ", together) + " of the same shard: if that machine fails, "
                                + (together.size() == others.size()
                                        ? "no copy of the shard is left"
                                        : "the shard loses " + (together.size() + 1) + " of its " + (others.size() + 1)
                                                + " copies"));
    }

    private static Optional<String> majority(
            Position own, Collection<Position> all, Map<String, String> machines, String machine) {
        List<Position> voters = all.stream().filter(p -> !p.slots().isEmpty()).toList();
        long now = voters.stream()
                .filter(p -> machine.equals(machines.get(p.podName())))
                .count();
        long before = voters.stream()
                .filter(p -> p.kubernetesNode().equals(own.kubernetesNode()))
                .count();
        return !own.slots().isEmpty() && takesMajority(now, voters.size()) && !takesMajority(before, voters.size())
                ? Optional.of("with " + now + " of " + voters.size()
                        + " primaries: if that machine fails, no replica can be promoted")
                : Optional.empty();
    }

    private static boolean takesMajority(long gone, int voters) {
        return voters - gone < voters / 2 + 1;
    }

    private static NodeId shard(Position p) {
        return p.primary().orElse(p.id());
    }
}
