package dev.redismaintenance.rest;

import static io.vertx.core.http.HttpMethod.DELETE;
import static io.vertx.core.http.HttpMethod.GET;
import static io.vertx.core.http.HttpMethod.POST;
import static io.vertx.core.http.HttpMethod.PUT;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** The endpoints of the REST API, and the checks that a request passes before it reaches one. */
final class RestRoutes {
    private static final String OPENAPI_PATH = "/v1/openapi.json";
    private static final String CALLER = "caller";
    private static final String ALLOWED_METHODS = "allowedMethods";

    private final KubernetesApiAsCaller server;
    private final List<Cluster> clusters;
    private final ActionEndpoints actions;
    private final ClusterEndpoints nodes;

    @FunctionalInterface
    private interface Endpoint {
        JsonNode answer(RestRequest call) throws RestException;
    }

    RestRoutes(KubernetesApiAsCaller server, ClusterReader reader, List<Cluster> clusters, Clock clock) {
        this.server = server;
        this.clusters = List.copyOf(clusters);
        this.actions = new ActionEndpoints(clock);
        this.nodes = new ClusterEndpoints(reader);
    }

    /** Adds the routes, whose handlers block. The first match wins, so fixed path segments come before parameters. */
    void addRoutes(Router router) {
        router.get(OPENAPI_PATH).useNormalizedPath(false).handler(context -> Json.send(context, openApi()));
        router.route().handler(RestRoutes::requireToken);
        add(router, GET, "/v1/nodes", nodes::nodes);
        add(router, GET, "/v1/nodes/status", nodes::statuses);
        add(router, GET, "/v1/nodes/actions", actions::ofNodes);
        add(router, GET, "/v1/nodes/check/:uid", nodes::checkNode);
        add(router, GET, "/v1/nodes/:uid", nodes::node);
        add(router, POST, "/v1/nodes/:uid", RestRoutes::refuseNodeUpdate);
        add(router, PUT, "/v1/nodes/:uid", RestRoutes::refuseNodeUpdate);
        add(router, GET, "/v1/nodes/:uid/status", nodes::status);
        add(router, GET, "/v1/nodes/:uid/actions", actions::ofNode);
        add(router, POST, "/v1/nodes/:uid/actions", RestRoutes::refuseNodeUpdate);
        add(router, GET, "/v1/nodes/:uid/actions/:action", actions::get);
        add(router, POST, "/v1/nodes/:uid/actions/:action", actions::start);
        add(router, DELETE, "/v1/nodes/:uid/actions/:action", actions::cancelOrClear);
        add(router, GET, "/v1/nodes/:uid/snapshots", SnapshotEndpoints::list);
        add(router, POST, "/v1/nodes/:uid/snapshots/:name", SnapshotEndpoints::create);
        add(router, DELETE, "/v1/nodes/:uid/snapshots/:name", SnapshotEndpoints::delete);
        add(router, GET, "/v1/cluster/check", nodes::checkCluster);
        add(router, GET, "/v1/actions", actions::listV1);
        add(router, GET, "/v1/actions/:action_uid", actions::getV1);
        add(router, GET, "/v2/actions", actions::listV2);
        add(router, GET, "/v2/actions/:action_uid", actions::getV2);
        add(router, GET, "/v1/bdbs", nodes::databases);
        add(router, GET, "/v1/bdbs/:uid", nodes::database);
        add(router, GET, "/v1/bdbs/:uid/availability", nodes::availability);
        router.route().handler(RestRoutes::refuseUnmatched);
    }

    /**
     * Adds a route that matches the path exactly as it was sent. Otherwise, a {@code ..} from a script's variable could
     * select the wrong node: {@code /v1/nodes/1/../2} would mean node 2.
     */
    private void add(Router router, HttpMethod method, String path, Endpoint endpoint) {
        router.route(method, path).useNormalizedPath(false).handler(context -> answer(context, endpoint));
        // The router's own 405 has no JSON body, and it does not pass the allowed methods to an error handler.
        router.route(path).useNormalizedPath(false).handler(context -> {
            context.<Set<String>>get(ALLOWED_METHODS).add(method.name());
            context.next();
        });
    }

    /**
     * Returns whether the response proves that the API server has accepted the caller's token. An error response proves
     * nothing, because the request may have failed before the token was sent to the API server.
     */
    static boolean provesLogin(HttpServerRequest answered) {
        return answered.response().getStatusCode() == HttpURLConnection.HTTP_OK
                && !answered.path().startsWith(OPENAPI_PATH);
    }

    private static void requireToken(RoutingContext context) {
        Caller.of(header(context, HttpHeaders.AUTHORIZATION))
                .ifPresentOrElse(
                        caller -> context.put(CALLER, caller)
                                .put(ALLOWED_METHODS, new TreeSet<String>())
                                .next(),
                        () -> RestException.unauthorized().send(context));
    }

    private static void refuseUnmatched(RoutingContext context) {
        String allowed = String.join(", ", context.<Set<String>>get(ALLOWED_METHODS));
        if (allowed.isEmpty()) {
            RestException.notFound("not_found", "there is no such call; " + OPENAPI_PATH + " has all")
                    .send(context);
        } else {
            context.response().putHeader(HttpHeaders.ALLOW, allowed);
            new RestException(RestException.METHOD_NOT_ALLOWED, "method_not_allowed", "this call has " + allowed)
                    .send(context);
        }
    }

    /**
     * Refuses the calls that older documentation of Redis Enterprise shows for maintenance, and names the right calls.
     */
    private static JsonNode refuseNodeUpdate(RestRequest call) throws RestException {
        throw RestException.badRequest(
                "for maintenance, POST to /v1/nodes/{uid}/actions/maintenance_on or .../maintenance_off; "
                        + "nothing else of a node can be changed here");
    }

    private void answer(RoutingContext context, Endpoint endpoint) {
        try {
            JsonNode answer = endpoint.answer(parse(context));
            context.queryParam("fields").stream().findFirst().ifPresent(fields -> retainFields(answer, fields));
            Json.send(context, answer.toString());
        } catch (RestException e) {
            e.send(context);
        }
    }

    private RestRequest parse(RoutingContext context) throws RestException {
        String accept = header(context, HttpHeaders.ACCEPT).toLowerCase(Locale.ROOT);
        if (!accept.isBlank()
                && !accept.contains("json")
                && !accept.contains("*/*")
                && !accept.contains("application/*")) {
            throw new RestException(RestException.NOT_ACCEPTABLE, "not_acceptable", "answers are application/json");
        }
        if (context.queryParams().names().stream().anyMatch(name -> name.startsWith("dry_run"))) {
            throw RestException.badRequest(
                    "dry_run is not offered here; a NodeMaintenance with dryRun: true shows what would be done");
        }
        Cluster cluster = Cluster.forHost(clusters, header(context, HttpHeaders.HOST))
                .orElseThrow(() -> RestException.notFound(
                        "cluster_not_exist", "call the Service of the cluster: its name says which is meant"));
        CallerKubernetesClient client = new CallerKubernetesClient(server, context.get(CALLER), cluster.namespace());
        return new RestRequest(cluster, client, context.pathParams(), body(context));
    }

    private static String header(RoutingContext context, CharSequence name) {
        return Objects.requireNonNullElse(context.request().getHeader(name), "");
    }

    private static JsonNode body(RoutingContext context) throws RestException {
        try {
            return Json.parse(Objects.requireNonNullElse(context.body().asString("UTF-8"), ""));
        } catch (JsonProcessingException e) {
            throw RestException.badRequest("the body is no JSON");
        }
    }

    /** Applies {@code ?fields=uid,name} to an object, or to each object of a list. */
    private static void retainFields(JsonNode answer, String fields) {
        if (answer.isArray()) {
            answer.forEach(item -> retainFields(item, fields));
        } else if (answer instanceof ObjectNode object && !fields.isEmpty()) {
            object.retain(fields.split(","));
        }
    }

    static String openApi() {
        try (InputStream file = RestRoutes.class.getResourceAsStream("/rest/openapi.json")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
