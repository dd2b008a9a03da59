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
 * Merges two records of a cluster's placement (roles, slots, workers and settings), from which the operator restores
 * the cluster after a maintenance. This is needed when a pod enters a second maintenance before the first has been
 * undone. For example, a primary hands its shard over for a drain, and is updated while it is still a replica. After
 * the update, it has to become the primary again.
 *
 * <p>The result is the present placement, plus what the earlier placement still has to restore: the pod's role, the
 * workers, the shards of the replicas, and the settings. The earlier placement alone can be hours old, and a handover
 * or a slot migration needs the present node IDs, slots and settings, and has to know which nodes are down.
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
     * Returns the present placement, changed so that restoring it also undoes the pod's earlier maintenance.
     *
     * @param formerIds the node IDs that the pod's Redis server had before it lost its files
     * @param spares the servers that the pod's maintenance has borrowed as temporary replicas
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
        // The cluster's epoch tells which of several maintenances of a shard began first. The merged record keeps the
        // earlier epoch, because this pod's first maintenance began then.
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
        // The server gets back the role that it had before its first maintenance, unless somebody has attached it to
        // another shard since.
        if (shard.isEmpty() || shard.intersects(before.shardSlots(before.node()))) {
            Placement.giveBack(restored, before.own());
            rejoinEarlierShard(restored, before.node(), before);
        }
        // Servers that were borrowed as temporary replicas return to their own shards. This must come after giveBack: a
        // borrowed server that was promoted cannot leave while it still owns the shard's slots.
        restored.putAll(Placement.sparesHome(restored, spares, List.of(before)));
        // The other replicas return to their earlier shards. A replica that now serves a shard with slots stays there,
        // unless the server in maintenance has given its slots away. In that case the replica has only followed those
        // slots to their temporary owner.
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
