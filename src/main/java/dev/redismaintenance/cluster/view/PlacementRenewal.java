package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Gives a new placement of a pod all that its earlier placement has still to restore: the role, the workers, the shards of the replicas,
 * and the settings.
 *
 * <p>The earlier placement cannot serve for a pod that leaves a second time. The pod may have served for hours, and a handover or a
 * migration needs the present node IDs, slots and settings. It also has to know which nodes are down.
 */
public final class PlacementRenewal {

    private final Placement earlier;
    private final Placement present;
    private final Set<NodeId> formerIds;
    private final List<NodeId> spares;

    private PlacementRenewal(Placement earlier, Placement present, Set<NodeId> formerIds, List<NodeId> spares) {
        this.earlier = earlier.succeededBy(present.node());
        this.present = present;
        this.formerIds = formerIds;
        this.spares = spares;
    }

    /**
     * @param formerIds those that the node had before it lost its files
     * @param spares the nodes that the pod has borrowed
     * @param activation tells the result from both placements
     */
    public static Placement of(
            Placement earlier, Placement present, Set<NodeId> formerIds, List<NodeId> spares, String activation) {
        return new PlacementRenewal(earlier, present, formerIds, spares).renewed(activation);
    }

    private Placement renewed(String activation) {
        Map<NodeId, Position> positions =
                restored(present.positions(), earlier.asOf(Placement.slots(present.positions())));
        Map<NodeId, Position> afterwards =
                restored(present.withoutMaintenances(), earlier.with(earlier.withoutMaintenances(), Map.of()));
        afterwards.values().removeAll(positions.values());
        // the epoch orders the maintenances of a shard, and this one began with the earlier placement
        return new Placement(
                present.node(),
                present.podName(),
                activation,
                present.takenBy(),
                present.takenAt(),
                present.reason(),
                present.server(),
                earlier.currentEpoch(),
                present.dataBytes(),
                present.volumes(),
                positions,
                present.without(List.of(earlier)).settings(),
                present.gated(),
                afterwards,
                present.controller());
    }

    private Map<NodeId, Position> restored(Map<NodeId, Position> now, Placement before) {
        Map<NodeId, Position> home = new TreeMap<>(now);
        home.keySet().removeIf(id -> formerIds.contains(id) && !id.equals(present.node()));
        SlotRanges shard = present.shardSlots(present.node());
        // a node that somebody has attached to another shard stays there
        if (shard.isEmpty() || shard.intersects(before.shardSlots(before.node()))) {
            Placement.giveBack(home, before.own());
            follow(home, before.node(), before);
        }
        // a spare that has taken the shard over can go home only without it
        home.putAll(Placement.sparesHome(home, spares, List.of(before)));
        // only a replica that has followed the node's slots returns from another shard
        before.positions().keySet().stream()
                .filter(id -> !id.equals(before.node())
                        && (shard.isEmpty() || present.shardSlots(id).isEmpty()))
                .forEach(id -> follow(home, id, before));
        Map<String, Position> byPod = new HashMap<>();
        before.positions().values().stream()
                .filter(p -> !p.podName().isEmpty())
                .forEach(p -> byPod.put(p.podName(), p));
        home.replaceAll((id, p) ->
                p.onMachineOf(Optional.ofNullable(before.positions().getOrDefault(id, byPod.get(p.podName())))));
        return home;
    }

    private static void follow(Map<NodeId, Position> home, NodeId id, Placement before) {
        if (before.positions().get(id).role() == Role.REPLICA
                && home.containsKey(id)
                && home.get(id).slots().isEmpty()) {
            Placement.owner(home, before.shardSlots(id))
                    .ifPresent(primary -> home.put(id, home.get(id).following(Optional.of(primary))));
        }
    }
}
