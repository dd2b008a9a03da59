package dev.redismaintenance.kubernetes.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.kubernetes.ApiCalls;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Fabric8KubernetesTest {
    @ParameterizedTest
    @CsvSource({"422, true", "400, true", "403, true", "409, false", "500, false"})
    void what_the_schema_a_policy_or_a_webhook_rejects_is_told_from_what_may_succeed_later(int code, boolean invalid) {
        assertEquals(invalid, ApiCalls.failure("patch", "pods", new KubernetesClientException("no", code, null)).refused());
    }

    @ParameterizedTest
    @CsvSource({"404, true", "409, true", "422, true", "403, false", "500, false"})
    void a_patch_for_a_pod_that_was_made_anew_meanwhile_is_none_for_the_new_one(int code, boolean gone) {
        String message = "Pod \"cache-1\" is invalid: metadata.uid: Invalid value: \"1\": field is immutable";
        assertEquals(gone, ApiCalls.podIsGone(new KubernetesClientException(message, code, null)));
    }

    @Test
    void a_patch_that_is_invalid_for_another_reason_is_told() {
        assertFalse(ApiCalls.podIsGone(new KubernetesClientException("status.conditions[0].type: Required value", 422, null)));
    }
}
