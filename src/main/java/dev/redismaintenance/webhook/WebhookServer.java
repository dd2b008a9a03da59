package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ReloadableKeyManager;
import dev.redismaintenance.https.ServerCertificate;
import dev.redismaintenance.log.FailureText;
import dev.redismaintenance.metrics.Outcome;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.net.HttpURLConnection;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the webhook over HTTPS. The server starts to listen once it has a certificate. It reads the body of a request
 * only if the URL path is a valid token.
 */
final class WebhookServer implements CredentialLoop.Server, AutoCloseable {
    /** The API server accepts objects of up to 3 MiB, and the review of a deletion holds one pod. */
    static final int MAX_BODY_BYTES = 4 * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(WebhookServer.class);
    private static final int MAX_BUFFERED_BYTES = 2 * MAX_BODY_BYTES;
    /** The API server waits at most this long for a call. A shorter timer here could end a call that would still succeed. */
    private static final Duration LONGEST_CALL = Duration.ofSeconds(30);
    /**
     * This timeout is longer than the 90 s after which the API server closes an idle connection. If the webhook closed
     * the connection first, a request that is just being sent could fail.
     */
    private static final int IDLE_SECONDS = 120;

    private static final Duration WARNING_PAUSE = Duration.ofMinutes(1);
    private static final Pattern TIMEOUT = Pattern.compile("timeout=(\\d{1,2})s");

    private final WebhookSettings settings;
    private final AdmissionReviewHandler reviewer;
    private final Consumer<Outcome> answered;
    private final Clock clock;
    /**
     * The webhook has its own event loop. On the event loop of Quarkus, a response would wait behind the lists and
     * watches of the Kubernetes client.
     */
    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setWorkerPoolSize(1)
            .setInternalBlockingPoolSize(1)
            .setUseDaemonThread(true)
            .setFileSystemOptions(
                    new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false)));

    private final ConnectionLimiter connections;
    private final Duration longestCall;
    private final ReloadableKeyManager keys = new ReloadableKeyManager();
    private volatile WebhookCredentials credentials = WebhookCredentials.NONE;
    private volatile Optional<HttpServer> server = Optional.empty();
    private volatile boolean leaving;
    private volatile boolean warmingUp;
    private Optional<ServerCertificate> presented = Optional.empty();
    private Instant nextWarning = Instant.MIN;
    private int bufferedBytes;

    record Limits(int unverifiedConnections, Duration longestCall) {}

    WebhookServer(WebhookSettings settings, AdmissionReviewHandler reviewer, Consumer<Outcome> answered, Clock clock) {
        this(settings, reviewer, answered, clock, new Limits(ConnectionLimiter.UNVERIFIED_LIMIT, LONGEST_CALL));
    }

    WebhookServer(
            WebhookSettings settings,
            AdmissionReviewHandler reviewer,
            Consumer<Outcome> answered,
            Clock clock,
            Limits limits) {
        this.connections = new ConnectionLimiter(vertx, limits.unverifiedConnections());
        this.longestCall = limits.longestCall();
        this.settings = settings;
        this.reviewer = reviewer;
        this.answered = answered;
        this.clock = clock;
    }

    @Override
    public void accept(WebhookCredentials accepted) {
        credentials = accepted;
    }

    /** Open connections stay open when the certificate changes. */
    @Override
    public void present(ServerCertificate certificate) throws WebhookProblem {
        if (presented.equals(Optional.of(certificate))) {
            return;
        }
        try {
            keys.replace(certificate);
            if (server.isEmpty()) {
                server = Optional.of(await(listen()));
            }
        } catch (GeneralSecurityException e) {
            throw new WebhookProblem(
                    "The certificate of the webhook cannot be loaded: " + e.getMessage() + ". Replace it.");
        } catch (CompletionException e) {
            throw new WebhookProblem("The webhook cannot serve at %s:%d: %s. Check its host and port."
                    .formatted(
                            settings.host(),
                            settings.port(),
                            FailureText.of(Optional.ofNullable(e.getCause()).orElse(e))));
        }
        presented = Optional.of(certificate);
        LOG.info("the webhook is served at port {} with {}", port(), certificate);
    }

    private Future<HttpServer> listen() {
        HttpServerOptions options = keys.serverOptions(settings.host(), settings.port())
                .setIdleTimeout(IDLE_SECONDS)
                .setSslHandshakeTimeout(LONGEST_CALL.toSeconds());
        return vertx.createHttpServer(options)
                .connectionHandler(connections::opened)
                .exceptionHandler(e -> warn("a connection to the webhook failed before its first request: "
                        + e.getClass().getSimpleName() + ". If it came from the API server, check the caBundle"))
                .requestHandler(this::receive)
                .listen();
    }

    /**
     * Sends a few dry runs to this server ({@link WebhookWarmUp}), which the metrics do not count. The server must already
     * have its certificate and credentials.
     */
    void warmUp() throws WebhookProblem {
        String path = credentials
                .current()
                .orElseThrow()
                .tokenKey()
                .path(clock.instant(), settings.timing().tokenPeriod());
        warmingUp = true;
        try {
            await(WebhookWarmUp.call(vertx, settings.host(), port(), presented.orElseThrow(), path));
        } catch (CompletionException e) {
            throw new WebhookProblem(
                    "The webhook does not answer its own call: " + e.getCause() + ". The operator tries again.");
        } finally {
            warmingUp = false;
        }
    }

    int port() {
        return server.orElseThrow().actualPort();
    }

    private void receive(HttpServerRequest request) {
        if (connections.isClosing(request.connection())) {
            return;
        }
        String path = Optional.ofNullable(request.path()).orElse("");
        Optional<TokenScope> scope =
                credentials.scopeOf(path, clock.instant(), settings.timing().tokenPeriod());
        if (scope.isEmpty()) {
            // The path is not logged, because it may be a token that another operator pod accepts.
            warn("the webhook refused a request without a valid token from " + request.remoteAddress());
            String message = "Only the API server may call this webhook. The path holds no valid token.";
            send(
                    request,
                    WebhookHttpResponse.error(Outcome.Unauthorized, HttpURLConnection.HTTP_FORBIDDEN, message),
                    false);
        } else if (!request.method().equals(HttpMethod.POST)) {
            send(
                    request,
                    WebhookHttpResponse.error(
                            Outcome.Malformed, HttpURLConnection.HTTP_BAD_METHOD, "The method must be POST."),
                    false);
        } else {
            connections.callBegan(request.connection());
            read(request, scope.get());
        }
    }

    private void read(HttpServerRequest request, TokenScope scope) {
        Buffer body = Buffer.buffer();
        long deadline = vertx.setTimer(
                longestCall.toMillis(), timer -> request.connection().close());
        request.handler(chunk -> append(request, body, chunk));
        request.end().onComplete(received -> {
            vertx.cancelTimer(deadline);
            bufferedBytes -= body.length();
            if (received.succeeded() && !request.response().ended()) {
                Future.fromCompletionStage(
                                reviewer.answer(body.getBytes(), timeout(request), scope), vertx.getOrCreateContext())
                        .onSuccess(answer -> send(request, answer, !leaving && connections.keep(request.connection())));
            }
        });
    }

    /** The API server sends its timeout in the query, in whole seconds ({@code validating/dispatcher.go}). */
    private static Duration timeout(HttpServerRequest request) {
        Matcher timeout = TIMEOUT.matcher(Optional.ofNullable(request.query()).orElse(""));
        return Duration.ofSeconds(timeout.matches() ? Integer.parseInt(timeout.group(1)) : 1);
    }

    private void append(HttpServerRequest request, Buffer body, Buffer chunk) {
        if (request.response().ended()) {
            return;
        }
        if (body.length() + chunk.length() > MAX_BODY_BYTES) {
            String message = "A request has at most " + MAX_BODY_BYTES + " bytes.";
            send(
                    request,
                    WebhookHttpResponse.error(Outcome.Malformed, HttpURLConnection.HTTP_ENTITY_TOO_LARGE, message),
                    false);
        } else if (bufferedBytes + chunk.length() > MAX_BUFFERED_BYTES) {
            String message = "The webhook receives too many large requests at a time. Try again.";
            // With Retry-After, the API server repeats the call. Without it, the call fails at once.
            request.response().putHeader("Retry-After", "1");
            send(
                    request,
                    WebhookHttpResponse.error(Outcome.Failed, HttpURLConnection.HTTP_UNAVAILABLE, message),
                    false);
        } else {
            bufferedBytes += chunk.length();
            body.appendBuffer(chunk);
        }
    }

    private void send(HttpServerRequest request, WebhookHttpResponse answer, boolean keepOpen) {
        if (!warmingUp) {
            answered.accept(answer.outcome());
        }
        request.response().setStatusCode(answer.status()).putHeader(HttpHeaders.CONTENT_TYPE, "application/json");
        if (keepOpen) {
            request.response().end(answer.json());
            return;
        }
        // The connection is closed only after the whole request has arrived. Closing a socket with unread data resets
        // the connection, which can discard the response.
        Future<Void> received = request.isEnded() ? Future.succeededFuture() : request.end();
        Future<Void> sent = request.response()
                .putHeader(HttpHeaders.CONNECTION, HttpHeaders.CLOSE)
                .end(answer.json());
        Future.join(received, sent).onComplete(done -> request.connection().close());
    }

    /** Logs at most one warning a minute, because any client without a token can cause these warnings. */
    private void warn(String text) {
        Instant now = clock.instant();
        if (now.isAfter(nextWarning)) {
            nextWarning = now.plus(WARNING_PAUSE);
            LOG.warn("{} (such warnings appear at most once a minute)", text);
        }
    }

    /** Ends each connection after its next answer, so that the API server connects anew and reaches another pod. */
    void leave() {
        leaving = true;
    }

    /**
     * Closes all connections at shutdown, and waits for the calls that are under way. The webhook decides each request
     * that it could refuse within half of the API server's timeout. So the wait ends one second after that time.
     */
    void finishCalls() {
        leave();
        Promise<Void> finished = Promise.promise();
        vertx.setTimer(longestCall.dividedBy(2).plusSeconds(1).toMillis(), timer -> finished.tryComplete());
        vertx.runOnContext(start -> connections.closeAll().onComplete(closed -> finished.tryComplete()));
        await(finished.future());
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    @Override
    public void close() {
        await(vertx.close());
    }
}
