package dev.redismaintenance.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Which call is it, who calls, and what goes wrong? Everything that is answered goes through here. */
final class Api {
    /** What is served of itself, to everybody. */
    static final String DESCRIPTION = "/v1/openapi.json";

    private static final Logger LOG = LoggerFactory.getLogger(Api.class);
    private static final int INTERNAL = 500;
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private final ApiServer server;
    private final List<Cluster> clusters;
    private final List<Route> routes;

    Api(ApiServer server, ClusterReader look, List<Cluster> clusters, Clock clock) {
        this.server = server;
        this.clusters = List.copyOf(clusters);
        ActionCalls actions = new ActionCalls(clock);
        ClusterCalls cluster = new ClusterCalls(look);
        SnapshotCalls snapshots = new SnapshotCalls();
        // of two that match the first: words before names in braces
        this.routes = List.of(
                new Route("GET", "/v1/nodes", cluster::nodes),
                new Route("GET", "/v1/nodes/status", cluster::statuses),
                new Route("GET", "/v1/nodes/actions", actions::ofNodes),
                new Route("GET", "/v1/nodes/check/{uid}", cluster::checkOf),
                new Route("GET", "/v1/nodes/{uid}", cluster::node),
                new Route("POST", "/v1/nodes/{uid}", call -> elsewhere()),
                new Route("PUT", "/v1/nodes/{uid}", call -> elsewhere()),
                new Route("GET", "/v1/nodes/{uid}/status", cluster::status),
                new Route("GET", "/v1/nodes/{uid}/actions", actions::ofNode),
                new Route("POST", "/v1/nodes/{uid}/actions", call -> elsewhere()),
                new Route("GET", "/v1/nodes/{uid}/actions/{action}", actions::get),
                new Route("POST", "/v1/nodes/{uid}/actions/{action}", actions::begin),
                new Route("DELETE", "/v1/nodes/{uid}/actions/{action}", actions::end),
                new Route("GET", "/v1/nodes/{uid}/snapshots", snapshots::list),
                new Route("POST", "/v1/nodes/{uid}/snapshots/{name}", snapshots::create),
                new Route("DELETE", "/v1/nodes/{uid}/snapshots/{name}", snapshots::delete),
                new Route("GET", "/v1/cluster/check", cluster::check),
                new Route("GET", "/v1/actions", actions::all1),
                new Route("GET", "/v1/actions/{action_uid}", actions::one1),
                new Route("GET", "/v2/actions", actions::all2),
                new Route("GET", "/v2/actions/{action_uid}", actions::one2),
                new Route("GET", "/v1/bdbs", cluster::databases),
                new Route("GET", "/v1/bdbs/{uid}", cluster::databaseOf),
                new Route("GET", "/v1/bdbs/{uid}/availability", cluster::availability));
    }

    List<Route> routes() {
        return routes;
    }

    /** Forms that older pages of the original show. */
    private static JsonNode elsewhere() throws RestException {
        throw RestException.badRequest(
                "for maintenance, POST to /v1/nodes/{uid}/actions/maintenance_on or .../maintenance_off; "
                        + "nothing else of a node can be changed here");
    }

    Response answer(Request request) {
        try {
            return request.method().equals("GET") && request.path().equals(DESCRIPTION)
                    ? new Response(200, Map.of(), description())
                    : Response.of(routed(request));
        } catch (RestException e) {
            return Response.of(e, headers(request, e));
        } catch (RuntimeException e) {
            // not the request as a whole: who calls is nobody's business
            LOG.error("{} could not be answered", request, e);
            return Response.of(
                    new RestException(
                            INTERNAL, "internal_error", "the operator met an error of its own; its log has more"),
                    Map.of());
        }
    }

    /** Who sends no login before being asked for one is asked (Ansible's uri, browsers). */
    private Map<String, String> headers(Request request, RestException refusal) {
        return switch (refusal.status()) {
            case RestException.UNAUTHORIZED ->
                Map.of("WWW-Authenticate", "Basic realm=\"Kubernetes token as password\"");
            case RestException.METHOD_NOT_ALLOWED -> Map.of("Allow", String.join(", ", methods(request)));
            default -> Map.of();
        };
    }

    private JsonNode routed(Request request) throws RestException {
        Caller caller = Caller.of(request.authorization()).orElseThrow(RestException::unauthorized);
        Set<String> methods = methods(request);
        if (methods.isEmpty()) {
            throw RestException.notFound("not_found", "there is no such call; " + DESCRIPTION + " has all");
        }
        if (!methods.contains(request.method())) {
            throw new RestException(
                    RestException.METHOD_NOT_ALLOWED,
                    "method_not_allowed",
                    "this call has " + String.join(", ", methods));
        }
        if (request.accept()
                .map(a -> a.toLowerCase(Locale.ROOT))
                .filter(a -> !a.isBlank() && !a.contains("json") && !a.contains("*/*") && !a.contains("application/*"))
                .isPresent()) {
            throw new RestException(RestException.NOT_ACCEPTABLE, "not_acceptable", "answers are application/json");
        }
        if (Arrays.stream(request.query().split("&")).anyMatch(q -> q.startsWith("dry_run"))) {
            throw RestException.badRequest(
                    "dry_run is not offered here; a NodeMaintenance with dryRun: true shows what would be done");
        }
        Cluster cluster = Cluster.called(clusters, request.host())
                .orElseThrow(() -> RestException.notFound(
                        "cluster_not_exist", "call the Service of the cluster: its name says which is meant"));
        for (Route route : routes) {
            Optional<Map<String, String>> parameters =
                    route.method().equals(request.method()) ? route.match(request.path()) : Optional.empty();
            if (parameters.isPresent()) {
                JsonNode all = route.handler()
                        .answer(new Call(
                                cluster, new CallerClient(server, caller, cluster), parameters.get(), body(request)));
                return chosen(all, request.query());
            }
        }
        throw new IllegalStateException("no route for " + request);
    }

    private Set<String> methods(Request request) {
        Set<String> methods = new TreeSet<>();
        for (Route route : routes) {
            if (route.match(request.path()).isPresent()) {
                methods.add(route.method());
            }
        }
        return methods;
    }

    private static JsonNode body(Request request) throws RestException {
        try {
            return request.body().isBlank() ? MissingNode.getInstance() : JSON.readTree(request.body());
        } catch (JsonProcessingException e) {
            throw RestException.badRequest("the body is no JSON");
        }
    }

    /** {@code ?fields=uid,name}: of each object in the answer only these. */
    private static JsonNode chosen(JsonNode all, String query) {
        Optional<Set<String>> fields = Arrays.stream(query.split("&"))
                .filter(q -> q.startsWith("fields="))
                .findFirst()
                .map(q -> new TreeSet<>(List.of(q.substring("fields=".length())
                        .replace("%2C", ",")
                        .replace("%2c", ",")
                        .split(","))));
        fields.filter(f -> !f.equals(Set.of("")))
                .ifPresent(f -> (all.isArray() ? all : Json.list(List.of(all))).forEach(one -> {
                    if (one instanceof ObjectNode object) {
                        object.retain(f);
                    }
                }));
        return all;
    }

    /** As it is in the repository. */
    static String description() {
        try (InputStream file = Api.class.getResourceAsStream("/rest/openapi.json")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
