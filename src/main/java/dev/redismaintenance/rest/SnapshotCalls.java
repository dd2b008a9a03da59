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
 * Snapshots of a node. Their names are a node's own in the original and a namespace's here, where no name has an underscore: nightly_1 of
 * pod cache-0 is the ConfigMap cache-0.nightly.1, for the command line as well.
 */
final class SnapshotCalls {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9_-]{0,98}[A-Za-z0-9])?");
    private static final Pattern DNS_NAME =
            Pattern.compile("[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*");
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration PAUSE = Duration.ofMillis(200);

    /** @param configMap the name that it has in Kubernetes */
    record Snapshot(String name, String configMap, String created, boolean ofMaintenance) {}

    JsonNode list(Call call) throws RestException {
        Node node = Node.called(call);
        return Json.list(all(call, node).stream().map(s -> json(node, s)).toList());
    }

    /** Recorded by a NodeMaintenance that does nothing else and goes again. */
    JsonNode create(Call call) throws RestException {
        Node node = Node.called(call);
        String name = call.parameter("name");
        String map = node.pod() + "." + name.toLowerCase(Locale.ROOT).replace('_', '.');
        if (!NAME.matcher(name).matches() || !DNS_NAME.matcher(map).matches()) {
            throw RestException.badRequest(
                    "a snapshot's name has letters, digits, _ and -, with a letter or digit at both ends");
        }
        if (find(call, node, name).isPresent()) {
            throw new RestException(
                    RestException.CONFLICT,
                    "snapshot_exists",
                    "node " + node.uid() + " has a snapshot of this name, and none is overwritten");
        }
        String resource = "rladmin-snapshot-" + UUID.randomUUID();
        call.desk()
                .create(
                        resource,
                        Json.object(),
                        Json.object()
                                .put("podName", node.pod())
                                .put("mode", "Off")
                                .put("takeSnapshot", map));
        NodeMaintenance seen = call.desk().maintenance(resource);
        try {
            seen = recorded(call, resource);
        } finally {
            call.desk().delete(seen);
        }
        Optional<Condition> ready = ConditionList.find(seen, ConditionType.Ready);
        return json(
                node,
                find(call, node, name)
                        .orElseThrow(() -> RestException.conflict("no snapshot was made: "
                                + ready.map(Condition::getMessage)
                                        .orElse("the operator has not looked at the request"))));
    }

    private static NodeMaintenance recorded(Call call, String resource) throws RestException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        NodeMaintenance seen = call.desk().maintenance(resource);
        while (!ActionState.of(seen).ended() && System.nanoTime() < end) {
            try {
                Thread.sleep(PAUSE.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return seen;
            }
            seen = call.desk().maintenance(resource);
        }
        return seen;
    }

    JsonNode delete(Call call) throws RestException {
        Node node = Node.called(call);
        Snapshot snapshot = find(call, node, call.parameter("name"))
                .orElseThrow(() -> RestException.notFound(
                        "snapshot_not_exist", "node " + node.uid() + " has no snapshot of this name"));
        if (snapshot.ofMaintenance()) {
            throw new RestException(
                    RestException.FORBIDDEN,
                    "maintenance_snapshot",
                    "a maintenance needs this snapshot to put everything back, and deletes it then");
        }
        call.desk().deleteSnapshot(snapshot.configMap());
        return json(node, snapshot);
    }

    /** By the name that it has in either world. */
    static Optional<Snapshot> find(Call call, Node node, String name) throws RestException {
        String map = node.pod() + "." + name.toLowerCase(Locale.ROOT).replace('_', '.');
        return all(call, node).stream()
                .filter(s -> s.configMap().equals(map) || s.configMap().equals(name))
                .findFirst();
    }

    private static List<Snapshot> all(Call call, Node node) throws RestException {
        return call.desk().snapshots(node.pod()).stream()
                .map(map -> {
                    JsonNode metadata = map.path("metadata");
                    String name = metadata.path("name").asText();
                    String prefix = node.pod() + ".";
                    return new Snapshot(
                            name.startsWith(prefix)
                                    ? name.substring(prefix.length()).replace('.', '_')
                                    : name,
                            name,
                            time(metadata.path("creationTimestamp").asText()),
                            SnapshotMap.MAINTENANCE.equals(metadata.path("labels")
                                    .path(SnapshotMap.LABEL)
                                    .asText()));
                })
                .toList();
    }

    /** As the original writes it. */
    static String time(String rfc3339) {
        return rfc3339.replace('T', ' ').replace("Z", "");
    }

    private static ObjectNode json(Node node, Snapshot s) {
        return Json.object()
                .put("name", s.name())
                .put("node_uid", String.valueOf(node.uid()))
                .put("created_time", s.created());
    }
}
