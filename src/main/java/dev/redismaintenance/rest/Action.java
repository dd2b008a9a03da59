package dev.redismaintenance.rest;

import dev.redismaintenance.api.Mode;
import java.util.Arrays;
import java.util.Map;

/** What can be asked of a node. */
enum Action {
    /** Into maintenance. */
    MAINTENANCE_ON("maintenance_on", Mode.On),
    /** Out of it. */
    MAINTENANCE_OFF("maintenance_off", Mode.Off);

    /** What the original has as well, and what is done here in its place. */
    private static final Map<String, String> ELSEWHERE = Map.of(
            "remove",
            "nodes are removed where the cluster is declared (its StatefulSet, chart or operator); put the node into "
                    + "maintenance first",
            "enslave_node",
            "there is no such action here: maintenance_on hands the node's shard over");

    private final String word;
    private final Mode mode;

    Action(String word, Mode mode) {
        this.word = word;
        this.mode = mode;
    }

    /** As it is called in the paths. */
    static Action called(String word) throws RestException {
        if (ELSEWHERE.containsKey(word)) {
            throw RestException.badRequest(ELSEWHERE.get(word));
        }
        return Arrays.stream(values())
                .filter(a -> a.word.equals(word))
                .findFirst()
                .orElseThrow(() -> RestException.notFound(
                        "action_not_exist", "there is no such action; there are maintenance_on and maintenance_off"));
    }

    static Action of(Mode mode) {
        return mode == Mode.On ? MAINTENANCE_ON : MAINTENANCE_OFF;
    }

    String word() {
        return word;
    }

    Mode mode() {
        return mode;
    }

    /** Of a NodeMaintenance: what was asked for last by this API, and what became of it when the other action followed. */
    String annotation() {
        return "redis-maintenance.dev/rest-" + word.replace('_', '-');
    }
}
