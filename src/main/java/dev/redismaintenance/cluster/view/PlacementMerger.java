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
 * Builds the placement to record when a pod enters a second maintenance before its first maintenance has been restored.
 * The result is the present placement, plus everything that the earlier placement still has to restore: the pod's role,
 * the workers, the shards of the replicas, and the settings.
 *
 * <p>The second maintenance cannot simply reuse the earlier placement, because the pod may have served for hours since
 * then. A handover or a slot migration needs the present node IDs, slots and settings, and has to know which nodes are
 * down.
 */
public final class PlacementMerger {

    private final Placement earlier;
    private final Placement present;
    private final Set<NodeId> formerIds;
    private final List<NodeId> spares;

    private PlacementMerger(Placement earlier, Placement present, Set<NodeId> formerIds, List<NodeId> spares) {
        this.earlier = earlier.succeededBy(present.node());
        this.present = present;
        this.formerIds = formerIds;
        this.spares = spares;
    }

    /**
     * Merges the earlier placement into the present placement.
     *
     * @param formerIds the IDs that the node had before it lost its files
     * @param spares the spare nodes that the pod's maintenance has borrowed
     * @param activation the ID of the merged placement, which distinguishes it from both inputs
     */
    public static Placement of(
            Placement earlier, Placement present, Set<NodeId> formerIds, List<NodeId> spares, String activation) {
        return new PlacementMerger(earlier, present, formerIds, spares).merge(activation);
    }

    private Placement merge(String activation) {
        Map<NodeId, Position> positions =
                withEarlierRoles(present.positions(), earlier.asOf(Placement.slots(present.positions())));
        Map<NodeId, Position> afterwards =
                withEarlierRoles(present.withoutMaintenances(), earlier.with(earlier.withoutMaintenances(), Map.of()));
        afterwards.values().removeAll(positions.values());
        // the epoch orders the maintenances of a shard, and this pod's maintenance began at the earlier epoch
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

    private Map<NodeId, Position> withEarlierRoles(Map<NodeId, Position> now, Placement before) {
        Map<NodeId, Position> restored = new TreeMap<>(now);
        restored.keySet().removeIf(id -> formerIds.contains(id) && !id.equals(present.node()));
        SlotRanges shard = present.shardSlots(present.node());
        // the node gets its earlier role back, unless somebody has attached the node to another shard since
        if (shard.isEmpty() || shard.intersects(before.shardSlots(before.node()))) {
            Placement.giveBack(restored, before.own());
            rejoinEarlierShard(restored, before.node(), before);
        }
        // this comes after the role is given back, because a spare that has taken the shard over can return to its
        // former shard only once it owns no slots
        restored.putAll(Placement.sparesHome(restored, spares, List.of(before)));
        // the other replicas return to their earlier shards. A replica that now belongs to a shard with slots returns
        // only if the node has no slots, because the replica has then followed the node's migrated slots
        before.positions().keySet().stream()
                .filter(id -> !id.equals(before.node())
                        && (shard.isEmpty() || present.shardSlots(id).isEmpty()))
                .forEach(id -> rejoinEarlierShard(restored, id, before));
        Map<String, Position> byPod = new HashMap<>();
        before.positions().values().stream()
                .filter(p -> !p.podName().isEmpty())
                .forEach(p -> byPod.put(p.podName(), p));
        restored.replaceAll((id, p) ->
                p.onMachineOf(Optional.ofNullable(before.positions().getOrDefault(id, byPod.get(p.podName())))));
        return restored;
    }

    private static void rejoinEarlierShard(Map<NodeId, Position> restored, NodeId id, Placement before) {
        if (before.positions().get(id).role() == Role.REPLICA
                && restored.containsKey(id)
                && restored.get(id).slots().isEmpty()) {
            Placement.owner(restored, before.shardSlots(id))
                    .ifPresent(primary -> restored.put(id, restored.get(id).following(Optional.of(primary))));
        }
    }
}
