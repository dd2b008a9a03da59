package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.rest.RestServer;
import dev.redismaintenance.server.client.JedisServers;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.quarkus.runtime.ShutdownEvent;
import io.quarkus.runtime.StartupEvent;
import io.vertx.core.Vertx;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.nio.file.Path;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Serves the REST API where a cluster is named for it. Where none is, no class of it is loaded: it costs nothing. */
@Singleton
final class RestStarter {
    private static final String SETTINGS = "redis-maintenance.rest.";
    private static final int PORT = 9443;

    private Optional<AutoCloseable> server = Optional.empty();

    void begin(@Observes StartupEvent started, Vertx vertx, KubernetesClient client, Informers informers) {
        Config config = ConfigProvider.getConfig();
        server = config.getOptionalValue(SETTINGS + "clusters", String.class)
                .map(clusters -> serve(clusters, config, vertx, client, informers));
    }

    private static AutoCloseable serve(
            String clusters, Config config, Vertx vertx, KubernetesClient client, Informers informers) {
        ClusterOverview overview = new ClusterOverview(
                Fabric8Kubernetes.alwaysFresh(client, informers), new JedisServers(), OperatorBeans.questions());
        return new RestServer(
                vertx,
                client.getConfiguration(),
                overview,
                new RestServer.Settings(
                        clusters,
                        Path.of(config.getOptionalValue(SETTINGS + "certificate", String.class)
                                .orElse("/etc/redis-maintenance/rest")),
                        config.getOptionalValue(SETTINGS + "host", String.class).orElse("0.0.0.0"),
                        config.getOptionalValue(SETTINGS + "port", Integer.class)
                                .orElse(PORT)));
    }

    void end(@Observes ShutdownEvent ending) throws Exception {
        if (server.isPresent()) {
            server.get().close();
        }
    }
}
