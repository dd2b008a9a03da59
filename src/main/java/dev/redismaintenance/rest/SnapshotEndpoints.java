package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The endpoints for the snapshots of a node, which record roles, slots and settings, but no keys. In Redis Enterprise,
 * a snapshot's name is unique per node. Here a snapshot is a ConfigMap, whose name must be unique in the namespace and
 * cannot contain an underscore. So the snapshot nightly_1 of the pod cache-0 is stored as cache-0.nightly.1. The
 * rladmin plugin uses the same names.
 */
final class SnapshotEndpoints {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9_-]*[A-Za-z0-9])?");
    private static final int MAX_CONFIG_MAP_NAME = 253;
    private static final Pattern DNS_NAME =
            Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** @param configMap the name of the ConfigMap that stores the snapshot */
    record Snapshot(String name, String configMap, String created, boolean ofMaintenance) {}

    private SnapshotEndpoints() {}

    static JsonNode list(RestRequest call) throws RestException {
        Node node = Node.fromPath(call);
        return Json.list(all(call, node).stream().map(s -> toJson(node, s)).toList());
    }

    /** Takes the snapshot through a temporary NodeMaintenance that does nothing else. */
    static JsonNode create(RestRequest call) throws RestException {
        Node node = Node.fromPath(call);
        String name = call.parameter("name");
        String configMap = configMapName(node, name);
        if (configMap.length() > MAX_CONFIG_MAP_NAME
                || !NAME.matcher(name).matches()
                || !DNS_NAME.matcher(configMap).matches()) {
            throw RestException.badRequest(
                    "a snapshot's name has letters, digits, _ and -, with a letter or digit at both ends, and at most "
                            + (MAX_CONFIG_MAP_NAME - node.pod().length() - 1) + " characters");
        }
        if (find(call, node, name).isPresent()) {
            throw new RestException(
                    RestException.CONFLICT,
                    "snapshot_exists",
                    "node " + node.uid() + " has a snapshot of this name, and none is overwritten");
        }
        String resource = "rladmin-snapshot-" + UUID.randomUUID();
        ObjectNode spec =
                Json.object().put("podName", node.pod()).put("mode", "Off").put("takeSnapshot", configMap);
        call.client().create(resource, Json.object(), spec);
        NodeMaintenance request = call.client().maintenance(resource);
        try {
            request = awaitResult(call, resource);
        } finally {
            call.client().delete(request);
        }
        String why = ConditionList.find(request, ConditionType.Ready)
                .map(Condition::getMessage)
                .orElse("the operator has not looked at the request");
        Snapshot snapshot =
                find(call, node, name).orElseThrow(() -> RestException.conflict("no snapshot was made: " + why));
        return toJson(node, snapshot);
    }

    private static NodeMaintenance awaitResult(RestRequest call, String resource) throws RestException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        NodeMaintenance request = call.client().maintenance(resource);
        while (!ActionState.of(request).ended() && System.nanoTime() < deadline) {
            try {
                Thread.sleep(POLL_INTERVAL.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return request;
            }
            request = call.client().maintenance(resource);
        }
        return request;
    }

    static JsonNode delete(RestRequest call) throws RestException {
        Node node = Node.fromPath(call);
        Snapshot snapshot = find(call, node, call.parameter("name"))
                .orElseThrow(() -> RestException.notFound(
                        "snapshot_not_exist", "node " + node.uid() + " has no snapshot of this name"));
        if (snapshot.ofMaintenance()) {
            throw new RestException(
                    RestException.FORBIDDEN,
                    "maintenance_snapshot",
                    "a maintenance needs this snapshot to put everything back, and deletes it then");
        }
        call.client().deleteSnapshot(snapshot.configMap());
        return toJson(node, snapshot);
    }

    /** Finds a snapshot by its name in this API or by the name of its ConfigMap. */
    static Optional<Snapshot> find(RestRequest call, Node node, String name) throws RestException {
        String configMap = configMapName(node, name);
        return all(call, node).stream()
                .filter(s -> s.configMap().equals(configMap) || s.configMap().equals(name))
                .findFirst();
    }

    private static String configMapName(Node node, String name) {
        return node.pod() + "." + name.toLowerCase(Locale.ROOT).replace('_', '.');
    }

    private static List<Snapshot> all(RestRequest call, Node node) throws RestException {
        return call.client().snapshots(node.pod()).stream()
                .map(item -> parse(node, item.path("metadata")))
                .toList();
    }

    private static Snapshot parse(Node node, JsonNode metadata) {
        String configMap = metadata.path("name").asText();
        String prefix = node.pod() + ".";
        String name = configMap.startsWith(prefix)
                ? configMap.substring(prefix.length()).replace('.', '_')
                : configMap;
        String kind = metadata.path("labels").path(SnapshotMap.LABEL).asText();
        return new Snapshot(
                name, configMap, metadata.path("creationTimestamp").asText(), SnapshotMap.MAINTENANCE.equals(kind));
    }

    private static JsonNode toJson(Node node, Snapshot s) {
        return toJson(node.uid(), s.name(), s.created());
    }

    /** Returns a snapshot as Redis Enterprise describes it, with the RFC 3339 time in that API's format. */
    static JsonNode toJson(int uid, String name, String created) {
        return Json.object()
                .put("name", name)
                .put("node_uid", String.valueOf(uid))
                .put("created_time", created.replace('T', ' ').replace("Z", ""));
    }
}
