package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.kubernetes.Kubernetes;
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

/** Starts the REST API if its setting {@code clusters} is set. Otherwise no class of the REST API is loaded. */
@Singleton
final class RestApiStarter {
    private Optional<AutoCloseable> server = Optional.empty();

    void start(
            @Observes StartupEvent started,
            OperatorConfig config,
            Vertx vertx,
            KubernetesClient client,
            Informers informers,
            ExtraMetadata extra) {
        OperatorConfig.Rest rest = config.rest();
        if (rest.clusters().isPresent()) {
            Kubernetes kubernetes = Fabric8Kubernetes.alwaysFresh(client, informers);
            ClusterOverview overview = new ClusterOverview(kubernetes, new JedisServers(), OperatorBeans.questions());
            Path certificate = Path.of(rest.certificate().orElse("/etc/redis-maintenance/rest"));
            int port = Integer.parseInt(rest.port().orElse("9443").strip());
            RestServer.Settings settings = new RestServer.Settings(
                    rest.clusters().get(), certificate, rest.host().orElse("0.0.0.0"), port);
            server = Optional.of(new RestServer(vertx, client.getConfiguration(), overview, settings, extra));
        }
    }

    void stop(@Observes ShutdownEvent ending) throws Exception {
        if (server.isPresent()) {
            server.get().close();
        }
    }
}
