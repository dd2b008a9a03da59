package dev.redismaintenance.rest;

import dev.redismaintenance.api.Mode;
import java.util.Arrays;
import java.util.Map;

/** An operation that a REST client can request for a Redis node. Redis Enterprise calls it an "action". */
enum NodeActionType {
    MAINTENANCE_ON("maintenance_on", Mode.On),
    MAINTENANCE_OFF("maintenance_off", Mode.Off);

    /** Other actions of Redis Enterprise, each with the message that says what to do instead. */
    private static final Map<String, String> UNSUPPORTED = Map.of(
            "remove",
            "nodes are removed where the cluster is declared (its StatefulSet, chart or operator); put the node into "
                    + "maintenance first",
            "enslave_node",
            "there is no such action here: maintenance_on hands the node's shard over");

    private final String apiName;
    private final Mode mode;

    NodeActionType(String apiName, Mode mode) {
        this.apiName = apiName;
        this.mode = mode;
    }

    /** Returns the action that a URL path names, such as {@code maintenance_on}. */
    static NodeActionType parse(String apiName) throws RestException {
        if (UNSUPPORTED.containsKey(apiName)) {
            throw RestException.badRequest(UNSUPPORTED.get(apiName));
        }
        return Arrays.stream(values())
                .filter(a -> a.apiName.equals(apiName))
                .findFirst()
                .orElseThrow(() -> RestException.notFound(
                        "action_not_exist", "there is no such action; there are maintenance_on and maintenance_off"));
    }

    static NodeActionType of(Mode mode) {
        return mode.enters() ? MAINTENANCE_ON : MAINTENANCE_OFF;
    }

    String apiName() {
        return apiName;
    }

    Mode mode() {
        return mode;
    }

    /**
     * Returns the key of the annotation in which a NodeMaintenance records the ID and the time of the last
     * {@code maintenance_on} or {@code maintenance_off} call (see {@link NodeAction}).
     */
    String annotation() {
        return "redis-maintenance.dev/rest-" + apiName.replace('_', '-');
    }
}
