package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The certificates and token keys in the webhook's Secret. The operator pods use the current credential. A next or a
 * previous credential exists only while the operator renews them, and is trusted too.
 *
 * @param registeredAt when an operator pod first saw these credentials in the ValidatingWebhookConfiguration during a
 *     renewal. The wait before the renewal's next stage starts at this time
 */
record WebhookCredentials(
        Optional<WebhookCredential> current,
        Optional<WebhookCredential> next,
        Optional<WebhookCredential> previous,
        Optional<Instant> registeredAt) {
    static final WebhookCredentials NONE =
            new WebhookCredentials(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    static WebhookCredentials of(WebhookCredential current) {
        return new WebhookCredentials(Optional.of(current), Optional.empty(), Optional.empty(), Optional.empty());
    }

    WebhookCredentials withNext(WebhookCredential issued) {
        return new WebhookCredentials(current, Optional.of(issued), previous, Optional.empty());
    }

    WebhookCredentials promoted() {
        return new WebhookCredentials(
                /* current= */ next, /* next= */ Optional.empty(), /* previous= */ current, Optional.empty());
    }

    WebhookCredentials registered(Instant now) {
        return new WebhookCredentials(current, next, previous, Optional.of(now));
    }

    boolean renewing() {
        return next.isPresent() || previous.isPresent();
    }

    /** Returns the certificates that the API server has to trust. */
    String bundle() {
        return certificates().map(ServerCertificate::pem).collect(Collectors.joining());
    }

    Stream<ServerCertificate> certificates() {
        return all().stream().flatMap(credential -> credential.certificate().stream());
    }

    /** Returns what the token in this path allows, or empty if it is not valid. */
    Optional<TokenScope> scopeOf(String path, Instant now, Duration tokenPeriod) {
        return Stream.of(TokenScope.values())
                .filter(scope -> accepts(scope, path, now, tokenPeriod))
                .findFirst();
    }

    boolean accepts(TokenScope scope, String path, Instant now, Duration tokenPeriod) {
        return all().stream().anyMatch(credential -> credential.tokenKey().accepts(scope, path, now, tokenPeriod));
    }

    /**
     * Returns the credentials from oldest to newest. In this order, the text of {@code caBundle} stays the same when
     * the operator switches to the new certificate.
     */
    private List<WebhookCredential> all() {
        return Stream.of(previous, current, next).flatMap(Optional::stream).toList();
    }
}
