package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates between credentials and the field {@code data} of the Secret. A damaged value counts as missing, so the
 * operator replaces it.
 */
final class CredentialSecretCodec {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialSecretCodec.class);
    private static final String CURRENT = "current.";
    private static final String NEXT = "next.";
    private static final String PREVIOUS = "previous.";
    private static final String TOKEN_KEY = "token-key";
    private static final String CERTIFICATE = "crt";
    private static final String KEY = "key";
    private static final String REGISTERED_AT = "registered-at";

    private CredentialSecretCodec() {}

    /**
     * @param known the credentials of the last read. Their certificates are reused if unchanged, because parsing is
     *     slow
     */
    static WebhookCredentials read(Map<String, String> data, WebhookCredentials known) {
        return new WebhookCredentials(
                credential(data, CURRENT, known),
                credential(data, NEXT, known),
                credential(data, PREVIOUS, known),
                text(data, REGISTERED_AT).flatMap(CredentialSecretCodec::time));
    }

    /** Returns a copy of the Secret's data with the given credentials. Entries that are not the operator's are kept. */
    static Map<String, String> write(Map<String, String> data, WebhookCredentials credentials) {
        Map<String, String> written = new TreeMap<>(data);
        put(written, CURRENT, credentials.current());
        put(written, NEXT, credentials.next());
        put(written, PREVIOUS, credentials.previous());
        written.remove(REGISTERED_AT);
        credentials.registeredAt().ifPresent(time -> written.put(REGISTERED_AT, encode(time.toString())));
        return written;
    }

    private static void put(Map<String, String> data, String prefix, Optional<WebhookCredential> credential) {
        List.of(TOKEN_KEY, CERTIFICATE, KEY).forEach(part -> data.remove(prefix + part));
        credential.ifPresent(present ->
                data.put(prefix + TOKEN_KEY, encode(present.tokenKey().hex())));
        credential.flatMap(WebhookCredential::certificate).ifPresent(certificate -> {
            data.put(prefix + CERTIFICATE, encode(certificate.pem()));
            data.put(prefix + KEY, encode(certificate.keyPem()));
        });
    }

    private static Optional<WebhookCredential> credential(
            Map<String, String> data, String prefix, WebhookCredentials known) {
        return text(data, prefix + TOKEN_KEY)
                .flatMap(TokenKey::parse)
                .map(key -> new WebhookCredential(key, certificate(data, prefix, known)));
    }

    private static Optional<ServerCertificate> certificate(
            Map<String, String> data, String prefix, WebhookCredentials known) {
        Optional<String> pem = text(data, prefix + CERTIFICATE);
        if (pem.isEmpty()) {
            return Optional.empty();
        }
        String key = text(data, prefix + KEY).orElse("");
        Optional<ServerCertificate> same = known.certificates()
                .filter(certificate -> certificate.consistsOf(pem.get(), key))
                .findFirst();
        try {
            return same.isPresent() ? same : Optional.of(ServerCertificate.parse(pem.get(), key));
        } catch (GeneralSecurityException e) {
            LOG.warn("{}{} in the Secret of the webhook is ignored: {}", prefix, CERTIFICATE, e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<Instant> time(String text) {
        try {
            return Optional.of(Instant.parse(text));
        } catch (DateTimeParseException e) {
            LOG.warn("{} in the Secret of the webhook is ignored: it is not a time", REGISTERED_AT);
            return Optional.empty();
        }
    }

    private static Optional<String> text(Map<String, String> data, String key) {
        return Optional.ofNullable(data.get(key)).map(CredentialSecretCodec::decode);
    }

    static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    static String decode(String base64) {
        return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
    }
}
