package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.rest.RawConnection.Response;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the API over HTTPS on a loopback address, mostly with curl. Kubernetes and the cluster are in memory. */
class RestServerIT {
    private static final String LOGIN = "Authorization: Bearer " + FakeApiServer.ADMIN;
    private static final int RENEWALS = 100;

    private final Path directory;
    private final Curl curl;

    @AutoClose
    private final RestFixture rest;

    RestServerIT(@TempDir Path directory) {
        this.directory = KeyPairFiles.in(directory);
        this.rest = new RestFixture(directory);
        this.curl = new Curl(rest.server.port(), FakeApiServer.ADMIN);
    }

    /**
     * The request bodies are copied from the documentation of Redis Enterprise, whose REST API the operator imitates.
     */
    @Test
    void the_documented_calls_work_unchanged() {
        assertEquals(
                200,
                curl.post(
                                "/v1/nodes/1/actions/maintenance_on",
                                "{\"overwrite_snapshot\": true, \"evict_ha_replica\": true, \"evict_active_active_replica\": true}")
                        .status());
        assertEquals(
                "maintenance_on",
                curl.get("/v1/nodes/1/actions/maintenance_on")
                        .json()
                        .path("name")
                        .asText());
        rest.kubernetes.setStatus("rladmin-cache-0", "InMaintenance", true, false);
        assertEquals(
                200,
                curl.post("/v1/nodes/1/actions/maintenance_off", "{\"skip_shards_restore\": false}")
                        .status());
        assertEquals(
                200,
                curl.run("-X", "DELETE", "/v1/nodes/1/actions/maintenance_on").status());
        assertEquals(6, curl.get("/v1/nodes").json().size());
    }

    @Test
    void a_body_that_is_too_large_is_refused_and_changes_nothing(@TempDir Path files) throws IOException {
        Path large = Files.writeString(files.resolve("large"), "{\"reason\": \"" + "x".repeat(300_000) + "\"}");
        for (String header : List.of("X: y", "Transfer-Encoding: chunked")) {
            assertEquals(
                    413,
                    curl.run(
                                    "-X",
                                    "POST",
                                    "-H",
                                    "Expect:",
                                    "-H",
                                    header,
                                    "--data-binary",
                                    "@" + large,
                                    "/v1/nodes/1/actions/maintenance_on")
                            .status(),
                    header);
        }
        assertEquals(List.of(), rest.kubernetes.writes());
        assertEquals(200, curl.get("/v1/nodes").status());
    }

    @Test
    void a_certificate_that_was_renewed_is_served_without_a_restart() throws Exception {
        Certificate before = servedCertificate();
        KeyPairFiles.in(directory);
        rest.server.renewCertificate();
        // On a busy machine, a handshake may take longer than the server waits for it.
        Awaitility.await("the new certificate")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(SSLException.class)
                .until(() -> !servedCertificate().equals(before));
    }

    @Test
    void no_new_connection_fails_while_the_certificate_is_renewed(@TempDir Path one, @TempDir Path other)
            throws Exception {
        List<Path> pairs = List.of(KeyPairFiles.in(one), KeyPairFiles.in(other));
        FutureTask<Void> renewing = new FutureTask<>(() -> {
            for (int i = 0; i < RENEWALS; i++) {
                renewFrom(pairs.get(i % pairs.size()), "tls.key", "tls.crt");
            }
            return null;
        });

        new Thread(renewing).start();
        try {
            do {
                assertEquals(200, rest.call("GET", "/v1/nodes", "").status());
            } while (!renewing.isDone());
        } finally {
            renewing.get();
        }
    }

    @Test
    void a_certificate_is_served_only_once_its_key_has_arrived(@TempDir Path next) throws IOException {
        Certificate before = servedCertificate();
        KeyPairFiles.in(next);

        renewFrom(next, "tls.crt");
        assertEquals(before, servedCertificate());

        renewFrom(next, "tls.key");
        assertNotEquals(before, servedCertificate());
    }

    @Test
    void no_token_is_logged_and_only_internal_errors_are_logged_as_errors() throws IOException {
        List<String> lines = new CopyOnWriteArrayList<>();
        List<String> errors = new CopyOnWriteArrayList<>();
        Handler recorder = new Handler() {
            @Override
            public void publish(LogRecord entry) {
                lines.add(new SimpleFormatter().format(entry));
                if (entry.getLevel().intValue() >= Level.WARNING.intValue()) {
                    errors.add(entry.getMessage());
                }
            }

            @Override
            public void flush() {
                // nothing is buffered
            }

            @Override
            public void close() {
                // nothing to close
            }
        };
        List<Logger> loggers = Stream.of("dev.redismaintenance", "io.vertx", "io.netty", "jdk")
                .map(Logger::getLogger)
                .toList();
        loggers.forEach(logger -> {
            logger.setLevel(Level.ALL);
            logger.addHandler(recorder);
        });
        try {
            curl.get("/v1/nodes");
            curl.post("/v1/nodes/1/actions/maintenance_on", "{");
            new Curl(rest.server.port(), "sesame-42").get("/v1/nodes");
            String withBody = RestFixture.request("GET /v1/nodes", "{}", LOGIN);
            try (RawConnection aborted = rest.connect()) {
                aborted.send(withBody.replace("{}", "{"));
            }
            assertEquals(
                    400, rest.exchange(withBody.replace("localhost", "a b")).status());
            assertEquals(400, curl.get("/v1/nodes/%zz").status());
            assertEquals(404, curl.get("/v1/license").status());
            assertEquals(413, rest.call("GET", "/v1/nodes", " ".repeat(65_537)).status());
            assertEquals(List.of(), errors);
            rest.kubernetes.failEveryCall();
            assertEquals(500, curl.get("/v1/nodes").status());
            assertTrue(
                    lines.stream().anyMatch(line -> line.contains("GET /v1/nodes could not be answered")),
                    lines::toString);
            assertTrue(
                    lines.stream().noneMatch(line -> line.contains("sesame") || line.contains(FakeApiServer.ADMIN)),
                    lines::toString);
        } finally {
            loggers.forEach(logger -> {
                logger.removeHandler(recorder);
                logger.setLevel(null);
            });
        }
    }

    @Test
    void a_request_whose_body_does_not_arrive_loses_its_connection_and_a_complete_one_keeps_it() throws IOException {
        String request = RestFixture.request("GET /v1/nodes", "{}", LOGIN);
        try (RawConnection complete = rest.connect();
                RawConnection incomplete = rest.connect()) {
            complete.send(request);
            assertEquals(200, complete.receive().status());
            incomplete.send(request.substring(0, request.length() - 1));
            assertThrows(EOFException.class, incomplete::receive);
            complete.send(request);
            assertEquals(200, complete.receive().status());
        }
    }

    /**
     * Callers without a valid token must not be able to keep connections open. The server's general idle timeout cannot
     * make this test pass, because {@link RawConnection} gives up reading before that timeout.
     */
    @Test
    void a_connection_without_a_valid_token_is_closed_whenever_its_next_request_is_late() throws IOException {
        try (RawConnection silent = rest.connect();
                RawConnection slowHeader = rest.connect();
                RawConnection wrongToken = rest.connect();
                RawConnection publicPath = rest.connect();
                RawConnection malformed = rest.connect()) {
            silent.certificate();
            slowHeader.send("GET /v1/nodes HTTP/1.1\r\nHost: local");
            wrongToken.send(RestFixture.request("GET /v1/nodes", "", "Authorization: Bearer wrong"));
            assertEquals(401, wrongToken.receive().status());
            publicPath.send(RestFixture.request("GET /v1/openapi.json", ""));
            assertEquals(200, publicPath.receive().status());
            malformed.send(RestFixture.request("GET /v1/nodes/%zz", ""));
            assertNotEquals(200, malformed.receive().status());
            for (RawConnection connection : List.of(silent, slowHeader, wrongToken, publicPath, malformed)) {
                assertThrows(EOFException.class, connection::receive);
            }
        }
    }

    @Test
    void a_complete_request_is_answered_even_if_that_takes_longer_than_the_time_to_send_it() throws IOException {
        try (RawConnection waiting = rest.connect()) {
            // The fake API server's methods are synchronized, so this block delays the answer to the first request. The
            // delay ends once the server has closed a second connection for not sending a request in time.
            synchronized (rest.kubernetes) {
                waiting.send(RestFixture.request("GET /v1/actions", "", LOGIN));
                try (RawConnection later = rest.connect()) {
                    assertThrows(EOFException.class, later::receive);
                }
            }
            assertEquals(200, waiting.receive().status());
        }
    }

    @Test
    void of_21_simultaneous_requests_one_is_told_to_try_again() throws Exception {
        ExecutorService clients = Executors.newCachedThreadPool();
        CompletionService<Response> responses = new ExecutorCompletionService<>(clients);
        try {
            // The methods of the fake API server are synchronized, so holding its monitor blocks every request thread.
            synchronized (rest.kubernetes) {
                for (int i = 0; i < 21; i++) {
                    responses.submit(() -> rest.call("GET", "/v1/actions", ""));
                }
                Response refused = responses.take().get();
                assertEquals(503, refused.status());
                assertEquals(
                        "too_many_requests", refused.json().path("error_code").asText());
                assertEquals("1", refused.headers().get("Retry-After"));
            }
            for (int i = 0; i < 20; i++) {
                assertEquals(200, responses.take().get().status());
            }
        } finally {
            clients.shutdownNow();
        }
    }

    private void renewFrom(Path source, String... files) throws IOException {
        for (String file : files) {
            Files.copy(source.resolve(file), directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        }
        rest.server.renewCertificate();
    }

    private Certificate servedCertificate() throws IOException {
        try (RawConnection connection = rest.connect()) {
            return connection.certificate();
        }
    }
}
