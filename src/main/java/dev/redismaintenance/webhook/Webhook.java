package dev.redismaintenance.webhook;

import dev.redismaintenance.log.FailureText;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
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

/** The webhook of one operator pod: its server, and the thread that keeps its credentials up to date. */
public final class Webhook implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);

    private final WebhookServer server;
    private final Fabric8WebhookObjects objects;
    private final CredentialLoop loop;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("webhook-credentials"));
    private volatile Health health = Health.STARTING;

    /**
     * @param ready whether the API server could call this pod at some time. A later problem leaves it true: the pod still answers with
     *     what it has, and all pods would leave the Service at once.
     */
    public record Health(boolean ready, Optional<String> problem) {
        public static final Health STARTING = new Health(false, Optional.of("The webhook is starting."));
    }

    private Webhook(
            KubernetesClient client, WebhookSettings settings, DisruptionPolicy policy, Consumer<Outcome> answered) {
        Clock clock = Clock.systemUTC();
        this.server = new WebhookServer(settings, new Reviewer(policy, settings.namespace()), answered, clock);
        this.objects = new Fabric8WebhookObjects(client, settings);
        this.loop = new CredentialLoop(settings, objects, server, clock);
    }

    /** Returns at once. {@link #health} tells when the webhook serves. */
    public static Webhook start(
            KubernetesClient client, WebhookSettings settings, DisruptionPolicy policy, Consumer<Outcome> answered) {
        Webhook webhook = new Webhook(client, settings, policy, answered);
        webhook.thread.scheduleWithFixedDelay(
                webhook::update, 0, settings.timing().poll().toMillis(), TimeUnit.MILLISECONDS);
        return webhook;
    }

    private void update() {
        try {
            loop.run();
            objects.watch();
            if (!health.ready()) {
                server.warmUp();
            }
            report(new Health(true, Optional.empty()));
        } catch (WebhookProblem e) {
            report(e.getMessage());
        } catch (RuntimeException e) {
            report(TokenKey.redact("The credentials of the webhook cannot be updated: " + FailureText.of(e)
                    + ". The operator tries again."));
        }
    }

    private void report(String problem) {
        report(new Health(health.ready(), Optional.of(problem)));
    }

    private void report(Health now) {
        if (!now.equals(health) && !thread.isShutdown()) {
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
        thread.shutdownNow();
        objects.close();
        server.close();
    }
}
