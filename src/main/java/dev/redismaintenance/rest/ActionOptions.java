package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Translates the body of a POST into spec fields of a NodeMaintenance. Fields of Redis Enterprise that have no meaning here are ignored.
 * An unknown field is refused, because it may be a misspelling of one that matters.
 */
final class ActionOptions {
    static final String SNAPSHOT_NAME = "snapshot_name";
    /** The highest {@code max_concurrent_actions}. The kubectl rladmin plugin has the same limit of six digits. */
    private static final int MAX_MOVES = 999_999;

    private static final int MAX_ECHOED_LENGTH = 60;
    private static final Set<String> ON_FIELDS = Set.of(
            "overwrite_snapshot",
            "evict_ha_replica",
            "evict_active_active_replica",
            "evict_dbs",
            "keep_slave_shards",
            "demote_node",
            "max_concurrent_actions");
    private static final Set<String> OFF_FIELDS =
            Set.of(SNAPSHOT_NAME, "skip_shards_restore", "max_concurrent_actions");

    private ActionOptions() {}

    /** @param databases the names by which a client may refer to the cluster's only database */
    static ObjectNode toSpec(NodeActionType action, JsonNode body, List<String> databases) throws RestException {
        if (!(body.isMissingNode() || body.isNull() || body.isObject())) {
            throw RestException.badRequest("the body has to be a JSON object, such as {}");
        }
        Set<String> known = action == NodeActionType.MAINTENANCE_ON ? ON_FIELDS : OFF_FIELDS;
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            String name = field.getKey();
            if (!known.contains(name)) {
                throw RestException.badRequest(action.apiName() + " has no field " + shortened(name) + "; it has "
                        + String.join(", ", new TreeSet<>(known)));
            }
        }
        ObjectNode spec = action == NodeActionType.MAINTENANCE_ON ? onSpec(body, databases) : offSpec(body);
        JsonNode moves = body.path("max_concurrent_actions");
        if (!absent(moves)) {
            if (!moves.isIntegralNumber()
                    || !moves.canConvertToInt()
                    || moves.intValue() < 1
                    || moves.intValue() > MAX_MOVES) {
                throw RestException.badRequest("max_concurrent_actions has to be a number from 1 to " + MAX_MOVES);
            }
            spec.put("maxConcurrentMoves", moves.intValue());
        }
        return spec;
    }

    private static String shortened(String name) {
        return name.length() <= MAX_ECHOED_LENGTH ? name : name.substring(0, MAX_ECHOED_LENGTH) + "…";
    }

    private static ObjectNode onSpec(JsonNode body, List<String> databases) throws RestException {
        checkEvictDbs(body.path("evict_dbs"), databases);
        flag(body, "evict_active_active_replica", true);
        // demote_node is validated and then ignored. In Redis Enterprise, it concerns the cluster manager, which does
        // not exist here. Our spec.demoteNode means something else: with it, the operator would refuse the maintenance
        // of a primary that has no replica.
        flag(body, "demote_node", false);
        boolean evicts = flag(body, "evict_ha_replica", true) && !flag(body, "keep_slave_shards", false);
        return commonSpec(NodeActionType.MAINTENANCE_ON)
                .put("overwriteSnapshot", flag(body, "overwrite_snapshot", false))
                .put("evictHaReplica", evicts)
                .put("maxConcurrentMoves", 1)
                .put("skipShardsRestore", false)
                .put("giveUpWhenRefused", true);
    }

    private static ObjectNode offSpec(JsonNode body) throws RestException {
        JsonNode name = body.path(SNAPSHOT_NAME);
        boolean skips = flag(body, "skip_shards_restore", false);
        if (!absent(name) && !name.isTextual()) {
            throw RestException.badRequest("snapshot_name has to be a text");
        }
        if (!absent(name) && skips) {
            throw RestException.badRequest(
                    "snapshot_name says what to restore and skip_shards_restore says to restore nothing: leave one "
                            + "of them out");
        }
        return commonSpec(NodeActionType.MAINTENANCE_OFF).put("skipShardsRestore", skips);
    }

    private static ObjectNode commonSpec(NodeActionType action) {
        return Json.object()
                .put("mode", action.mode().name())
                .put("dryRun", false)
                .put("takeSnapshot", "")
                .put("snapshotName", "");
    }

    private static void checkEvictDbs(JsonNode names, List<String> databases) throws RestException {
        if (absent(names)) {
            return;
        }
        if (!names.isArray()) {
            throw RestException.badRequest("evict_dbs has to be a list");
        }
        for (JsonNode name : names) {
            if (!databases.contains(name.asText())) {
                throw RestException.badRequest(
                        "a node here holds one database, 1, and evict_dbs names another: leave it out");
            }
        }
    }

    private static boolean flag(JsonNode body, String name, boolean defaultValue) throws RestException {
        JsonNode value = body.path(name);
        if (!absent(value) && !value.isBoolean()) {
            throw RestException.badRequest(name + " has to be true or false");
        }
        return absent(value) ? defaultValue : value.booleanValue();
    }

    private static boolean absent(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }
}
