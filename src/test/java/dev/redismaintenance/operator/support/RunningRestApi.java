package dev.redismaintenance.operator.support;

import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.rest.Curl;
import dev.redismaintenance.rest.KeyPairFiles;
import dev.redismaintenance.rest.RestServer;
import dev.redismaintenance.server.client.JedisServers;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The REST API for the StatefulSet {@code cache}, in this JVM. */
public final class RunningRestApi implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx();
    private final ExecutorService questions = Executors.newCachedThreadPool();
    private final RestServer server;

    public RunningRestApi(KubernetesClient operator, String namespace, Path files) {
        ClusterOverview overview = new ClusterOverview(new Fabric8Kubernetes(operator), new JedisServers(), questions);
        server = new RestServer(
                vertx,
                operator.getConfiguration(),
                overview,
                new RestServer.Settings("cache=" + namespace + "/cache", KeyPairFiles.in(files), "127.0.0.1", 0));
    }

    public Curl as(String token) {
        return new Curl(server.port(), token);
    }

    @Override
    public void close() {
        server.close();
        questions.shutdownNow();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
