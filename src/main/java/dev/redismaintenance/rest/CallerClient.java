package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** What one caller sees and does in the namespace of one cluster. */
final class CallerClient {
    private static final String KIND = "/apis/redis-maintenance.dev/v1alpha1/namespaces/%s/nodemaintenances";
    private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

    private final ApiServer server;
    private final Caller caller;
    private final Cluster cluster;

    CallerClient(ApiServer server, Caller caller, Cluster cluster) {
        this.server = server;
        this.caller = caller;
        this.cluster = cluster;
    }

    List<NodeMaintenance> maintenances() throws RestException {
        return items(server.call(caller, "GET", maintenancesPath(), none())).stream()
                .map(item -> Serialization.unmarshal(item.toString(), NodeMaintenance.class))
                .toList();
    }

    NodeMaintenance maintenance(String name) throws RestException {
        return Serialization.unmarshal(
                server.call(caller, "GET", maintenancesPath() + "/" + name, none())
                        .toString(),
                NodeMaintenance.class);
    }

    void create(String name, ObjectNode annotations, ObjectNode spec) throws RestException {
        ObjectNode resource =
                object().put("apiVersion", "redis-maintenance.dev/v1alpha1").put("kind", "NodeMaintenance");
        resource.putObject("metadata").put("name", name).set("annotations", annotations);
        resource.set("spec", spec);
        server.call(caller, "POST", maintenancesPath() + "?fieldManager=redis-maintenance-rest", resource);
    }

    /** Only as it was seen: what somebody else has written since is not undone. */
    void change(NodeMaintenance seen, ObjectNode annotations, ObjectNode spec) throws RestException {
        ObjectNode patch = object();
        patch.putObject("metadata")
                .put("resourceVersion", seen.getMetadata().getResourceVersion())
                .set("annotations", annotations);
        patch.set("spec", spec);
        server.call(
                caller,
                "PATCH",
                maintenancesPath() + "/" + seen.getMetadata().getName() + "?fieldManager=redis-maintenance-rest",
                patch);
    }

    /** Of several with one name only the one that was seen. */
    void delete(NodeMaintenance seen) throws RestException {
        ObjectNode options = object().put("apiVersion", "v1").put("kind", "DeleteOptions");
        options.putObject("preconditions").put("uid", seen.getMetadata().getUid());
        server.call(
                caller, "DELETE", maintenancesPath() + "/" + seen.getMetadata().getName(), options);
    }

    boolean hasPod(String name) throws RestException {
        return found(core("pods") + "/" + name).isPresent();
    }

    /** May the caller see what the operator is about to look at? */
    void mustSeePods() throws RestException {
        ObjectNode review =
                object().put("apiVersion", "authorization.k8s.io/v1").put("kind", "SelfSubjectAccessReview");
        review.putObject("spec")
                .putObject("resourceAttributes")
                .put("namespace", cluster.namespace())
                .put("verb", "list")
                .put("resource", "pods");
        if (!server.call(caller, "POST", REVIEWS, review)
                .path("status")
                .path("allowed")
                .asBoolean()) {
            throw new RestException(
                    RestException.FORBIDDEN,
                    "forbidden",
                    "you may not list the pods of namespace " + cluster.namespace());
        }
    }

    /** ConfigMaps that hold snapshots of a pod. */
    List<JsonNode> snapshots(String pod) throws RestException {
        return items(server.call(
                caller,
                "GET",
                core("configmaps") + "?labelSelector=" + SnapshotMap.LABEL + "," + SnapshotMap.POD_LABEL + "="
                        + SnapshotMap.podLabel(pod),
                none()));
    }

    void deleteSnapshot(String name) throws RestException {
        server.call(caller, "DELETE", core("configmaps") + "/" + name, none());
    }

    private Optional<JsonNode> found(String path) throws RestException {
        try {
            return Optional.of(server.call(caller, "GET", path, none()));
        } catch (RestException e) {
            if (e.status() == RestException.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private String maintenancesPath() {
        return KIND.formatted(cluster.namespace());
    }

    private String core(String kind) {
        return "/api/v1/namespaces/" + cluster.namespace() + "/" + kind;
    }

    private static List<JsonNode> items(JsonNode list) {
        return StreamSupport.stream(list.path("items").spliterator(), false).toList();
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static JsonNode none() {
        return MissingNode.getInstance();
    }
}
