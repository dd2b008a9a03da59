package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the {@link AdmissionReviewHandler} reads deletions and resizes. */
class DelayedRequestsTest {
    private static final String CONTAINERS = """
            {"spec":{"containers":[{"name":"exporter"},{"name":"server","resources":{"limits":{"cpu":"%s","memory":"%s"}},
            "resizePolicy":[{"resourceName":"cpu","restartPolicy":"NotRequired"},
            {"resourceName":"memory","restartPolicy":"RestartContainer"}]}]}}""";

    private final List<Disruption> asked = new ArrayList<>();
    private final List<Duration> patience = new ArrayList<>();

    private JsonObject answer(String review) {
        AdmissionReviewHandler reviewer = new AdmissionReviewHandler(
                (request, time) -> {
                    asked.add(request);
                    patience.add(time);
                    return CompletableFuture.completedFuture(AdmissionResponse.warning("no handover"));
                },
                "home");
        WebhookHttpResponse answer = reviewer.answer(review.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(9))
                .join();
        return new JsonObject(answer.json()).getJsonObject("response");
    }

    private static String deletion(String user, int grace, int usualGrace) {
        return Reviews.deletion(
                        "cache", "cache-0", user, "{\"spec\":{\"terminationGracePeriodSeconds\":" + usualGrace + "}}")
                .replace("\"dryRun\":false", "\"options\":{\"gracePeriodSeconds\":" + grace + "}");
    }

    @Test
    void a_deletion_gets_most_of_the_timeout_and_passes_with_the_warning_of_the_policy() {
        JsonObject response = answer(deletion("alice", 30, 30));

        assertTrue(response.getBoolean("allowed"));
        assertEquals(List.of("no handover"), response.getJsonArray("warnings").getList());
        assertEquals(Disruption.Kind.DELETION, asked.get(0).kind());
        assertEquals(List.of(Duration.ofMillis(7500)), patience);
    }

    @ParameterizedTest
    @CsvSource({
        "alice, 0, 30, 0",
        "alice, 1, 30, 1",
        "alice, 0, 0, 1",
        "system:kube-scheduler, 30, 30, 1",
        "system:serviceaccount:cache:statefulset-controller, 30, 30, 1",
        "system:node:worker-1, 30, 30, 0",
        "system:serviceaccount:kube-system:namespace-controller, 30, 30, 0",
        "system:serviceaccount:kube-system:generic-garbage-collector, 30, 30, 0"
    })
    void a_forced_deletion_and_those_of_kubelets_and_collectors_do_not_reach_the_policy(
            String user, int grace, int usual, int calls) {
        assertTrue(answer(deletion(user, grace, usual)).getBoolean("allowed"));
        assertEquals(calls, asked.size());
    }

    @Test
    void only_a_resize_that_restarts_a_container_reaches_the_policy() {
        String before = CONTAINERS.formatted("1", "1Gi");

        answer(Reviews.resize("cache", "cache-0", before, CONTAINERS.formatted("2", "1Gi")));
        assertEquals(List.of(), asked);

        answer(Reviews.resize("cache", "cache-0", before, CONTAINERS.formatted("1", "2Gi")));
        assertEquals(Disruption.Kind.RESIZE, asked.get(0).kind());
        assertEquals(Set.of("server"), asked.get(0).restarted());
    }
}
