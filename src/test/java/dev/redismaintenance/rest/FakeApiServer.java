package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** An in-memory API server with three tokens: ADMIN may do everything, VIEWER may read, and STRANGER may do nothing. */
final class FakeApiServer implements KubernetesApiAsCaller {
    static final String ADMIN = "admin-token";
    static final String VIEWER = "viewer-token";
    static final String STRANGER = "stranger-token";
    private static final String MAINTENANCES = "/apis/redis-maintenance.dev/v1alpha1/namespaces/redis/nodemaintenances";
    private static final String CORE = "/api/v1/namespaces/redis/";

    private final Map<String, ObjectNode> objects = new TreeMap<>();
    private final List<String> writes = new ArrayList<>();
    private long version;
    private boolean broken;

    FakeApiServer(String... pods) {
        for (String pod : pods) {
            put(CORE + "pods/" + pod, Json.object());
        }
    }

    private void put(String path, ObjectNode object) {
        if (!object.has("metadata")) {
            object.putObject("metadata");
        }
        ((ObjectNode) object.get("metadata"))
                .put("name", path.substring(path.lastIndexOf('/') + 1))
                .put("resourceVersion", String.valueOf(++version));
        objects.put(path, object);
    }

    synchronized List<String> writes() {
        return List.copyOf(writes);
    }

    synchronized ObjectNode maintenance(String name) {
        return objects.get(MAINTENANCES + "/" + name);
    }

    /** Writes the status that the operator would write for the current generation. */
    synchronized void setStatus(String name, String reason, boolean ready, boolean stalled) {
        ObjectNode resource = maintenance(name);
        ObjectNode status = resource.putObject("status")
                .put("observedGeneration", resource.at("/metadata/generation").asLong())
                .put("progressPercent", 50);
        ArrayNode conditions = status.putArray("conditions");
        condition(conditions, "Ready", ready, reason);
        if (!ready) {
            condition(conditions, stalled ? "Stalled" : "Reconciling", true, reason);
        }
    }

    private static void condition(ArrayNode conditions, String type, boolean isTrue, String reason) {
        conditions
                .addObject()
                .put("type", type)
                .put("status", isTrue ? "True" : "False")
                .put("reason", reason)
                .put("message", "because of " + reason)
                .put("lastTransitionTime", "2026-01-31T08:00:00Z");
    }

    /** Adds a NodeMaintenance as a user would with kubectl. */
    synchronized void addMaintenance(String name, String pod) {
        ObjectNode resource = Json.object()
                .put("apiVersion", "redis-maintenance.dev/v1alpha1")
                .put("kind", "NodeMaintenance");
        resource.putObject("metadata")
                .put("generation", 1)
                .put("uid", UUID.randomUUID().toString());
        resource.putObject("spec").put("podName", pod).put("mode", "On");
        put(MAINTENANCES + "/" + name, resource);
    }

    synchronized void addSnapshot(String name, String kind, String pod) {
        ObjectNode map = Json.object();
        map.putObject("metadata")
                .put("creationTimestamp", "2026-01-31T08:00:00Z")
                .putObject("labels")
                .put("redis-maintenance.dev/snapshot", kind)
                .put("redis-maintenance.dev/pod", pod);
        put(CORE + "configmaps/" + name, map);
    }

    /** Makes every later call throw an unexpected exception. */
    synchronized void failEveryCall() {
        broken = true;
    }

    @Override
    public synchronized JsonNode call(Caller caller, String method, String path, JsonNode body) throws RestException {
        String token = caller.authorization().substring("Bearer ".length());
        String resourcePath = path.replaceFirst("\\?.*", "");
        boolean reads = method.equals("GET");
        if (broken) {
            throw new IllegalStateException("broken");
        }
        if (!List.of(ADMIN, VIEWER, STRANGER).contains(token)) {
            throw RestException.unauthorized();
        }
        if (resourcePath.endsWith("selfsubjectaccessreviews")) {
            ObjectNode review = Json.object();
            review.putObject("status").put("allowed", !token.equals(STRANGER));
            return review;
        }
        if (token.equals(STRANGER) || (!reads && token.equals(VIEWER))) {
            throw new RestException(RestException.FORBIDDEN, "forbidden", "you may not " + method);
        }
        if (!reads) {
            writes.add(method + " " + resourcePath);
        }
        return switch (method) {
            case "GET" -> get(resourcePath, path);
            case "POST" -> create(resourcePath + "/" + body.at("/metadata/name").asText(), body);
            case "PATCH" -> patch(existing(resourcePath), body);
            default -> objects.remove(resourcePath);
        };
    }

    private JsonNode get(String path, String pathWithQuery) throws RestException {
        if (!path.endsWith("nodemaintenances") && !path.endsWith("configmaps")) {
            return existing(path);
        }
        String pod = pathWithQuery.replaceFirst(".*pod=", "");
        ObjectNode list = Json.object();
        list.set(
                "items",
                Json.list(objects.entrySet().stream()
                        .filter(e -> e.getKey().startsWith(path + "/"))
                        .map(Map.Entry::getValue)
                        .filter(o -> path.endsWith("nodemaintenances")
                                || o.at("/metadata/labels/redis-maintenance.dev~1pod")
                                        .asText()
                                        .equals(pod))
                        .toList()));
        return list;
    }

    private ObjectNode existing(String path) throws RestException {
        if (!objects.containsKey(path)) {
            throw RestException.notFound("not_found", path + " not found");
        }
        return objects.get(path);
    }

    private JsonNode create(String path, JsonNode body) throws RestException {
        if (objects.containsKey(path)) {
            throw RestException.conflict("already there");
        }
        ObjectNode object = body.deepCopy();
        ((ObjectNode) object.get("metadata"))
                .put("uid", UUID.randomUUID().toString())
                .put("generation", 1)
                .put("creationTimestamp", "2026-01-31T08:00:00Z");
        put(path, object);
        String snapshotName = object.at("/spec/takeSnapshot").asText();
        if (!snapshotName.isEmpty()) {
            addSnapshot(snapshotName, "requested", object.at("/spec/podName").asText());
            setStatus(path.substring(path.lastIndexOf('/') + 1), "SnapshotRecorded", true, false);
        }
        return object;
    }

    private JsonNode patch(ObjectNode object, JsonNode patch) throws RestException {
        JsonNode expectedVersion = patch.at("/metadata/resourceVersion");
        if (!expectedVersion.isMissingNode()
                && !expectedVersion
                        .asText()
                        .equals(object.at("/metadata/resourceVersion").asText())) {
            throw RestException.conflict("changed meanwhile");
        }
        JsonNode before = object.get("spec").deepCopy();
        merge(object, patch);
        ObjectNode metadata = (ObjectNode) object.get("metadata");
        metadata.put("resourceVersion", String.valueOf(++version));
        if (!before.equals(object.get("spec"))) {
            metadata.put("generation", metadata.get("generation").asLong() + 1);
        }
        return object;
    }

    private static void merge(ObjectNode object, JsonNode patch) {
        for (Map.Entry<String, JsonNode> field : patch.properties()) {
            if (field.getValue().isObject() && object.get(field.getKey()) instanceof ObjectNode inner) {
                merge(inner, field.getValue());
            } else {
                object.set(field.getKey(), field.getValue());
            }
        }
    }
}
