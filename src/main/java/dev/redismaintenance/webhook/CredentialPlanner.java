package dev.redismaintenance.webhook;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next write to the webhook's Secret or its ValidatingWebhookConfiguration. The certificate and the token
 * key are renewed in three stages, so that no call fails. First the new pair is trusted, then the operator pods use it,
 * and finally the old pair is dropped. A stage ends once the configuration has matched it for
 * {@link WebhookSettings.Timing#settle()}.
 */
final class CredentialPlanner {
    /** A certificate is renewed in the last third of its lifetime, as cert-manager does it. */
    private static final int RENEWAL_DIVISOR = 3;

    private final WebhookSettings settings;

    /** One write to the webhook's Secret or to its ValidatingWebhookConfiguration. */
    sealed interface Step {}

    /**
     * Generates a new token key and certificate, and stores them in the Secret. If {@code kept} has a pair that is in
     * use, the new pair is stored beside it as its successor. Otherwise the new pair is used at once.
     */
    record Issue(WebhookCredentials kept) implements Step {
        WebhookCredentials with(WebhookCredential issued) {
            return kept.current().isPresent() ? kept.withNext(issued) : WebhookCredentials.of(issued);
        }
    }

    record Store(WebhookCredentials credentials) implements Step {}

    /**
     * Writes the CA bundle and the URL path into the configuration.
     *
     * @param bundle empty if cert-manager manages the field {@code caBundle}
     */
    record Register(Optional<String> bundle, String path) implements Step {
        /** Omits the path, because the path is the secret token. */
        @Override
        public String toString() {
            return "Register";
        }
    }

    CredentialPlanner(WebhookSettings settings) {
        this.settings = settings;
    }

    /** @param served the credentials that this pod's server currently uses */
    Optional<Step> next(
            WebhookCredentials stored, WebhookCredentials served, List<WebhookRegistration> registered, Instant now) {
        if (!usable(stored.current(), now)) {
            // The Secret has no usable credential, for example because somebody has emptied it. This pod writes back
            // the credential that it still uses, together with a successor. So no webhook call fails, and the old
            // credential is revoked when that renewal ends.
            boolean keep = usable(served.current(), now);
            return Optional.of(
                    new Issue(keep ? WebhookCredentials.of(served.current().orElseThrow()) : WebhookCredentials.NONE));
        }
        if (stored.next().isPresent() && !usable(stored.next(), now)) {
            return Optional.of(new Issue(stored));
        }
        return register(stored, registered, now).or(() -> renew(stored, now));
    }

    /**
     * Returns the write that makes the configuration match the credentials, or empty if it already matches. The
     * credentials must include a current credential.
     */
    Optional<Step> register(WebhookCredentials credentials, List<WebhookRegistration> registered, Instant now) {
        TokenKey key = credentials.current().orElseThrow().tokenKey();
        String path = key.path(now, settings.timing().tokenPeriod());
        // The token in the webhook's URL changes with each period of time. An operator pod whose clock is ahead might
        // already have written the next token. That token is kept, or the two pods would overwrite each other in turns.
        String ahead = key.path(
                now.plus(settings.timing().tokenPeriod()), settings.timing().tokenPeriod());
        Optional<String> bundle = settings.issuesCertificate() ? Optional.of(credentials.bundle()) : Optional.empty();
        boolean agrees = registered.stream()
                .allMatch(entry -> (entry.path().equals(path) || entry.path().equals(ahead))
                        && bundle.map(entry.bundle()::equals).orElse(true));
        boolean keepAhead = registered.stream().allMatch(entry -> entry.path().equals(ahead));
        return agrees ? Optional.empty() : Optional.of(new Register(bundle, keepAhead ? ahead : path));
    }

    private Optional<Step> renew(WebhookCredentials stored, Instant now) {
        WebhookCredential current = stored.current().orElseThrow();
        if (!stored.renewing()) {
            return due(current, now) ? Optional.of(new Issue(stored)) : Optional.empty();
        }
        // The Secret records when the present stage of the renewal began. A time far in the future is ignored, because
        // it comes from a wrong clock and would block the renewal.
        Optional<Instant> since = stored.registeredAt()
                .filter(time -> time.isBefore(now.plus(settings.timing().tokenPeriod())));
        if (since.isEmpty()) {
            return Optional.of(new Store(stored.registered(now)));
        }
        if (now.isBefore(since.get().plus(settings.timing().settle()))) {
            return Optional.empty();
        }
        return Optional.of(new Store(stored.next().isPresent() ? stored.promoted() : WebhookCredentials.of(current)));
    }

    private boolean due(WebhookCredential current, Instant now) {
        Instant horizon = now.plus(settings.timing().lifetime().dividedBy(RENEWAL_DIVISOR));
        return settings.issuesCertificate()
                && current.certificate().orElseThrow().notAfter().isBefore(horizon);
    }

    boolean usable(Optional<WebhookCredential> credential, Instant now) {
        if (!settings.issuesCertificate()) {
            return credential.isPresent();
        }
        return credential
                .flatMap(WebhookCredential::certificate)
                .filter(certificate ->
                        certificate.defect(settings.dnsName(), now).isEmpty())
                .isPresent();
    }
}
