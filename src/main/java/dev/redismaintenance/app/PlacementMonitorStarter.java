package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.idle.PlacementMonitor;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.sdk.OperatorMetrics;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.threads.SharedTimer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.Duration;

/** Starts the {@link PlacementMonitor}. */
@Singleton
final class PlacementMonitorStarter {
    private static final Duration REPORT = Duration.ofSeconds(5);
    private static final Duration CHECK = Duration.ofSeconds(30);

    /**
     * The monitor has its own timer, because it can block on a Redis server that does not answer. On the operator's
     * shared timer, that would delay the check of whether a maintenance that reports Ready is still safe.
     */
    private final SharedTimer timer = new SharedTimer();

    void start(@Observes StartupEvent started, KubernetesClient client, Informers informers, OperatorMetrics metrics) {
        Kubernetes kubernetes = new Fabric8Kubernetes(client, informers);
        ClusterOverview overview = new ClusterOverview(kubernetes, new JedisServers(), OperatorBeans.questions());
        PlacementMonitor monitor = new PlacementMonitor(kubernetes, overview, metrics::placementsAtRisk);
        timer.every(REPORT, "the report of placements at risk", monitor::report);
        timer.every(CHECK, "the check of placements at risk", monitor::check);
    }

    void stop(@Observes ShutdownEvent ending) {
        timer.close();
    }
}
