package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.drains.AutomaticMaintenanceReconciler;
import dev.redismaintenance.operator.drains.DrainCheckScheduler;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.util.Optional;

/** Starts the loop that detects drains and creates NodeMaintenances for them, if automatic maintenance is on. */
@Singleton
final class AutomaticMaintenanceStarter {

    private Optional<Runnable> stop = Optional.empty();

    void start(
            @Observes StartupEvent started,
            OperatorConfig config,
            Kubernetes kubernetes,
            Informers informers,
            MaintenanceLoop loop,
            OperatorMetrics metrics) {
        if (config.automatic()) {
            AutomaticMaintenanceReconciler drains = new AutomaticMaintenanceReconciler(
                    kubernetes, loop.memory(), OperatorBeans.drainSettings(config), Clock.systemUTC());
            stop = Optional.of(new DrainCheckScheduler(
                            OperatorBeans.drainSource(informers, config), drains, loop.memory(), metrics::drainsWait)
                    .start(informers.pods()::tell));
        }
    }

    void stop(@Observes ShutdownEvent ending) {
        stop.ifPresent(Runnable::run);
    }
}
