package dev.redismaintenance.ground;

import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.vertx.VertxHttpClientFactory;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;

/**
 * Builds the Kubernetes clients of tests, which all share one Vert.x instance and one JSON serializer. By default, each
 * client would start its own Vert.x, which outlives the client, and Jackson would inspect the Kubernetes model again
 * for each client.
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
