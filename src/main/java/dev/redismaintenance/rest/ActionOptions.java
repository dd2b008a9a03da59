package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.Set;

/**
 * What the body of a POST asks for, as fields of the spec of a NodeMaintenance. Fields that mean nothing here are accepted and left out;
 * one that nobody knows may be a misspelt one that does, and is refused.
 */
final class ActionOptions {
    static final String SNAPSHOT_NAME = "snapshot_name";
    private static final int MOST_MOVES = 1000;
    private static final int LONGEST_NAME = 60;
    private static final Set<String> ON = Set.of(
            "overwrite_snapshot",
            "evict_ha_replica",
            "evict_active_active_replica",
            "evict_dbs",
            "keep_slave_shards",
            "demote_node",
            "max_concurrent_actions");
    private static final Set<String> OFF = Set.of(SNAPSHOT_NAME, "skip_shards_restore", "max_concurrent_actions");

    private ActionOptions() {}

    /** @param databases by which the one database of the cluster may be called */
    static ObjectNode of(Action action, JsonNode body, Set<String> databases) throws RestException {
        if (!(body.isMissingNode() || body.isNull() || body.isObject())) {
            throw RestException.badRequest("the body has to be a JSON object, such as {}");
        }
        Set<String> known = action == Action.MAINTENANCE_ON ? ON : OFF;
        for (Iterator<String> names = body.fieldNames(); names.hasNext(); ) {
            String name = names.next();
            if (!known.contains(name)) {
                throw RestException.badRequest(action.word() + " has no field " + shortened(name) + "; it has "
                        + String.join(", ", known.stream().sorted().toList()));
            }
        }
        ObjectNode spec = action == Action.MAINTENANCE_ON ? on(body, databases) : off(body);
        JsonNode moves = body.path("max_concurrent_actions");
        if (!absent(moves)) {
            if (!moves.isIntegralNumber()
                    || !moves.canConvertToInt()
                    || moves.intValue() < 1
                    || moves.intValue() > MOST_MOVES) {
                throw RestException.badRequest("max_concurrent_actions has to be a number from 1 to " + MOST_MOVES);
            }
            spec.put("maxConcurrentMoves", moves.intValue());
        }
        return spec;
    }

    private static String shortened(String name) {
        return name.length() <= LONGEST_NAME ? name : name.substring(0, LONGEST_NAME) + "…";
    }

    private static ObjectNode on(JsonNode body, Set<String> databases) throws RestException {
        evictsAll(body.path("evict_dbs"), databases);
        flag(body, "evict_active_active_replica", true);
        // in the original it is about the master of the cluster manager, which is not there; here it would refuse a
        // primary without a
        // replica
        flag(body, "demote_node", false);
        boolean evicts = flag(body, "evict_ha_replica", true) && !flag(body, "keep_slave_shards", false);
        return spec(Action.MAINTENANCE_ON)
                .put("overwriteSnapshot", flag(body, "overwrite_snapshot", false))
                .put("evictHaReplica", evicts)
                .put("skipShardsRestore", false)
                .put("snapshotName", "")
                .put("giveUpWhenRefused", true);
    }

    private static ObjectNode off(JsonNode body) throws RestException {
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
        return spec(Action.MAINTENANCE_OFF).put("skipShardsRestore", skips).put("snapshotName", "");
    }

    private static ObjectNode spec(Action action) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("mode", action.mode().name())
                .put("dryRun", false)
                .put("takeSnapshot", "");
    }

    private static void evictsAll(JsonNode names, Set<String> databases) throws RestException {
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

    private static boolean flag(JsonNode body, String name, boolean otherwise) throws RestException {
        JsonNode value = body.path(name);
        if (!absent(value) && !value.isBoolean()) {
            throw RestException.badRequest(name + " has to be true or false");
        }
        return absent(value) ? otherwise : value.booleanValue();
    }

    private static boolean absent(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }
}
