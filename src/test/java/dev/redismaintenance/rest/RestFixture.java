package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The API over a cluster and an API server in memory: three primaries, cache-0 to cache-2, and their replicas, cache-3 to cache-5. */
final class RestFixture {
    static final String BEARER = "Bearer ";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int PORT = 6379;

    final FakeApiServer kubernetes;
    private final Topology topology = Topology.of(3, 1, 0);
    final InMemoryCluster cluster = new InMemoryCluster(topology, Flavour.VALKEY_9, Timing.PROMPT);
    private final Pods pods = new Pods(topology, cluster);
    final Api api;

    RestFixture() {
        this("cache=redis/cache", "cache-0", "cache-1", "cache-2", "cache-3", "cache-4", "cache-5");
    }

    private RestFixture(String clusters, String... known) {
        kubernetes = new FakeApiServer(known);
        api = new Api(
                kubernetes,
                which -> seen(),
                Cluster.read(clusters),
                Clock.fixed(Instant.parse("2026-01-31T09:00:00Z"), ZoneOffset.UTC));
    }

    /** With these clusters and pods in the API kubernetes; the servers stay as they are. */
    static RestFixture of(String clusters, String... known) {
        return new RestFixture(clusters, known);
    }

    private ClusterOverview.Seen seen() {
        List<PodFacts> all = pods.all();
        return new ClusterOverview.Seen(
                all, ViewBuilder.build(all.stream().map(this::probe).toList(), Map.of()), Optional.empty());
    }

    private Probe probe(PodFacts pod) {
        try {
            return Probe.answered(
                    pod, cluster.report(new Endpoint(pod.ip().orElse(""), PORT, ConnectionSettings.PLAIN)));
        } catch (ServerException e) {
            return Probe.silent(pod, e.getMessage());
        }
    }

    /** As the administrator. */
    Response call(String method, String path, String body) {
        return call(FakeApiServer.ADMIN, method, path, body);
    }

    Response call(String token, String method, String path, String body) {
        String[] parts = path.split("\\?", 2);
        return api.answer(new Request(
                method,
                parts[0],
                parts.length > 1 ? parts[1] : "",
                "localhost:9443",
                Optional.of(BEARER + token),
                Optional.empty(),
                body));
    }

    JsonNode get(String path) {
        return json(call("GET", path, ""));
    }

    static JsonNode json(Response answer) {
        try {
            return JSON.readTree(answer.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
