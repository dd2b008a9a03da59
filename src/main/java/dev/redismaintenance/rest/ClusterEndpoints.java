package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.resource.ReportedStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The endpoints for nodes, the cluster and its only database. Scripts read them before and after a maintenance. */
final class ClusterEndpoints {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterEndpoints.class);
    private static final int DATABASE_UID = 1;

    private final ClusterReader reader;

    /** A pod, the Redis node that runs in it, and the NodeMaintenance that keeps the pod in maintenance. */
    private record NodeView(int uid, PodFacts pod, Optional<Member> member, Optional<NodeMaintenance> maintenance) {
        /** Returns whether the pod's maintenance is Ready, which means that the pod may stop. */
        boolean released() {
            return maintenance.filter(ReportedStatus::settled).isPresent();
        }

        boolean up() {
            return member.filter(m -> m.reachable() && !m.failing()).isPresent();
        }

        boolean holdsAShard() {
            return !released() && (member.filter(Member::voter).isPresent() || hasRole(Role.REPLICA));
        }

        boolean hasRole(Role role) {
            return member.filter(m -> m.role() == role).isPresent();
        }
    }

    private record ClusterState(List<NodeView> nodes, ClusterOverview.Seen overview) {}

    ClusterEndpoints(ClusterReader reader) {
        this.reader = reader;
    }

    /** Checks the caller's permissions, and then reads the cluster with the operator's own permissions. */
    private ClusterState observe(RestRequest call) throws RestException {
        List<NodeMaintenance> all = call.client().maintenances();
        call.client().requireListPods();
        try {
            ClusterOverview.Seen overview = reader.read(call.cluster());
            List<NodeView> nodes = overview.pods().stream()
                    .map(pod -> new NodeView(
                            call.cluster().uid(pod.name()).orElseThrow(),
                            pod,
                            overview.view().ofPod(pod.name()),
                            holder(all, pod)))
                    .sorted(Comparator.comparingInt(NodeView::uid))
                    .toList();
            return new ClusterState(nodes, overview);
        } catch (KubernetesException e) {
            LOG.warn("the cluster {} could not be looked at: {}", call.cluster().name(), e.getMessage());
            throw RestException.unavailable("the operator could not look at the cluster: " + e.getMessage());
        }
    }

    private static Optional<NodeMaintenance> holder(List<NodeMaintenance> all, PodFacts pod) {
        return all.stream()
                .filter(m -> NodeAction.holds(m) && m.getSpec().getPodName().equals(pod.name()))
                .findFirst();
    }

    JsonNode nodes(RestRequest call) throws RestException {
        return Json.list(
                observe(call).nodes().stream().map(ClusterEndpoints::nodeJson).toList());
    }

    JsonNode node(RestRequest call) throws RestException {
        return nodeJson(findNode(call));
    }

    JsonNode statuses(RestRequest call) throws RestException {
        ObjectNode all = Json.object();
        observe(call).nodes().forEach(n -> all.set(String.valueOf(n.uid()), statusJson(n)));
        return all;
    }

    JsonNode status(RestRequest call) throws RestException {
        return statusJson(findNode(call));
    }

    private NodeView findNode(RestRequest call) throws RestException {
        Optional<String> pod = call.cluster().pod(call.parameter("uid"));
        return observe(call).nodes().stream()
                .filter(n -> pod.filter(n.pod().name()::equals).isPresent())
                .findFirst()
                .orElseThrow(() -> RestException.notFound(
                        "node_not_exist", "there is no such node, or its pod is away; /v1/nodes has their uids"));
    }

    private static JsonNode nodeJson(NodeView n) {
        ObjectNode json = Json.object()
                .put("uid", n.uid())
                .put("addr", n.pod().ip().orElse(""))
                .put("status", n.up() ? "active" : "down")
                .put("accept_servers", acceptsServers(n))
                .put("max_redis_servers", acceptsServers(n) ? 1 : 0)
                .put("max_listeners", acceptsServers(n) ? 1 : 0)
                .put("shard_count", n.holdsAShard() ? 1 : 0)
                .put("total_memory", memoryLimit(n));
        json.set("shard_list", n.holdsAShard() ? Json.list(List.of(json.numberNode(n.uid()))) : Json.list(List.of()));
        return withSharedFields(n, json);
    }

    private static JsonNode statusJson(NodeView n) {
        boolean primary = n.hasRole(Role.PRIMARY);
        long used =
                n.member().flatMap(Member::report).map(r -> r.memory().used()).orElse(0L);
        ObjectNode json = Json.object()
                .put("hostname", n.pod().name())
                .put("role", primary ? "master" : "slave")
                .put("node_status", n.up() ? "active" : "down")
                .put("master_shards", primary && n.holdsAShard() ? 1 : 0)
                .put("slave_shards", !primary && n.holdsAShard() ? 1 : 0)
                .put("total_memory", memoryLimit(n))
                .put("free_ram", Math.max(0, memoryLimit(n) - used));
        n.maintenance()
                .flatMap(ReportedStatus::restoresFrom)
                .map(s ->
                        SnapshotEndpoints.toJson(n.uid(), s.getName(), Objects.requireNonNullElse(s.getTakenAt(), "")))
                .ifPresent(snapshot -> json.set("maintenance_snapshot", snapshot));
        return withSharedFields(n, json);
    }

    /** Adds the fields that a node and its status share. The version is omitted if the server did not answer. */
    private static ObjectNode withSharedFields(NodeView n, ObjectNode json) {
        n.member().flatMap(Member::report).ifPresent(r -> json.put("software_version", r.version()));
        n.pod().zone().or(n.pod()::kubernetesNode).ifPresent(place -> json.put("rack_id", place));
        return json.put("in_maintenance", n.released());
    }

    private static boolean acceptsServers(NodeView n) {
        return n.up() && n.maintenance().isEmpty() && !n.pod().closed();
    }

    /** Returns the server's memory limit, else that of the pod, or 0 if there is none. */
    private static long memoryLimit(NodeView n) {
        long serverLimit =
                n.member().flatMap(Member::report).map(r -> r.memory().limit()).orElse(0L);
        return serverLimit > 0 ? serverLimit : n.pod().memoryLimit();
    }

    JsonNode checkCluster(RestRequest call) throws RestException {
        ClusterState cluster = observe(call);
        List<JsonNode> nodes =
                cluster.nodes().stream().map(ClusterEndpoints::checkJson).toList();
        boolean allUp = !nodes.isEmpty() && cluster.nodes().stream().allMatch(NodeView::up);
        return Json.object()
                .put("cluster_test_result", cluster.overview().healthy() && allUp)
                .set("nodes", Json.list(nodes));
    }

    JsonNode checkNode(RestRequest call) throws RestException {
        return checkJson(findNode(call));
    }

    private static JsonNode checkJson(NodeView n) {
        ObjectNode json = Json.object().put("node_uid", n.uid()).put("result", n.up());
        if (!n.up()) {
            String fallback = n.pod().running()
                    ? "its server does not answer as a member of the cluster"
                    : "its pod is not running";
            json.put("error", n.member().flatMap(Member::problem).orElse(fallback));
        }
        return json;
    }

    JsonNode databases(RestRequest call) throws RestException {
        return Json.list(List.of(databaseJson(call)));
    }

    JsonNode database(RestRequest call) throws RestException {
        JsonNode json = databaseJson(call);
        if (!call.parameter("uid").equals(String.valueOf(DATABASE_UID))) {
            throw RestException.notFound("db_not_exist", "there is one database, 1");
        }
        return json;
    }

    /**
     * Answers 200 if the database is available, and 503 if not. Load balancers and scripts read only the status code.
     */
    JsonNode availability(RestRequest call) throws RestException {
        if (!database(call).path("status").asText().equals("active")) {
            throw new RestException(
                    RestException.UNAVAILABLE,
                    "db_unavailable",
                    "not all slots are served, or the nodes do not agree on them");
        }
        return Json.object();
    }

    private JsonNode databaseJson(RestRequest call) throws RestException {
        ClusterState cluster = observe(call);
        long shards = cluster.overview().view().voters().count();
        boolean replicated = cluster.nodes().stream().anyMatch(n -> n.hasRole(Role.REPLICA));
        return Json.object()
                .put("uid", DATABASE_UID)
                .put("name", call.cluster().database())
                .put("type", "redis")
                .put("status", cluster.overview().healthy() ? "active" : "recovery")
                .put("shards_count", shards)
                .put("sharding", true)
                .put("replication", replicated);
    }
}
