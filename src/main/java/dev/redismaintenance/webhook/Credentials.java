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
record Credentials(
        Optional<Credential> current,
        Optional<Credential> next,
        Optional<Credential> previous,
        Optional<Instant> registeredAt) {
    static final Credentials NONE =
            new Credentials(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    static Credentials of(Credential current) {
        return new Credentials(Optional.of(current), Optional.empty(), Optional.empty(), Optional.empty());
    }

    Credentials withNext(Credential issued) {
        return new Credentials(current, Optional.of(issued), previous, Optional.empty());
    }

    Credentials promoted() {
        return new Credentials(
                /* current= */ next, /* next= */ Optional.empty(), /* previous= */ current, Optional.empty());
    }

    Credentials registered(Instant now) {
        return new Credentials(current, next, previous, Optional.of(now));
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

    boolean accepts(String path, Instant now, Duration tokenPeriod) {
        return all().stream().anyMatch(credential -> credential.tokenKey().accepts(path, now, tokenPeriod));
    }

    /**
     * Returns the credentials from oldest to newest. In this order, the text of {@code caBundle} stays the same when
     * the operator switches to the new certificate.
     */
    private List<Credential> all() {
        return Stream.of(previous, current, next).flatMap(Optional::stream).toList();
    }
}
