package dev.redismaintenance.rest;

import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.threads.DaemonThreads;
import io.fabric8.kubernetes.client.Config;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.SSLOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * HTTPS for the REST API, on a port of its own. Bounded in all that strangers can make it hold: connections, the size of a request, how
 * long it takes to come, and how many are worked on.
 */
public final class RestServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestServer.class);
    private static final int CONNECTIONS = 64;
    private static final int BODY = 64 * 1024;
    private static final int HEADERS = 32 * 1024;
    private static final int LINE = 4096;
    private static final int AT_A_TIME = 4;
    private static final int WAITING = 16;
    private static final int IDLE_SECONDS = 60;
    private static final long ARRIVES_WITHIN = 10_000;
    private static final long LOOK_AT_CERTIFICATE = 60_000;
    private static final String CERTIFICATE = "tls.crt";
    private static final String KEY = "tls.key";

    private final Vertx vertx;
    private final Api api;
    private final Path certificate;
    private final HttpServer server;
    private final long timer;
    private final AtomicInteger connections = new AtomicInteger();
    private final ExecutorService workers = workers();
    private volatile Optional<Buffer> shown;

    /**
     * Where it listens and what it serves.
     *
     * @param clusters    {@code NAME=NAMESPACE/STATEFULSET}, with commas between them ({@link Cluster#read})
     * @param certificate directory with {@code tls.crt} and {@code tls.key}, as a Secret of that type is mounted
     * @param port        0: any that is free
     */
    public record Settings(String clusters, Path certificate, String host, int port) {}

    /** Returns when it listens. */
    public RestServer(Vertx vertx, Config kubernetes, ClusterOverview overview, Settings settings) {
        this(
                vertx,
                new Api(
                        new HttpApiServer(kubernetes),
                        cluster -> overview.look(
                                cluster.namespace(),
                                pod -> cluster.uid(pod.name()).isPresent()),
                        Cluster.read(settings.clusters()),
                        Clock.systemUTC()),
                settings);
    }

    RestServer(Vertx vertx, Api api, Settings settings) {
        this.vertx = vertx;
        this.api = api;
        this.certificate = settings.certificate();
        this.shown = content();
        HttpServerOptions options = new HttpServerOptions()
                .setHost(settings.host())
                .setPort(settings.port())
                .setSsl(true)
                .setKeyCertOptions(pair())
                .setMaxInitialLineLength(LINE)
                .setMaxHeaderSize(HEADERS)
                .setIdleTimeout(IDLE_SECONDS)
                .setHandle100ContinueAutomatically(true);
        this.server = vertx.createHttpServer(options)
                .requestHandler(this::receive)
                .connectionHandler(connection -> {
                    connection.closeHandler(closed -> connections.decrementAndGet());
                    if (connections.incrementAndGet() > CONNECTIONS) {
                        connection.close();
                    }
                });
        server.listen().toCompletionStage().toCompletableFuture().join();
        this.timer = vertx.setPeriodic(LOOK_AT_CERTIFICATE, tick -> renewCertificate());
        LOG.info("the REST API is served at port {}", port());
    }

    private static ExecutorService workers() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                AT_A_TIME,
                AT_A_TIME,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(WAITING),
                DaemonThreads.named("rest"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Where it listens. */
    public int port() {
        return server.actualPort();
    }

    private PemKeyCertOptions pair() {
        return new PemKeyCertOptions()
                .setCertPath(certificate.resolve(CERTIFICATE).toString())
                .setKeyPath(certificate.resolve(KEY).toString());
    }

    /** Of the certificate, which is new when the key is. */
    private Optional<Buffer> content() {
        try {
            return Optional.of(Buffer.buffer(Files.readAllBytes(certificate.resolve(CERTIFICATE))));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** A certificate runs out sooner than the process ends. Connections that are open stay so. */
    void renewCertificate() {
        Optional<Buffer> present = content();
        if (present.isPresent() && !present.equals(shown)) {
            // by force: the same file names count as no change
            server.updateSSLOptions(new SSLOptions().setKeyCertOptions(pair()), true)
                    .onSuccess(done -> shown = present)
                    .onFailure(e -> LOG.warn(
                            "the new certificate of the REST API cannot be used, so the one before stays: {}",
                            e.toString()));
        }
    }

    private void receive(HttpServerRequest request) {
        Buffer body = Buffer.buffer();
        long late = vertx.setTimer(ARRIVES_WITHIN, id -> request.connection().close());
        request.exceptionHandler(e -> vertx.cancelTimer(late));
        request.handler(chunk -> {
            if (body.length() <= BODY) {
                body.appendBuffer(chunk);
            }
            if (body.length() > BODY && !request.response().ended()) {
                // what is still to come is not waited for
                send(
                        request.response().putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE),
                        Response.of(
                                new RestException(
                                        RestException.TOO_LARGE,
                                        "too_large",
                                        "a request has at most " + BODY + " bytes"),
                                Map.of()));
            }
        });
        request.endHandler(end -> {
            vertx.cancelTimer(late);
            if (!request.response().ended()) {
                work(request, body);
            }
        });
    }

    private void work(HttpServerRequest request, Buffer body) {
        Context context = vertx.getOrCreateContext();
        Request asked = new Request(
                request.method().name(),
                Optional.ofNullable(request.path()).orElse("/"),
                Optional.ofNullable(request.query()).orElse(""),
                Optional.ofNullable(request.getHeader(HttpHeaders.HOST)).orElse(""),
                Optional.ofNullable(request.getHeader(HttpHeaders.AUTHORIZATION)),
                Optional.ofNullable(request.getHeader(HttpHeaders.ACCEPT)),
                body.toString());
        try {
            workers.execute(() -> {
                Response answer = api.answer(asked);
                context.runOnContext(back -> send(request.response(), answer));
            });
        } catch (RejectedExecutionException e) {
            send(
                    request.response(),
                    Response.of(
                            new RestException(
                                    RestException.UNAVAILABLE,
                                    "too_many_requests",
                                    "too many requests at a time; try again"),
                            Map.of("Retry-After", "1")));
        }
    }

    private static void send(HttpServerResponse response, Response answer) {
        if (response.closed() || response.ended()) {
            return;
        }
        answer.headers().forEach(response::putHeader);
        response.setStatusCode(answer.status())
                .putHeader(HttpHeaders.CONTENT_TYPE, "application/json")
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-store")
                .end(answer.body());
    }

    @Override
    public void close() {
        vertx.cancelTimer(timer);
        server.close().toCompletionStage().toCompletableFuture().join();
        workers.shutdownNow();
    }
}
