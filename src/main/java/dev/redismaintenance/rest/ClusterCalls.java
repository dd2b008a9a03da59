package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Reported;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Nodes, their cluster and its one database, as scripts ask for them before and after a maintenance. */
final class ClusterCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCalls.class);
    private static final int DATABASE = 1;

    private final ClusterReader look;

    /** One pod, with what the servers say of it and the maintenance that has it. */
    private record Seen(int uid, PodFacts pod, Optional<Member> member, Optional<NodeMaintenance> maintenance) {
        /** Its machine can go down at any moment. */
        boolean released() {
            return maintenance
                    .filter(Reported::answered)
                    .flatMap(m -> ConditionList.find(m, ConditionType.Ready))
                    .filter(c -> c.getStatus() == ConditionStatus.True)
                    .isPresent();
        }

        boolean up() {
            return member.filter(m -> m.reachable() && !m.failing()).isPresent();
        }

        boolean holdsAShard() {
            return !released()
                    && member.filter(m -> m.voter() || m.role() == Role.REPLICA).isPresent();
        }

        Optional<String> trouble() {
            if (up()) {
                return Optional.empty();
            }
            return Optional.of(member.flatMap(Member::problem)
                    .orElse(
                            pod.running()
                                    ? "its server does not answer as a member of the cluster"
                                    : "its pod is not running"));
        }
    }

    private record Whole(List<Seen> nodes, ClusterOverview.Seen overview) {
        boolean inOrder() {
            // slots stay with a primary that is gone and has no replica
            return overview.problem().isEmpty()
                    && overview.view().agreed()
                    && overview.view().uncovered().isEmpty()
                    && overview.view().voters().allMatch(m -> m.reachable() && !m.failing());
        }
    }

    ClusterCalls(ClusterReader look) {
        this.look = look;
    }

    /** The caller's rights are asked for before the operator uses its own. */
    private Whole see(Call call) throws RestException {
        List<NodeMaintenance> all = call.desk().maintenances();
        call.desk().mustSeePods();
        try {
            ClusterOverview.Seen seen = look.at(call.cluster());
            return new Whole(
                    seen.pods().stream()
                            .map(pod -> new Seen(
                                    call.cluster().uid(pod.name()).orElseThrow(),
                                    pod,
                                    seen.view().ofPod(pod.name()),
                                    all.stream()
                                            .filter(m -> NodeAction.holds(m)
                                                    && m.getSpec().getPodName().equals(pod.name()))
                                            .findFirst()))
                            .sorted(Comparator.comparing(Seen::uid))
                            .toList(),
                    seen);
        } catch (KubernetesException e) {
            LOG.warn("the cluster {} could not be looked at: {}", call.cluster().name(), e.getMessage());
            throw new RestException(
                    RestException.UNAVAILABLE,
                    "unavailable",
                    "the operator could not look at the cluster: " + e.getMessage());
        }
    }

    JsonNode nodes(Call call) throws RestException {
        return Json.list(see(call).nodes().stream().map(ClusterCalls::node).toList());
    }

    JsonNode node(Call call) throws RestException {
        return one(call, ClusterCalls::node);
    }

    JsonNode statuses(Call call) throws RestException {
        ObjectNode all = Json.object();
        see(call).nodes().forEach(n -> all.set(String.valueOf(n.uid()), status(n)));
        return all;
    }

    JsonNode status(Call call) throws RestException {
        return one(call, ClusterCalls::status);
    }

    private JsonNode one(Call call, Function<Seen, JsonNode> told) throws RestException {
        Whole cluster = see(call);
        Optional<String> pod = call.cluster().pod(call.parameter("uid"));
        return cluster.nodes().stream()
                .filter(n -> pod.filter(n.pod().name()::equals).isPresent())
                .findFirst()
                .map(told)
                .orElseThrow(() -> RestException.notFound(
                        "node_not_exist", "there is no such node, or its pod is away; /v1/nodes has their uids"));
    }

    private static JsonNode node(Seen n) {
        ObjectNode json = Json.object()
                .put("uid", n.uid())
                .put("addr", n.pod().ip().orElse(""))
                .put("status", n.up() ? "active" : "down")
                .put("accept_servers", accepts(n))
                .put("max_redis_servers", accepts(n) ? 1 : 0)
                .put("max_listeners", accepts(n) ? 1 : 0)
                .put("shard_count", n.holdsAShard() ? 1 : 0)
                .put("total_memory", memory(n));
        json.set("shard_list", n.holdsAShard() ? Json.list(List.of(json.numberNode(n.uid()))) : Json.list(List.of()));
        return about(n, json);
    }

    private static JsonNode status(Seen n) {
        boolean primary = n.member().filter(m -> m.role() == Role.PRIMARY).isPresent();
        long used =
                n.member().flatMap(Member::report).map(r -> r.memory().used()).orElse(0L);
        ObjectNode json = Json.object()
                .put("hostname", n.pod().name())
                .put("role", primary ? "master" : "slave")
                .put("node_status", n.up() ? "active" : "down")
                .put("master_shards", primary && n.holdsAShard() ? 1 : 0)
                .put("slave_shards", !primary && n.holdsAShard() ? 1 : 0)
                .put("total_memory", memory(n))
                .put("free_ram", Math.max(0, memory(n) - used));
        n.maintenance()
                .flatMap(Reported::restoresFrom)
                .ifPresent(s -> json.set("maintenance_snapshot", snapshot(n, s)));
        return about(n, json);
    }

    private static JsonNode snapshot(Seen n, SnapshotStatus s) {
        return Json.object()
                .put("name", s.getName())
                .put("node_uid", String.valueOf(n.uid()))
                .put(
                        "created_time",
                        SnapshotCalls.time(Optional.ofNullable(s.getTakenAt()).orElse("")));
    }

    /** The version only where the server tells it; in maintenance in words, and not by a colour. */
    private static ObjectNode about(Seen n, ObjectNode json) {
        n.member().flatMap(Member::report).ifPresent(r -> json.put("software_version", r.version()));
        n.pod().zone().or(n.pod()::kubernetesNode).ifPresent(place -> json.put("rack_id", place));
        return json.put("in_maintenance", n.released());
    }

    private static boolean accepts(Seen n) {
        return n.up() && n.maintenance().isEmpty() && !n.pod().closed();
    }

    /** What the server may use; 0 where nothing limits it. */
    private static long memory(Seen n) {
        long own = n.member()
                .flatMap(Member::report)
                .map(r -> r.memory())
                .map(Memory::limit)
                .orElse(0L);
        return own > 0 ? own : n.pod().memoryLimit();
    }

    JsonNode check(Call call) throws RestException {
        Whole cluster = see(call);
        List<JsonNode> nodes =
                cluster.nodes().stream().map(ClusterCalls::checked).toList();
        boolean allUp = !nodes.isEmpty() && cluster.nodes().stream().allMatch(Seen::up);
        ObjectNode json = Json.object().put("cluster_test_result", cluster.inOrder() && allUp);
        json.set("nodes", Json.list(nodes));
        return json;
    }

    JsonNode checkOf(Call call) throws RestException {
        return one(call, ClusterCalls::checked);
    }

    private static JsonNode checked(Seen n) {
        ObjectNode json = Json.object().put("node_uid", n.uid()).put("result", n.up());
        n.trouble().ifPresent(why -> json.put("error", why));
        return json;
    }

    JsonNode databases(Call call) throws RestException {
        return Json.list(List.of(database(call)));
    }

    JsonNode databaseOf(Call call) throws RestException {
        JsonNode only = database(call);
        if (!call.parameter("uid").equals(String.valueOf(DATABASE))) {
            throw RestException.notFound("db_not_exist", "there is one database, 1");
        }
        return only;
    }

    /** Told by the status code alone, as load balancers and scripts read it. */
    JsonNode availability(Call call) throws RestException {
        if (!databaseOf(call).path("status").asText().equals("active")) {
            throw new RestException(
                    RestException.UNAVAILABLE,
                    "db_unavailable",
                    "not all slots are served, or the nodes do not agree on them");
        }
        return Json.object();
    }

    private JsonNode database(Call call) throws RestException {
        Whole cluster = see(call);
        long shards = cluster.overview().view().voters().count();
        boolean copies = cluster.nodes().stream()
                .anyMatch(n -> n.member().filter(m -> m.role() == Role.REPLICA).isPresent());
        return Json.object()
                .put("uid", DATABASE)
                .put("name", call.cluster().database())
                .put("type", "redis")
                .put("status", cluster.inOrder() ? "active" : "recovery")
                .put("shards_count", shards)
                .put("sharding", true)
                .put("replication", copies);
    }
}
