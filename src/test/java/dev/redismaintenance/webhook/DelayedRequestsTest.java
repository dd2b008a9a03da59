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
        WebhookHttpResponse answer = reviewer.answer(
                        review.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(9), TokenScope.FULL)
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

    @ParameterizedTest
    @CsvSource({"'', 1", "'\"memory\":\"1Gi\"', 0"})
    void a_new_limit_of_the_pod_restarts_a_container_without_a_limit_of_its_own(String ownLimit, int calls) {
        String pod = """
                {"spec":{"resources":{"limits":{"memory":"%s"}},"containers":[{"name":"server","resources":{"limits":{%s}},
                "resizePolicy":[{"resourceName":"memory","restartPolicy":"RestartContainer"}]}]}}""";

        answer(Reviews.resize("cache", "cache-0", pod.formatted("2Gi", ownLimit), pod.formatted("3Gi", ownLimit)));

        assertEquals(calls, asked.size());
    }

    @Test
    void an_update_of_a_pod_reaches_the_policy_only_with_a_new_image() {
        String pod = "{\"spec\":{\"containers\":[{\"name\":\"server\",\"image\":\"%s\"}]}}";

        answer(Reviews.update("cache", "cache-0", pod.formatted("valkey:9.1"), pod.formatted("valkey:9.1")));
        assertEquals(List.of(), asked);

        answer(Reviews.update("cache", "cache-0", pod.formatted("valkey:9.1"), pod.formatted("valkey:9.2")));
        assertEquals(Set.of("server"), asked.getFirst().restarted());
    }

    @ParameterizedTest
    @CsvSource({
        "alice, EvictionByEvictionAPI, false",
        "system:kube-scheduler, EvictionByEvictionAPI, true",
        "system:serviceaccount:kube-system:node-controller, EvictionByEvictionAPI, true",
        "system:serviceaccount:batch:second-scheduler, PreemptionByScheduler, true",
        "system:kube-controller-manager, DeletionByTaintManager, true"
    })
    void a_preemption_is_known_by_its_sender_or_by_the_condition_of_the_pod(String user, String reason, boolean is) {
        String pod = """
                {"status":{"conditions":[{"type":"DisruptionTarget","status":"True","reason":"%s"}]}}""";

        answer(Reviews.deletion("cache", "cache-0", user, pod.formatted(reason)));

        assertEquals(is, asked.getFirst().preempts());
    }

    @ParameterizedTest
    @CsvSource({"cache-0, true", "'', false"})
    void a_client_is_asked_to_repeat_the_deletion_of_a_pod_but_not_that_of_a_collection(String name, boolean repeats) {
        AdmissionReviewHandler reviewer = new AdmissionReviewHandler(
                (request, time) ->
                        CompletableFuture.completedFuture(new AdmissionResponse.Refused(request.pod(), true)),
                "home");
        String review = Reviews.deletion("cache", name, "alice", "{\"metadata\":{\"name\":\"cache-0\"}}");

        String answer = reviewer.answer(review.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(9), TokenScope.FULL)
                .join()
                .json();

        JsonObject status = new JsonObject(answer).getJsonObject("response").getJsonObject("status");
        assertEquals("cache-0", status.getString("message"));
        assertEquals(repeats, status.containsKey("details"));
    }
}
