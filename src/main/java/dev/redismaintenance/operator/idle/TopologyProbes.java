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

/** Asks servers how they see the cluster. Each is asked at most twice a second, however many maintenances need its answer. */
final class TopologyProbes {
    private static final Duration KEPT = Duration.ofMillis(500);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final String SILENT = "does not answer in time";

    private final Servers servers;
    private final Executor executor;
    private final Map<Endpoint, Probe> probes = new ConcurrentHashMap<>();

    /** @param asked a value of {@link System#nanoTime} */
    private record Probe(long asked, CompletableFuture<Answer> answer) {}

    /**
     * @param text the server's answer, or the kind of its error
     * @param at the value of {@link System#nanoTime} when it came
     */
    record Answer(String text, long at) {}

    TopologyProbes(Servers servers, Executor executor) {
        this.servers = servers;
        this.executor = executor;
    }

    CompletableFuture<Map<Endpoint, Answer>> of(Collection<Endpoint> endpoints) {
        long now = System.nanoTime();
        probes.values().removeIf(p -> p.answer().isDone() && now - p.asked() >= KEPT.toNanos());
        Map<Endpoint, CompletableFuture<Answer>> asked = new HashMap<>();
        for (Endpoint endpoint : endpoints) {
            Probe probe = probes.computeIfAbsent(
                    endpoint,
                    e -> new Probe(
                            now, CompletableFuture.supplyAsync(() -> new Answer(ask(e), System.nanoTime()), executor)));
            long deadline = probe.asked() + TIMEOUT.toNanos();
            asked.put(
                    endpoint,
                    probe.answer()
                            .copy()
                            .completeOnTimeout(new Answer(SILENT, deadline), deadline - now, TimeUnit.NANOSECONDS));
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
