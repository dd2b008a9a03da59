package dev.redismaintenance.operator.idle;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Asks Redis servers for their view of the cluster. A server gets no new request while its last request is unanswered.
 */
final class TopologyProbes {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final String SILENT = "does not answer in time";

    private final Servers servers;
    private final Executor executor;
    private final Map<Endpoint, CompletableFuture<String>> underWay = new ConcurrentHashMap<>();

    TopologyProbes(Servers servers, Executor executor) {
        this.servers = servers;
        this.executor = executor;
    }

    /** Returns each server's answer, or the kind of its error. */
    CompletableFuture<Map<Endpoint, String>> of(Collection<Endpoint> endpoints) {
        underWay.values().removeIf(CompletableFuture::isDone);
        Map<Endpoint, CompletableFuture<String>> asked = new HashMap<>();
        for (Endpoint endpoint : endpoints) {
            CompletableFuture<String> answer =
                    underWay.computeIfAbsent(endpoint, e -> CompletableFuture.supplyAsync(() -> ask(e), executor));
            asked.put(endpoint, answer.copy().completeOnTimeout(SILENT, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        }
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> asked.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, e -> e.getValue().join())));
    }

    private String ask(Endpoint endpoint) {
        try {
            return servers.glance(endpoint);
        } catch (ServerException e) {
            return e.kind().name();
        }
    }
}
