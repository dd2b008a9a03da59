package dev.redismaintenance.webhook;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next write to the Secret or the configuration. A renewal has three stages: the next credential is trusted, it is served,
 * and the previous one is dropped. A stage ends when the configuration has agreed with it for the settling time.
 */
final class CredentialPlanner {
    /** A certificate is renewed in the last third of its lifetime, as cert-manager does it. */
    private static final int RENEWAL_DIVISOR = 3;

    private final WebhookSettings settings;

    /** One write. */
    sealed interface Step {}

    /** Stores a new credential: as the next one of those that are kept, or as the current one if none is. */
    record Issue(Credentials kept) implements Step {
        Credentials with(Credential issued) {
            return kept.current().isPresent() ? kept.withNext(issued) : Credentials.of(issued);
        }
    }

    record Store(Credentials credentials) implements Step {}

    /** @param bundle is empty if the field belongs to cert-manager */
    record Register(Optional<String> bundle, String path) implements Step {
        /** Leaves out the path, which is the token. */
        @Override
        public String toString() {
            return "Register";
        }
    }

    CredentialPlanner(WebhookSettings settings) {
        this.settings = settings;
    }

    /** @param served what this pod has served so far */
    Optional<Step> next(Credentials stored, Credentials served, List<Registration> registered, Instant now) {
        if (!usable(stored.current(), now)) {
            // An emptied Secret starts an ordinary renewal from what is served, so it opens no gap and still revokes
            // the keys.
            boolean keep = usable(served.current(), now);
            return Optional.of(new Issue(keep ? Credentials.of(served.current().orElseThrow()) : Credentials.NONE));
        }
        if (stored.next().isPresent() && !usable(stored.next(), now)) {
            return Optional.of(new Issue(stored));
        }
        return register(stored, registered, now).or(() -> renew(stored, now));
    }

    /** Returns the write that makes the configuration agree with the credentials, which must have a current one. */
    Optional<Step> register(Credentials credentials, List<Registration> registered, Instant now) {
        TokenKey key = credentials.current().orElseThrow().tokenKey();
        String path = key.path(now, settings.timing().tokenPeriod());
        // A pod whose clock is ahead has written this one. Writing the older one back would make the two alternate.
        String ahead = key.path(
                now.plus(settings.timing().tokenPeriod()), settings.timing().tokenPeriod());
        Optional<String> bundle = settings.issuesCertificate() ? Optional.of(credentials.bundle()) : Optional.empty();
        boolean agrees = registered.stream()
                .allMatch(entry -> (entry.path().equals(path) || entry.path().equals(ahead))
                        && bundle.map(entry.bundle()::equals).orElse(true));
        boolean keepAhead = registered.stream().allMatch(entry -> entry.path().equals(ahead));
        return agrees ? Optional.empty() : Optional.of(new Register(bundle, keepAhead ? ahead : path));
    }

    private Optional<Step> renew(Credentials stored, Instant now) {
        Credential current = stored.current().orElseThrow();
        if (!stored.renewing()) {
            return due(current, now) ? Optional.of(new Issue(stored)) : Optional.empty();
        }
        // A time far in the future comes from a wrong clock, and would stop the renewal.
        Optional<Instant> since = stored.registeredAt()
                .filter(time -> time.isBefore(now.plus(settings.timing().tokenPeriod())));
        if (since.isEmpty()) {
            return Optional.of(new Store(stored.registered(now)));
        }
        if (now.isBefore(since.get().plus(settings.timing().settle()))) {
            return Optional.empty();
        }
        return Optional.of(new Store(stored.next().isPresent() ? stored.promoted() : Credentials.of(current)));
    }

    private boolean due(Credential current, Instant now) {
        Instant horizon = now.plus(settings.timing().lifetime().dividedBy(RENEWAL_DIVISOR));
        return settings.issuesCertificate()
                && current.certificate().orElseThrow().notAfter().isBefore(horizon);
    }

    boolean usable(Optional<Credential> credential, Instant now) {
        if (!settings.issuesCertificate()) {
            return credential.isPresent();
        }
        return credential
                .flatMap(Credential::certificate)
                .filter(certificate ->
                        certificate.defect(settings.dnsName(), now).isEmpty())
                .isPresent();
    }
}
