package dev.redismaintenance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the refusals that a test cannot provoke from a real API server. {@code RefusedWritesIT} tests the other
 * refusals.
 */
class WriteRefusalReasonTest {
    private static KubernetesException failure(String verb, int code, String message) {
        var status = new StatusBuilder().withCode(code).withMessage(message).build();
        return ApiCalls.failure(
                verb, "configmaps", new KubernetesClientException("Received status: " + status, code, status));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "500 | etcdserver: mvcc: database space exceeded | Free space in the etcd",
                "500 | etcdserver: request is too large | Shorten the labels and annotations",
                "403 | the firewall does not allow this | Ask the administrator",
                "403 | admission webhook \"a.b.io\" denied the request: User \"b\" cannot get resource \"pods\" | owner of that webhook"
            })
    void the_advice_fits_the_sentence(int code, String sentence, String advice) {
        KubernetesException e = failure("create", code, sentence);

        assertTrue(e.refused());
        assertTrue(
                e.getMessage().startsWith("the API server refuses to create configmaps: " + sentence + ". "),
                e.getMessage());
        assertTrue(e.getMessage().contains(advice), e.getMessage());
    }

    @ParameterizedTest
    @CsvSource({
        "401, Unauthorized",
        "409, the object has been modified",
        "429, Too many requests",
        "500, etcdserver: leader changed"
    })
    void what_may_pass_is_no_refusal_and_has_the_sentence_too(int code, String sentence) {
        KubernetesException e = failure("patch", code, sentence);

        assertFalse(e.forbidden());
        assertEquals(code == 409, e.conflict());
        assertEquals("could not patch configmaps: " + sentence, e.getMessage());
    }

    @Test
    void a_read_is_never_refused_by_admission() {
        assertFalse(failure("list", 400, "unable to parse requirement").forbidden());
    }

    @Test
    void a_long_text_of_several_lines_becomes_one_line_that_fits_into_an_event_with_its_advice() {
        String text = "admission webhook \"a.example.com\" denied the request:\n\n\u001b[31mlabel\u202e "
                + "\ud83d\ude00".repeat(5000);

        String message = failure("create", 400, text).getMessage();

        assertTrue(message.contains("denied the request: [31mlabel \ud83d\ude00"), message);
        assertTrue(message.contains("\ud83d\ude00... Ask the owner") && message.length() < 1000, message);
    }

    @ParameterizedTest
    @CsvSource({"nodemaintenances, true", "nodemaintenances/status, true", "configmaps, false"})
    void a_maintenance_that_is_gone_before_its_patch_is_observed_again_without_an_error(
            String resource, boolean conflict) {
        var status = new StatusBuilder().withCode(404).withMessage("not found").build();
        assertEquals(
                conflict,
                ApiCalls.failure("patch", resource, new KubernetesClientException("gone", 404, status))
                        .conflict());
    }
}
