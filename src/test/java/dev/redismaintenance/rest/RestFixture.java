package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.rest.RawConnection.Response;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves the REST API on a loopback port, over an in-memory API server and cluster. The cluster has three primaries (cache-0 to cache-2)
 * and their replicas (cache-3 to cache-5).
 */
final class RestFixture implements AutoCloseable {
    private static final int REDIS_PORT = 6379;

    private final Topology topology = Topology.of(3, 1, 0);
    final InMemoryCluster cluster = new InMemoryCluster(topology, Flavour.VALKEY_9, Timing.PROMPT);
    private final Pods pods = new Pods(topology, cluster);
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    final FakeApiServer kubernetes;
    private final RestRoutes api;
    final RestServer server;

    /** @param certificate a directory that {@link KeyPairFiles} has filled */
    RestFixture(Path certificate) {
        this(certificate, "cache=redis/cache", "cache-0", "cache-1", "cache-2", "cache-3", "cache-4", "cache-5");
    }

    /** Serves other clusters, whose pods exist only in the API server. */
    RestFixture(Path certificate, String clusters, String... podNames) {
        kubernetes = new FakeApiServer(podNames);
        api = new RestRoutes(
                kubernetes,
                anyCluster -> overview(),
                Cluster.parseAll(clusters),
                Clock.fixed(Instant.parse("2026-01-31T09:00:00Z"), ZoneOffset.UTC));
        server = new RestServer(vertx, api, new RestServer.Settings(clusters, certificate, "127.0.0.1", 0));
    }

    private ClusterOverview.Seen overview() {
        List<PodFacts> all = pods.all();
        return new ClusterOverview.Seen(
                all, ViewBuilder.build(all.stream().map(this::probe).toList(), Map.of()), Optional.empty());
    }

    private Probe probe(PodFacts pod) {
        try {
            return Probe.answered(
                    pod, cluster.report(new Endpoint(pod.ip().orElse(""), REDIS_PORT, ConnectionSettings.PLAIN)));
        } catch (ServerException e) {
            return Probe.silent(pod, e.getMessage());
        }
    }

    /** Returns each endpoint in the notation of OpenAPI, such as {@code GET /v1/nodes/{uid}}. */
    List<String> endpoints() {
        Router router = Router.router(vertx);
        api.addRoutes(router);
        return router.getRoutes().stream()
                .filter(route -> route.methods() != null && !route.getPath().equals("/v1/openapi.json"))
                .flatMap(route -> route.methods().stream().map(method -> method + " " + route.getPath()))
                .map(endpoint -> endpoint.replaceAll(":(\\w+)", "{$1}"))
                .toList();
    }

    RawConnection connect() throws IOException {
        return new RawConnection(server.port());
    }

    /** Sends a request with the administrator's token. */
    Response call(String method, String path, String body) {
        return call(FakeApiServer.ADMIN, method, path, body);
    }

    Response call(String token, String method, String path, String body) {
        return exchange(request(method + " " + path, body, "Authorization: Bearer " + token));
    }

    JsonNode get(String path) {
        return call("GET", path, "").json();
    }

    /** Sends the text on a new connection, and returns the first response. */
    Response exchange(String request) {
        try (RawConnection connection = connect()) {
            connection.send(request);
            return connection.receive();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text of a request with Host, Content-Length and the given headers. */
    static String request(String methodAndPath, String body, String... headers) {
        return methodAndPath + " HTTP/1.1\r\nHost: localhost:9443\r\n"
                + Stream.of(headers).map(header -> header + "\r\n").collect(Collectors.joining())
                + "Content-Length: " + body.getBytes(StandardCharsets.UTF_8).length + "\r\n\r\n" + body;
    }

    @Override
    public void close() {
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
