package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import dev.redismaintenance.webhook.CredentialPlanner.Issue;
import dev.redismaintenance.webhook.CredentialPlanner.Register;
import dev.redismaintenance.webhook.CredentialPlanner.Step;
import dev.redismaintenance.webhook.CredentialPlanner.Store;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the webhook's certificate and token consistent between the Secret, the ValidatingWebhookConfiguration and this
 * pod's HTTPS server. Every operator pod runs this loop, without leader election.
 */
final class CredentialLoop {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialLoop.class);
    /**
     * The limit of writes to the webhook's Secret and configuration in one run. Bringing both up to date takes three
     * writes, and some can conflict with those of other operator pods. If the limit is reached, some other program
     * keeps changing the objects.
     */
    private static final int MAX_WRITES = 8;

    private final WebhookSettings settings;
    private final WebhookCredentialStore objects;
    private final Server server;
    private final Clock clock;
    private final CredentialPlanner planner;
    private final Optional<MountedCertificate> mounted;
    private WebhookCredentials served = WebhookCredentials.NONE;
    /**
     * The entries of the ValidatingWebhookConfiguration at the last read, if they matched the credentials that this pod
     * uses. The value is empty after an error and while the credentials are renewed, which makes the next run ask the
     * API server again.
     */
    private Optional<List<WebhookRegistration>> agreed = Optional.empty();

    /** The part of the HTTPS server that the loop controls. */
    interface Server {
        void accept(WebhookCredentials credentials);

        void present(ServerCertificate certificate) throws WebhookProblem;
    }

    CredentialLoop(WebhookSettings settings, WebhookCredentialStore objects, Server server, Clock clock) {
        this.settings = settings;
        this.objects = objects;
        this.server = server;
        this.clock = clock;
        this.planner = new CredentialPlanner(settings);
        this.mounted = settings.certificate().map(folder -> new MountedCertificate(folder, settings.dnsName()));
    }

    /**
     * Brings the Secret, the ValidatingWebhookConfiguration and this pod's HTTPS server up to date. Throws if the API
     * server cannot call this pod. To save requests, the two objects are read only if they might have changed, and
     * before each write. A change that the watches miss is therefore noticed when the token is next replaced.
     */
    void run() throws WebhookProblem {
        Instant now = clock.instant();
        if (objects.takeChange()
                || agreed.isEmpty()
                || planner.next(served, served, agreed.get(), now).isPresent()) {
            reconcile();
        } else {
            serveMounted(agreed.get(), now);
        }
    }

    private void reconcile() throws WebhookProblem {
        agreed = Optional.empty();
        for (int writes = 0; writes < MAX_WRITES; writes++) {
            // The order of the reads matters. If another pod renews the Secret and the webhook configuration in
            // between, this pod holds an old resourceVersion of the configuration, so it cannot overwrite the new
            // token.
            List<WebhookRegistration> registered = objects.registrations();
            WebhookCredentials stored = read(registered);
            Instant now = clock.instant();
            if (planner.usable(stored.current(), now)) {
                serve(stored);
            }
            Optional<Step> step = planner.next(stored, served, registered, now);
            if (step.isEmpty()) {
                // While the credentials are renewed, every run reads the Secret instead of relying on a watch. Each
                // stage of a renewal lasts only a fixed time, in which every operator pod has to notice it.
                agreed = stored.renewing() ? Optional.empty() : Optional.of(registered);
                serveMounted(registered, now);
                return;
            }
            take(step.get(), now);
        }
        throw new WebhookProblem(
                "Something else keeps changing the Secret or the configuration of the webhook. Let it ignore the operator's fields.");
    }

    /**
     * Reads the credentials from the Secret. If that fails, this method still renews the token in the webhook's URL
     * before it throws, with the key that this pod has in memory. Otherwise the token would expire, and the webhook
     * would reject the API server's calls.
     */
    private WebhookCredentials read(List<WebhookRegistration> registered) throws WebhookProblem {
        try {
            return objects.credentials();
        } catch (WebhookProblem problem) {
            Instant now = clock.instant();
            // The Secret is unreadable, so this pod's key might be outdated. The pod renews the token in the webhook's
            // URL only if that token comes from its own key. Otherwise it could overwrite a newer one.
            boolean own = registered.stream()
                    .allMatch(entry -> served.accepts(
                            TokenScope.FULL,
                            entry.path(),
                            now,
                            settings.timing().tokenPeriod()));
            if (own
                    && !served.renewing()
                    && planner.register(served, registered, now).orElse(null) instanceof Register step) {
                objects.register(new Register(Optional.empty(), step.path()));
            }
            throw problem;
        }
    }

    private void serve(WebhookCredentials stored) throws WebhookProblem {
        served = stored;
        server.accept(stored);
        if (settings.issuesCertificate()) {
            server.present(
                    stored.current().flatMap(WebhookCredential::certificate).orElseThrow());
        }
    }

    private void serveMounted(List<WebhookRegistration> registered, Instant now) throws WebhookProblem {
        if (mounted.isEmpty()) {
            return;
        }
        server.present(mounted.get().read(now));
        if (registered.stream().anyMatch(entry -> entry.bundle().isEmpty())) {
            throw new WebhookProblem("The ValidatingWebhookConfiguration " + settings.configuration()
                    + " has no caBundle. Check that the cainjector of cert-manager runs.");
        }
    }

    private void take(Step step, Instant now) throws WebhookProblem {
        if (step instanceof Issue issue) {
            Optional<ServerCertificate> certificate = settings.issuesCertificate()
                    ? Optional.of(CertificateIssuer.issue(
                            settings.dnsName(), now, settings.timing().lifetime()))
                    : Optional.empty();
            if (objects.store(issue.with(new WebhookCredential(TokenKey.random(), certificate)))) {
                LOG.info("the webhook has new keys in the Secret {}/{}", settings.namespace(), settings.secret());
            }
        } else if (step instanceof Store store) {
            objects.store(store.credentials());
        } else if (step instanceof Register register) {
            objects.register(register);
        }
    }
}
