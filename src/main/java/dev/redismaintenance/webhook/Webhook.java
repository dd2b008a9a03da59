package dev.redismaintenance.webhook;

import dev.redismaintenance.log.FailureText;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.threads.DaemonThreads;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The webhook of one operator pod: its server, and the threads that keep its credentials and configurations up to date. */
public final class Webhook implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);
    private static final String FAIL_CLOSED_SUBJECT = "The second configuration of the webhook";
    /**
     * How often the operator adds pods that are waiting for a handover to the webhook configuration with
     * {@code failurePolicy: Fail}. Until then, a failed call of the webhook lets such a pod stop. The interval is
     * short, because the StatefulSet controller repeats a refused request at once, and kubectl after 5 s.
     */
    private static final long URGENT_MILLIS = 200;

    private final WebhookServer server;
    private final Fabric8WebhookCredentialStore objects;
    private final CredentialLoop loop;
    private final Fabric8FailClosedConfiguration second;
    private final FailClosedLoop failClosed;
    /**
     * {@link #update} and {@link #addUrgent} each have a thread. {@link #update} can wait for slow list requests, while
     * {@link #addUrgent} has to protect a pod before its eviction is retried.
     */
    private final ScheduledExecutorService threads =
            Executors.newScheduledThreadPool(2, DaemonThreads.named("webhook-objects"));

    private volatile boolean failClosedWorks = true;
    private volatile Health health = Health.STARTING;

    /**
     * The state of this pod's webhook, for the readiness probe.
     *
     * @param ready whether the API server has ever been able to call this pod. A later problem does not reset it,
     *     because the pod can still answer with its present credentials. Also, such a problem affects all operator
     *     pods, so the Service would lose all of them at once.
     */
    public record Health(boolean ready, Optional<String> problem) {
        public static final Health STARTING = new Health(false, Optional.of("The webhook is starting."));
    }

    private interface Update {
        void run() throws WebhookProblem;
    }

    private Webhook(
            KubernetesClient client,
            WebhookSettings settings,
            DisruptionPolicy policy,
            Consumer<Outcome> answered,
            FailClosedWorkloads workloads) {
        Clock clock = Clock.systemUTC();
        this.server =
                new WebhookServer(settings, new AdmissionReviewHandler(policy, settings.namespace()), answered, clock);
        this.objects = new Fabric8WebhookCredentialStore(client, settings);
        this.loop = new CredentialLoop(settings, objects, server, clock);
        this.second = new Fabric8FailClosedConfiguration(client, settings);
        this.failClosed = new FailClosedLoop(second, workloads);
    }

    /** Starts a webhook that sets {@code failurePolicy: Fail} for no workload. */
    public static Webhook start(
            KubernetesClient client, WebhookSettings settings, DisruptionPolicy policy, Consumer<Outcome> answered) {
        return start(client, settings, policy, answered, FailClosedWorkloads.NONE);
    }

    /** Returns at once. {@link #health} tells when the webhook serves. */
    public static Webhook start(
            KubernetesClient client,
            WebhookSettings settings,
            DisruptionPolicy policy,
            Consumer<Outcome> answered,
            FailClosedWorkloads workloads) {
        Webhook webhook = new Webhook(client, settings, policy, answered, workloads);
        webhook.threads.scheduleWithFixedDelay(
                webhook::update, 0, settings.timing().poll().toMillis(), TimeUnit.MILLISECONDS);
        webhook.threads.scheduleWithFixedDelay(webhook::addUrgent, URGENT_MILLIS, URGENT_MILLIS, TimeUnit.MILLISECONDS);
        return webhook;
    }

    /**
     * Updates the webhook's credentials, and the configuration with {@code failurePolicy: Fail}. A problem with that
     * configuration does not keep the pod unready, because the webhook still protects pods as long as it answers.
     */
    private void update() {
        Optional<String> ofCredentials = attempt("The credentials of the webhook", this::updateCredentials);
        Optional<String> ofSecond = attempt(FAIL_CLOSED_SUBJECT, this::updateFailClosed);
        failClosedWorks = ofSecond.isEmpty();
        report(new Health(
                health.ready() || ofCredentials.isEmpty(),
                ofCredentials.or(
                        () -> ofSecond.map(problem -> problem + " Until then, a failed call can let a held pod go."))));
    }

    private void updateCredentials() throws WebhookProblem {
        loop.run();
        objects.watch();
        if (!health.ready()) {
            server.warmUp();
        }
    }

    private void updateFailClosed() throws WebhookProblem {
        if (!health.ready()) {
            second.forget();
        }
        failClosed.reconcile();
        second.watch();
    }

    /**
     * Adds the pods that are waiting for a handover to the configuration with {@code failurePolicy: Fail}. After an
     * error, this frequent task does nothing until the less frequent {@link #update} has succeeded. So a lasting
     * problem causes few requests.
     */
    private void addUrgent() {
        if (failClosedWorks
                && attempt(FAIL_CLOSED_SUBJECT, failClosed::addUrgent).isPresent()) {
            failClosedWorks = false;
        }
    }

    /** Runs the update, and returns the description of its problem, or empty if it has succeeded. */
    private static Optional<String> attempt(String subject, Update update) {
        try {
            update.run();
            return Optional.empty();
        } catch (WebhookProblem e) {
            return Optional.of(e.getMessage());
        } catch (RuntimeException e) {
            return Optional.of(TokenKey.redact(
                    subject + " cannot be updated: " + FailureText.of(e) + ". The operator tries again."));
        }
    }

    private void report(Health now) {
        if (!now.equals(health) && !threads.isShutdown()) {
            now.problem()
                    .ifPresentOrElse(problem -> LOG.warn("{}", problem), () -> LOG.info("the webhook is registered"));
            health = now;
        }
    }

    public Health health() {
        return health;
    }

    /** Keeps answering for the given time, because the API server calls a terminating pod until the Service's endpoints have changed. */
    public void leave(Duration delay) throws InterruptedException {
        server.leave();
        if (health.ready()) {
            LOG.info("the webhook answers for another {} ms, until this pod has left its Service", delay.toMillis());
            Thread.sleep(delay.toMillis());
        }
        server.finishCalls();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        second.close();
        objects.close();
        server.close();
    }
}
