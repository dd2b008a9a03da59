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
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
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
    private final WebhookServer server = server(0);
    private SSLContext tls;

    private WebhookServer server(int port) {
        Reviewer reviewer = new Reviewer(
                Policies.of(disruption -> {
                    asked.add(disruption);
                    return Optional.empty();
                }),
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
        return new WebhookServer(settings, reviewer, answers::add, Clock.fixed(NOW, ZoneOffset.UTC));
    }

    @BeforeEach
    void start() throws WebhookProblem, GeneralSecurityException, IOException {
        server.accept(Credentials.of(new Credential(KEY, Optional.of(CERTIFICATE))));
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

    @Test
    void an_unfinished_body_and_a_silent_connection_are_ended() throws IOException {
        WebhookConnection silent = connect();
        WebhookConnection unfinished = connect();
        unfinished.send("POST", PATH, EVICTION.length() + 1, EVICTION);

        assertTrue(silent.ends());
        assertTrue(unfinished.ends());
        assertEquals(List.of(), asked);
    }

    @Test
    void idle_connections_without_the_token_do_not_lock_the_api_server_out() throws IOException {
        WebhookConnection established = connect();
        established.post(PATH, EVICTION);
        for (int i = 0; i <= Connections.LIMIT; i++) {
            connect();
        }

        assertTrue(opened.get(1).ends());
        assertEquals(200, established.post(PATH, EVICTION).status());
        assertEquals(200, connect().post(PATH, EVICTION).status());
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
        try (WebhookServer second = server(server.port())) {
            String problem = assertThrows(WebhookProblem.class, () -> second.present(CERTIFICATE))
                    .getMessage();
            assertTrue(problem.contains(":" + server.port()), problem);
        }
    }
}
