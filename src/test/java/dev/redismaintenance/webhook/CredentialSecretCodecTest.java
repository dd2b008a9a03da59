package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CredentialSecretCodecTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final String LONGEST_NAME = "s".repeat(63) + "." + "n".repeat(63) + ".svc";
    private static final WebhookCredentials RENEWING =
            WebhookCredentials.of(issue()).withNext(issue()).registered(NOW);

    private static WebhookCredential issue() {
        return new WebhookCredential(
                TokenKey.random(), Optional.of(CertificateIssuer.issue(LONGEST_NAME, NOW, Duration.ofDays(365))));
    }

    @Test
    void another_pod_reads_what_was_written_and_keys_of_others_stay() {
        Map<String, String> data =
                CredentialSecretCodec.write(Map.of("other", "eA==", "previous.crt", "eA=="), RENEWING);

        assertEquals(RENEWING, CredentialSecretCodec.read(data, WebhookCredentials.NONE));
        assertEquals("eA==", data.get("other"));
        assertFalse(data.containsKey("previous.crt"));
    }

    @Test
    void a_damaged_part_counts_as_missing() {
        Map<String, String> data = CredentialSecretCodec.write(Map.of(), RENEWING);
        data.put("current.key", data.get("next.key"));
        data.put("next.token-key", CredentialSecretCodec.encode("short"));
        data.put("registered-at", CredentialSecretCodec.encode("yesterday"));

        TokenKey key = RENEWING.current().orElseThrow().tokenKey();
        assertEquals(
                WebhookCredentials.of(new WebhookCredential(key, Optional.empty())),
                CredentialSecretCodec.read(data, RENEWING));
    }

    @Test
    void no_text_holds_a_key_or_a_token() {
        WebhookCredential current = RENEWING.current().orElseThrow();
        String path = current.tokenKey().path(NOW, Duration.ofMinutes(10));

        assertFalse(RENEWING.toString().contains("PRIVATE")
                || RENEWING.toString().contains(current.tokenKey().hex()));
        assertEquals("path /TOKEN is denied", new WebhookProblem("path " + path + " is denied").getMessage());
    }
}
