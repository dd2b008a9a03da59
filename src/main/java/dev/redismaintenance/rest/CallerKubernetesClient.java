package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.snapshot.SnapshotMap;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.stream.StreamSupport;

/** Reads and writes Kubernetes resources in one namespace with the caller's token. */
final class CallerKubernetesClient {
    private static final String API_VERSION = "redis-maintenance.dev/v1alpha1";
    private static final String FIELD_MANAGER = "?fieldManager=redis-maintenance-rest";
    private static final String REVIEWS = "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews";

    private final KubernetesApiAsCaller server;
    private final Caller caller;
    private final String namespace;
    private final String maintenancesPath;

    CallerKubernetesClient(KubernetesApiAsCaller server, Caller caller, String namespace) {
        this.server = server;
        this.caller = caller;
        this.namespace = namespace;
        this.maintenancesPath = "/apis/" + API_VERSION + "/namespaces/" + namespace + "/nodemaintenances";
    }

    List<NodeMaintenance> maintenances() throws RestException {
        return items(get(maintenancesPath)).stream()
                .map(item -> Serialization.unmarshal(item.toString(), NodeMaintenance.class))
                .toList();
    }

    NodeMaintenance maintenance(String name) throws RestException {
        return Serialization.unmarshal(get(maintenancesPath + "/" + name).toString(), NodeMaintenance.class);
    }

    void create(String name, ObjectNode annotations, ObjectNode spec) throws RestException {
        ObjectNode resource = Json.object().put("apiVersion", API_VERSION).put("kind", "NodeMaintenance");
        resource.putObject("metadata").put("name", name).set("annotations", annotations);
        resource.set("spec", spec);
        server.call(caller, "POST", maintenancesPath + FIELD_MANAGER, resource);
    }

    /** Patches the resource only if it is unchanged since it was read, so that no other client's write is undone. */
    void patch(NodeMaintenance current, ObjectNode annotations, ObjectNode spec) throws RestException {
        ObjectNode patch = Json.object();
        patch.putObject("metadata")
                .put("resourceVersion", current.getMetadata().getResourceVersion())
                .set("annotations", annotations);
        patch.set("spec", spec);
        server.call(caller, "PATCH", path(current) + FIELD_MANAGER, patch);
    }

    /** Deletes the resource only if its UID matches, so that a newer one with the same name stays. */
    void delete(NodeMaintenance current) throws RestException {
        ObjectNode options = Json.object().put("apiVersion", "v1").put("kind", "DeleteOptions");
        options.putObject("preconditions").put("uid", current.getMetadata().getUid());
        server.call(caller, "DELETE", path(current), options);
    }

    boolean hasPod(String name) throws RestException {
        try {
            get(corePath("pods") + "/" + name);
            return true;
        } catch (RestException e) {
            if (e.status() == RestException.NOT_FOUND) {
                return false;
            }
            throw e;
        }
    }

    boolean isMarked(String pod) throws RestException {
        JsonNode metadata = get(corePath("pods") + "/" + pod).path("metadata");
        return metadata.path("labels").has(MarkText.LABEL)
                || metadata.path("annotations").has(MarkText.ANNOTATION);
    }

    /** Throws a 403 unless the caller may list the pods, which the operator then reads with its own permissions. */
    void requireListPods() throws RestException {
        ObjectNode review =
                Json.object().put("apiVersion", "authorization.k8s.io/v1").put("kind", "SelfSubjectAccessReview");
        review.putObject("spec")
                .putObject("resourceAttributes")
                .put("namespace", namespace)
                .put("verb", "list")
                .put("resource", "pods");
        if (!server.call(caller, "POST", REVIEWS, review)
                .path("status")
                .path("allowed")
                .asBoolean()) {
            throw new RestException(
                    RestException.FORBIDDEN, "forbidden", "you may not list the pods of namespace " + namespace);
        }
    }

    /** Returns the ConfigMaps that hold snapshots of the pod. */
    List<JsonNode> snapshots(String pod) throws RestException {
        return items(get(corePath("configmaps") + "?labelSelector=" + SnapshotMap.LABEL + "," + SnapshotMap.POD_LABEL
                + "=" + SnapshotMap.podLabel(pod)));
    }

    void deleteSnapshot(String name) throws RestException {
        server.call(caller, "DELETE", corePath("configmaps") + "/" + name, MissingNode.getInstance());
    }

    private JsonNode get(String path) throws RestException {
        return server.call(caller, "GET", path, MissingNode.getInstance());
    }

    private String path(NodeMaintenance m) {
        return maintenancesPath + "/" + m.getMetadata().getName();
    }

    private String corePath(String kind) {
        return "/api/v1/namespaces/" + namespace + "/" + kind;
    }

    private static List<JsonNode> items(JsonNode list) {
        return StreamSupport.stream(list.path("items").spliterator(), false).toList();
    }
}
