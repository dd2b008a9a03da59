package dev.redismaintenance.operator.loop;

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

/** How do these servers see the cluster now? Each is asked at most twice a second, however many maintenances want to know. */
final class TopologyProbes {
    private static final Duration KEPT = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration UNUSED = Duration.ofMinutes(1);
    private static final String SILENT = "does not answer in time";

    private final Servers servers;
    private final Executor executor;
    private final Map<Endpoint, Glance> glances = new ConcurrentHashMap<>();

    /** @param asked when, by {@link System#nanoTime} */
    private record Glance(long asked, CompletableFuture<String> answer) {
        boolean good(long now) {
            return !answer.isDone() || now - asked < KEPT.toNanos();
        }
    }

    TopologyProbes(Servers servers, Executor executor) {
        this.servers = servers;
        this.executor = executor;
    }

    /** What each says, or why it says nothing. */
    public Map<Endpoint, String> of(Collection<Endpoint> endpoints) {
        long now = System.nanoTime();
        glances.values().removeIf(g -> now - g.asked() > UNUSED.toNanos());
        Map<Endpoint, CompletableFuture<String>> asked = new HashMap<>();
        endpoints.forEach(e -> asked.put(
                e,
                glances.compute(e, (same, g) -> g != null && g.good(now) ? g : ask(e, now))
                        .answer()
                        .copy()
                        .completeOnTimeout(SILENT, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)));
        Map<Endpoint, String> answers = new HashMap<>();
        asked.forEach((endpoint, answer) -> answers.put(endpoint, answer.join()));
        return answers;
    }

    private Glance ask(Endpoint endpoint, long now) {
        return new Glance(
                now,
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return servers.glance(endpoint);
                            } catch (ServerException e) {
                                return e.kind().name();
                            }
                        },
                        executor));
    }
}
