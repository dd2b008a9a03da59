package dev.redismaintenance.app;

import dev.redismaintenance.kubernetes.watch.WatchPings;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vertx.core.Vertx;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Optional;

/**
 * Produces the operator's Kubernetes client, which pings its watches ({@link WatchPings}). It replaces the default
 * client of Quarkus, with the same scope and lifetime. The Java Operator SDK uses this client too.
 */
@Singleton
final class KubernetesClientProducer {
    private volatile Optional<KubernetesClient> produced = Optional.empty();

    @Produces
    @ApplicationScoped
    KubernetesClient client(KubernetesSerialization serialization, Config config, Vertx vertx) {
        KubernetesClient client = new KubernetesClientBuilder()
                .withKubernetesSerialization(serialization)
                .withConfig(config)
                .withHttpClientFactory(new WatchPings(vertx, WatchPings.INTERVAL).factory())
                .build();
        produced = Optional.of(client);
        return client;
    }

    @PreDestroy
    void close() {
        produced.ifPresent(KubernetesClient::close);
    }
}
