package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.client.InformerPodsAndWorkers;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.threads.SharedTimer;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;

/**
 * Starts the periodic logins to the Redis servers of protected pods. They let the operator learn which password and
 * certificates a server uses, before a change of the Secret removes those values.
 */
@Singleton
final class PasswordCheckStarter {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    /**
     * The logins run on their own timer, so that a Redis server that does not answer cannot delay the handling of
     * drains.
     */
    private final SharedTimer timer = new SharedTimer();

    void start(@Observes StartupEvent started, OperatorConfig config, Informers informers, MaintenanceLoop loop) {
        if (config.automatic() && config.webhook().enabled()) {
            InformerPodsAndWorkers source = new InformerPodsAndWorkers(informers);
            timer.every(PERIOD, "the check of passwords", () -> loop.checkPasswords(source.podsWithPassword()));
        }
    }

    void stop(@Observes ShutdownEvent ending) {
        timer.close();
    }
}
