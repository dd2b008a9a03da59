package dev.redismaintenance.rest;

import dev.redismaintenance.https.ReloadableKeyManager;
import dev.redismaintenance.https.ServerCertificate;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import dev.redismaintenance.log.FailureText;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.threads.DaemonThreads;
import io.fabric8.kubernetes.client.Config;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import io.vertx.ext.web.handler.BodyHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the REST API over HTTPS on its own port. Limits what an unauthenticated client can occupy: connections, the size of a request,
 * the time to send it, and worker threads.
 */
public final class RestServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestServer.class);
    private static final int MAX_CONNECTIONS = 64;
    private static final int MAX_BODY_BYTES = 64 * 1024;
    private static final int MAX_HEADER_BYTES = 32 * 1024;
    private static final int MAX_REQUEST_LINE_BYTES = 4096;
    private static final int WORKER_THREADS = 4;
    private static final int MAX_QUEUED_REQUESTS = 16;
    private static final int IDLE_SECONDS = 60;
    private static final long CERTIFICATE_CHECK_MILLIS = 60_000;

    private final Vertx vertx;
    private final Path directory;
    private final HttpServer server;
    private final long certificateTimer;
    private final Map<HttpConnection, RequestDeadline> connections = new ConcurrentHashMap<>();
    private final ExecutorService workers = workers();
    private final ReloadableKeyManager keys = new ReloadableKeyManager();
    private volatile Optional<ServerCertificate> served = Optional.empty();

    /**
     * The address of the server and the clusters that it serves.
     *
     * @param clusters    {@code NAME=NAMESPACE/STATEFULSET}, separated by commas ({@link Cluster#parseAll})
     * @param certificate directory with {@code tls.crt} and {@code tls.key}, as a Secret of that type is mounted
     * @param port        0 selects a free port
     */
    public record Settings(String clusters, Path certificate, String host, int port) {}

    /** Starts the server and waits until it listens. */
    public RestServer(Vertx vertx, Config kubernetes, ClusterOverview overview, Settings settings) {
        this(vertx, kubernetes, overview, settings, ExtraMetadata.NONE);
    }

    /** @param extra the labels and annotations for each NodeMaintenance that a caller creates */
    public RestServer(
            Vertx vertx, Config kubernetes, ClusterOverview overview, Settings settings, ExtraMetadata extra) {
        this(
                vertx,
                new RestRoutes(
                        new LabellingKubernetesApi(new HttpKubernetesApiAsCaller(kubernetes), extra),
                        cluster -> overview.look(
                                cluster.namespace(),
                                pod -> cluster.uid(pod.name()).isPresent()),
                        Cluster.parseAll(settings.clusters()),
                        Clock.systemUTC()),
                settings);
    }

    RestServer(Vertx vertx, RestRoutes api, Settings settings) {
        this.vertx = vertx;
        this.directory = settings.certificate();
        try {
            loadCertificate();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(
                    "The certificate of the REST API in " + directory + " cannot be used: " + FailureText.of(e), e);
        }
        HttpServerOptions options = keys.serverOptions(settings.host(), settings.port())
                .setMaxInitialLineLength(MAX_REQUEST_LINE_BYTES)
                .setMaxHeaderSize(MAX_HEADER_BYTES)
                .setIdleTimeout(IDLE_SECONDS)
                .setHandle100ContinueAutomatically(true);
        Router router = router(api);
        this.server = vertx.createHttpServer(options)
                .requestHandler(request -> receive(request, router))
                .connectionHandler(this::opened);
        server.listen().toCompletionStage().toCompletableFuture().join();
        this.certificateTimer = vertx.setPeriodic(CERTIFICATE_CHECK_MILLIS, tick -> renewCertificate());
        LOG.info("the REST API is served at port {}", port());
    }

    private static ExecutorService workers() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                WORKER_THREADS,
                WORKER_THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_QUEUED_REQUESTS),
                DaemonThreads.named("rest"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Returns the port on which the server listens. */
    public int port() {
        return server.actualPort();
    }

    private void loadCertificate() throws IOException, GeneralSecurityException {
        ServerCertificate onDisk = ServerCertificate.read(directory, served);
        if (!served.equals(Optional.of(onDisk))) {
            keys.replace(onDisk);
            served = Optional.of(onDisk);
        }
    }

    /** Loads a changed certificate, because certificates expire while the process runs. */
    void renewCertificate() {
        try {
            loadCertificate();
        } catch (IOException | GeneralSecurityException e) {
            LOG.warn(
                    "the new certificate of the REST API cannot be used, so the one before stays: {}",
                    FailureText.of(e));
        }
    }

    private Router router(RestRoutes api) {
        Router router = Router.router(vertx);
        // The argument false turns file uploads off, because the container is read-only.
        router.route().handler(BodyHandler.create(false).setBodyLimit(MAX_BODY_BYTES));
        router.route().handler(this::continueOnWorker).failureHandler(RestServer::sendFailure);
        api.addRoutes(router);
        // An error handler is needed too, because the router does not call the failure handler for a path that it
        // cannot decode.
        return router.errorHandler(RestException.BAD_REQUEST, RestServer::sendMalformed);
    }

    private void opened(HttpConnection connection) {
        RequestDeadline deadline = new RequestDeadline(vertx, connection);
        connections.put(connection, deadline);
        connection.closeHandler(closed -> {
            connections.remove(connection);
            deadline.closed();
        });
        deadline.start();
        if (connections.size() > MAX_CONNECTIONS) {
            connection.close();
        }
    }

    private void receive(HttpServerRequest request, Router router) {
        Optional.ofNullable(connections.get(request.connection())).ifPresent(deadline -> {
            deadline.start();
            request.end().onComplete(whole -> deadline.received());
            request.response().bodyEndHandler(sent -> deadline.answered(RestRoutes.provesLogin(request)));
        });
        // Two headers are hidden from BodyHandler. With the Content-Type of curl -d, it would decode the JSON body as a
        // form. With Expect, it would send "100 Continue", which the server has already sent.
        request.headers().remove(HttpHeaders.CONTENT_TYPE).remove(HttpHeaders.EXPECT);
        router.handle(request);
    }

    /**
     * Runs the remaining handlers in this server's own thread pool, whose queue is bounded. The router's
     * {@code blockingHandler} is not used, because its queue has no limit.
     */
    private void continueOnWorker(RoutingContext context) {
        try {
            workers.execute(context::next);
        } catch (RejectedExecutionException e) {
            context.response().putHeader(HttpHeaders.RETRY_AFTER, "1");
            new RestException(RestException.UNAVAILABLE, "too_many_requests", "too many requests at a time; try again")
                    .send(context);
        }
    }

    private static void sendFailure(RoutingContext context) {
        HttpServerRequest request = context.request();
        if (context.statusCode() == RestException.TOO_LARGE) {
            // Closing the connection tells the client that it need not send the rest of the body.
            context.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE);
            String message = "a request has at most " + MAX_BODY_BYTES + " bytes";
            new RestException(RestException.TOO_LARGE, "too_large", message).send(context);
        } else if (context.statusCode() == RestException.INTERNAL_ERROR) {
            // Headers are not logged, because they contain the token.
            LOG.error("{} {} could not be answered", request.method(), request.path(), context.failure());
            String message = "the operator met an error of its own; its log has more";
            new RestException(RestException.INTERNAL_ERROR, "internal_error", message).send(context);
        } else {
            sendMalformed(context);
        }
    }

    private static void sendMalformed(RoutingContext context) {
        RestException.badRequest("the path, query, Host header or body is not valid HTTP")
                .send(context);
    }

    @Override
    public void close() {
        vertx.cancelTimer(certificateTimer);
        server.close().toCompletionStage().toCompletableFuture().join();
        workers.shutdownNow();
    }
}
