package dev.redismaintenance.ground;

import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.vertx.VertxHttpClientFactory;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

/**
 * Builds the Kubernetes clients of tests. By default, each client starts a Vert.x that outlives it, and has Jackson inspect the model of
 * Kubernetes again. These clients share both.
 */
public final class ApiClients {
    private static final Vertx VERTX = Vertx.vertx(new VertxOptions().setUseDaemonThread(true));
    private static final KubernetesSerialization SERIALIZATION = new KubernetesSerialization();

    private ApiClients() {}

    public static KubernetesClientBuilder builder() {
        return new KubernetesClientBuilder()
                .withKubernetesSerialization(SERIALIZATION)
                .withHttpClientFactory(new VertxHttpClientFactory(VERTX));
    }
}
