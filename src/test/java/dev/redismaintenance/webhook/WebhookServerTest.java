package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.https.ServerCertificate;
import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.webhook.WebhookSettings.Timing;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WebhookServerTest {
    @SuppressWarnings("TimeInStaticInitializer") // The TLS client checks the certificate against the real clock.
    private static final Instant NOW = Instant.now();

    private static final Duration PERIOD = Timing.DEFAULT.tokenPeriod();
    private static final TokenKey KEY = TokenKey.random();
    private static final String PATH = KEY.path(NOW, PERIOD);
    private static final String EVICTION = Reviews.eviction("cache", "cache-0", "null");
    private static final ServerCertificate CERTIFICATE =
            CertificateIssuer.issue("service.home.svc", NOW, Duration.ofDays(1));

    private final List<Disruption> asked = new CopyOnWriteArrayList<>();
    private final List<Outcome> answers = new CopyOnWriteArrayList<>();
    private final List<WebhookConnection> opened = new ArrayList<>();
    private volatile CompletableFuture<Optional<String>> verdict = CompletableFuture.completedFuture(Optional.empty());
    private WebhookServer server = server(0, Optional.empty());
    private SSLContext tls;

    private WebhookServer server(int port, Optional<WebhookServer.Limits> limits) {
        AdmissionReviewHandler reviewer = new AdmissionReviewHandler(
                (disruption, patience) -> {
                    CompletableFuture<Optional<String>> answer = verdict;
                    asked.add(disruption);
                    return answer.thenCompose(
                            refusal -> Policies.of(any -> refusal).answer(disruption, patience));
                },
                "home");
        WebhookSettings settings = new WebhookSettings(
                "home",
                "configuration",
                "service",
                "secret",
                Optional.empty(),
                ServiceProxy.HOST,
                port,
                Timing.DEFAULT);
        Clock clock = Clock.fixed(NOW, ZoneOffset.UTC);
        return limits.map(own -> new WebhookServer(settings, reviewer, answers::add, clock, own))
                .orElseGet(() -> new WebhookServer(settings, reviewer, answers::add, clock));
    }

    private void restartWith(WebhookServer.Limits limits) throws WebhookProblem, GeneralSecurityException, IOException {
        server.close();
        server = server(0, Optional.of(limits));
        start();
    }

    /** Returns a connection whose call waits for the given verdict. */
    private WebhookConnection callThatWaitsFor(CompletableFuture<Optional<String>> late) throws IOException {
        int before = asked.size();
        verdict = late;
        WebhookConnection connection = connect();
        connection.send("POST", PATH, EVICTION.length(), EVICTION);
        Awaitility.await().until(() -> asked.size() > before);
        verdict = CompletableFuture.completedFuture(Optional.empty());
        return connection;
    }

    private static void assertToldToRetry(WebhookConnection connection) throws IOException {
        WebhookConnection.Response response = connection.response();
        assertEquals(503, response.status());
        assertTrue(
                response.head().contains("retry-after: 0") && response.head().contains("connection: close"),
                response.head());
    }

    @BeforeEach
    void start() throws WebhookProblem, GeneralSecurityException, IOException {
        server.accept(WebhookCredentials.of(new WebhookCredential(KEY, Optional.of(CERTIFICATE))));
        server.present(CERTIFICATE);
        tls = WebhookConnection.trusting(CERTIFICATE.pem());
    }

    @AfterEach
    void close() throws IOException {
        for (WebhookConnection connection : opened) {
            connection.close();
        }
        server.close();
    }

    private WebhookConnection connect() throws IOException {
        WebhookConnection connection = new WebhookConnection(tls, server.port());
        opened.add(connection);
        return connection;
    }

    @Test
    void a_request_without_a_valid_token_gets_403_and_one_line_in_the_log_without_its_path() throws IOException {
        String expired = KEY.path(NOW.minus(PERIOD.multipliedBy(2)), PERIOD);
        List<String> paths = List.of(
                expired,
                "/",
                PATH + "/",
                PATH.substring(0, 64),
                TokenKey.random().path(NOW, PERIOD),
                "/%zz");
        try (LogTape log = new LogTape()) {
            for (String path : paths) {
                WebhookConnection connection = connect();
                assertEquals(403, connection.post(path, EVICTION).status());
                assertTrue(connection.ends());
            }
            assertEquals(1, log.with("without a valid token").size());
            assertEquals(List.of(), log.with(expired.substring(1)));
        }
        assertEquals(List.of(), asked);
        assertEquals(List.of(Outcome.Unauthorized), answers.stream().distinct().toList());
    }

    @Test
    void the_tokens_of_the_periods_before_and_after_are_valid_too() throws IOException {
        WebhookConnection connection = connect();
        for (Instant time : List.of(NOW.minus(PERIOD), NOW, NOW.plus(PERIOD))) {
            assertEquals(200, connection.post(KEY.path(time, PERIOD), EVICTION).status());
        }
        assertEquals(3, asked.size());
    }

    @Test
    void another_method_and_too_large_bodies_are_refused_and_leave_room_for_the_largest_pod() throws IOException {
        WebhookConnection get = connect();
        get.send("GET", PATH, 0, "");
        assertEquals(405, get.response().status());
        for (int i = 0; i < 3; i++) {
            assertEquals(
                    413,
                    connect()
                            .post(PATH, EVICTION + " ".repeat(WebhookServer.MAX_BODY_BYTES))
                            .status());
        }
        assertEquals(List.of(), asked);

        String pod = "{\"metadata\":{\"annotations\":{\"a\":\"" + "x".repeat(3 * 1024 * 1024) + "\"}}}";
        assertEquals(
                200,
                connect()
                        .post(PATH, Reviews.deletion("cache", "cache-0", Reviews.CONTROLLER, pod))
                        .status());
    }

    /**
     * The webhook must keep unused connections open. The API server can open one in advance, and use it only when
     * kubectl retries an eviction five seconds later.
     */
    @Test
    void an_unused_connection_and_a_slow_body_are_still_answered_after_more_than_ten_seconds() throws IOException {
        WebhookConnection unused = connect();
        WebhookConnection slow = connect();
        slow.send("POST", PATH, EVICTION.length() + 1, EVICTION);

        assertTrue(unused.staysSilentFor(Duration.ofSeconds(11)));

        slow.write(" ");
        assertEquals(200, slow.response().status());
        assertEquals(200, unused.post(PATH, EVICTION).status());
    }

    @Test
    void an_unfinished_body_is_ended_when_the_api_server_has_given_up() throws Exception {
        restartWith(new WebhookServer.Limits(2, Duration.ofMillis(200)));
        WebhookConnection unfinished = connect();
        unfinished.send("POST", PATH, EVICTION.length() + 1, EVICTION);

        assertTrue(unfinished.ends());
        assertEquals(List.of(), asked);
    }

    @Test
    void the_oldest_connection_without_the_token_makes_room_and_is_told_to_retry() throws Exception {
        restartWith(new WebhookServer.Limits(2, Duration.ofSeconds(30)));
        WebhookConnection established = connect();
        established.post(PATH, EVICTION);
        CompletableFuture<Optional<String>> late = new CompletableFuture<>();
        WebhookConnection waiting = callThatWaitsFor(late);
        WebhookConnection oldest = connect();
        connect();
        connect();

        assertToldToRetry(oldest);
        oldest.send("POST", PATH, EVICTION.length(), EVICTION);
        assertTrue(oldest.ends());
        assertEquals(2, asked.size());
        late.complete(Optional.empty());
        assertEquals(200, waiting.response().status());
        assertEquals(200, established.post(PATH, EVICTION).status());
        assertEquals(200, connect().post(PATH, EVICTION).status());
    }

    @Test
    void a_call_for_which_the_buffers_have_no_room_is_told_to_retry() throws IOException {
        String almostAll = " ".repeat(WebhookServer.MAX_BODY_BYTES - 1);
        connect().send("POST", PATH, WebhookServer.MAX_BODY_BYTES, almostAll);
        connect().send("POST", PATH, WebhookServer.MAX_BODY_BYTES, almostAll);
        WebhookConnection connection = connect();

        WebhookConnection.Response response = Awaitility.await()
                .atMost(Duration.ofSeconds(25))
                .pollDelay(Duration.ofSeconds(1))
                .until(() -> connection.post(PATH, EVICTION), answer -> answer.status() == 503);

        assertTrue(response.head().contains("Retry-After: 1"), response.head());
    }

    @Test
    void a_server_that_ends_tells_idle_connections_to_retry_and_finishes_the_calls_under_way() throws IOException {
        WebhookConnection unused = connect();
        WebhookConnection idle = connect();
        idle.post(PATH, EVICTION);
        CompletableFuture<Optional<String>> late = new CompletableFuture<>();
        WebhookConnection waiting = callThatWaitsFor(late);

        CompletableFuture<Void> finished = CompletableFuture.runAsync(server::finishCalls);

        assertToldToRetry(unused);
        assertToldToRetry(idle);
        assertEquals(200, connect().post(PATH, EVICTION).status());
        assertTrue(unused.ends() && idle.ends());
        assertFalse(finished.isDone());
        late.complete(Optional.empty());
        assertEquals(200, waiting.response().status());
        Awaitility.await().until(finished::isDone);
    }

    @Test
    void a_server_that_leaves_answers_and_then_ends_the_connection() throws IOException {
        WebhookConnection connection = connect();
        assertFalse(connection.post(PATH, EVICTION).head().contains("close"));

        server.leave();

        assertTrue(connection.post(PATH, EVICTION).head().contains("connection: close"));
        assertTrue(connection.ends());
    }

    @Test
    void the_warm_up_reaches_the_policy_only_with_dry_runs_and_is_not_counted() throws WebhookProblem {
        server.warmUp();

        assertEquals(
                List.of(true), asked.stream().map(Disruption::dryRun).distinct().toList());
        assertEquals(List.of(), answers);
    }

    @Test
    void no_new_connection_fails_while_the_certificate_is_replaced() throws Exception {
        ServerCertificate next = CertificateIssuer.issue("service.home.svc", NOW, Duration.ofDays(1));
        tls = WebhookConnection.trusting(CERTIFICATE.pem() + next.pem());
        FutureTask<Void> replacing = new FutureTask<>(() -> {
            for (ServerCertificate certificate : List.of(next, CERTIFICATE, next)) {
                server.present(certificate);
            }
            return null;
        });

        new Thread(replacing).start();
        while (!replacing.isDone()) {
            assertEquals(200, connect().post(PATH, EVICTION).status());
        }

        replacing.get();
        tls = WebhookConnection.trusting(next.pem());
        assertEquals(200, connect().post(PATH, EVICTION).status());
    }

    @Test
    void a_port_that_is_taken_is_named() {
        try (WebhookServer second = server(server.port(), Optional.empty())) {
            String problem = assertThrows(WebhookProblem.class, () -> second.present(CERTIFICATE))
                    .getMessage();
            assertTrue(problem.contains(":" + server.port()), problem);
        }
    }
}
