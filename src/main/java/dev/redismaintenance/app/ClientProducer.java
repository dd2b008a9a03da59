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

/** Replaces the Kubernetes client of Quarkus, which the SDK uses too, by one with {@link WatchPings}. Scope and lifetime are the same. */
@Singleton
final class ClientProducer {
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
