package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import io.vertx.core.json.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class AdmissionReviewHandlerTest {
    private static final String CAUSE = "wait\", \"allowed\": true, \"x\": \"\n€";
    private static final String EVICTION = Reviews.eviction("cache", "cache-0", "null");
    private static final String POD =
            "{\"metadata\":{\"uid\":\"pod-1\",\"labels\":{\"uid\":\"other\"}},\"spec\":{\"containers\":[{}]}}";

    private final List<Disruption> asked = new ArrayList<>();

    private WebhookHttpResponse answer(String body) {
        AdmissionReviewHandler reviewer = new AdmissionReviewHandler(
                Policies.of(disruption -> {
                    asked.add(disruption);
                    return Optional.of(CAUSE);
                }),
                "home");
        return reviewer.answer(body.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(1), TokenScope.FULL)
                .join();
    }

    @Test
    void a_refusal_has_the_code_429_and_the_text_of_the_policy_as_it_is() {
        JsonObject response = new JsonObject(answer(EVICTION).json()).getJsonObject("response");

        assertEquals("request-1", response.getString("uid"));
        assertFalse(response.getBoolean("allowed"));
        assertEquals(429, response.getJsonObject("status").getInteger("code"));
        assertEquals(CAUSE, response.getJsonObject("status").getString("message"));
    }

    @Test
    void only_a_refusal_whose_release_is_near_asks_for_a_retry() {
        assertTrue(WebhookHttpResponse.review("1", new AdmissionResponse.Refused(CAUSE, true))
                .json()
                .contains("\"retryAfterSeconds\":1"));
        assertFalse(WebhookHttpResponse.review("1", new AdmissionResponse.Refused(CAUSE, false))
                .json()
                .contains("retryAfterSeconds"));
    }

    @Test
    void only_a_dry_run_from_the_namespace_of_the_operator_is_a_probe() {
        String dryRun = EVICTION.replace("\"dryRun\":false", "\"dryRun\":true");
        answer(dryRun.replace("kubernetes-admin", "system:serviceaccount:home:operator"));
        answer(dryRun.replace("kubernetes-admin", "system:serviceaccount:shop:operator"));

        assertEquals(
                List.of(Disruption.Kind.PROBE, Disruption.Kind.EVICTION),
                asked.stream().map(Disruption::kind).toList());
    }

    @Test
    void a_dry_run_is_found_in_the_request_and_in_the_delete_options() {
        answer(EVICTION.replace("\"dryRun\":false", "\"dryRun\":true"));
        answer(Reviews.eviction("cache", "cache-0", "{\"dryRun\":[\"All\"]}"));
        answer(Reviews.eviction("cache", "cache-0", "{\"dryRun\":[]}"));

        assertEquals(
                List.of(true, true, false),
                asked.stream().map(Disruption::dryRun).toList());
    }

    @Test
    void the_uid_is_that_of_the_precondition_or_of_the_deleted_pod() {
        answer(Reviews.eviction("cache", "cache-0", "{\"preconditions\":{\"uid\":\"pod-0\"}}"));
        answer(Reviews.eviction("cache", "cache-0", "{\"preconditions\":{\"uid\":null}}"));
        answer(Reviews.deletion("cache", "cache-0", Reviews.CONTROLLER, POD));

        assertEquals(
                List.of(Optional.of("pod-0"), Optional.empty(), Optional.of("pod-1")),
                asked.stream().map(Disruption::uid).toList());
    }

    static Stream<String> neverHeld() {
        return Stream.of(
                Reviews.eviction("home", "cache-0", "null"),
                Reviews.eviction("kube-system", "cache-0", "null"),
                Reviews.deletion("home", "cache-0", Reviews.CONTROLLER, POD),
                Reviews.deletion("cache", "cache-0", "system:node:worker-1", POD),
                Reviews.deletion("cache", "", Reviews.CONTROLLER, POD),
                EVICTION.replace("\"subResource\":\"eviction\"", "\"subResource\":\"binding\""),
                EVICTION.replace("\"resource\":\"pods\"", "\"resource\":\"secrets\""));
    }

    @ParameterizedTest
    @MethodSource("neverHeld")
    void an_exempt_request_is_allowed_without_the_policy(String review) {
        assertTrue(
                new JsonObject(answer(review).json()).getJsonObject("response").getBoolean("allowed"));
        assertEquals(List.of(), asked);
    }

    static Stream<String> malformed() {
        return Stream.of(
                "",
                "null",
                "[]",
                "{}",
                "not JSON",
                "[".repeat(100_000),
                EVICTION.substring(0, EVICTION.length() - 1),
                EVICTION.replace("admission.k8s.io/v1", "admission.k8s.io/v1beta1"),
                EVICTION.replace("\"request-1\"", "{}"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("malformed")
    void a_body_that_is_no_review_gets_400(String body) {
        assertEquals(400, answer(body).status());
        assertEquals(List.of(), asked);
    }

    @Test
    void an_error_of_the_policy_is_no_verdict() {
        AdmissionReviewHandler broken = new AdmissionReviewHandler(
                Policies.of(disruption -> {
                    throw new IllegalStateException("a fault that the test wants");
                }),
                "home");

        WebhookHttpResponse answer = broken.answer(
                        EVICTION.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(1), TokenScope.FULL)
                .join();

        assertEquals(500, answer.status());
        assertEquals(Outcome.Failed, answer.outcome());
    }
}
