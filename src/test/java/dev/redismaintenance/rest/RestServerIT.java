package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The API over HTTPS on a loopback address, called by curl; Kubernetes and the cluster are in memory. */
class RestServerIT {
    private final RestFixture rest = new RestFixture();
    private final Vertx vertx = Vertx.vertx();
    private final Path directory;
    private final RestServer server;
    private final Curl curl;

    RestServerIT(@TempDir Path directory) {
        this.directory = KeyPairFiles.in(directory);
        this.server = new RestServer(vertx, rest.api, new RestServer.Settings("", directory, "127.0.0.1", 0));
        this.curl = new Curl(server.port(), FakeApiServer.ADMIN);
    }

    @AfterEach
    void end() {
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** The bodies are those of the original's pages. */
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
    void a_certificate_that_was_renewed_is_shown_without_a_restart() throws Exception {
        Certificate before = shown();
        KeyPairFiles.in(directory);
        server.renewCertificate();
        // on a machine that has much else to do a handshake may take longer than the server waits for it
        Awaitility.await("the new certificate")
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptionsInstanceOf(SSLException.class)
                .until(() -> !shown().equals(before));
    }

    @Test
    void no_token_is_logged() throws IOException {
        List<String> lines = new CopyOnWriteArrayList<>();
        Handler tape = new Handler() {
            @Override
            public void publish(LogRecord entry) {
                lines.add(new SimpleFormatter().format(entry));
            }

            @Override
            public void flush() {
                // nothing is held back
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
            logger.addHandler(tape);
        });
        try {
            curl.get("/v1/nodes");
            curl.post("/v1/nodes/1/actions/maintenance_on", "{");
            new Curl(server.port(), "sesame-42").get("/v1/nodes");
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
                logger.removeHandler(tape);
                logger.setLevel(null);
            });
        }
    }

    private Certificate shown() throws Exception {
        SSLContext everybody = SSLContext.getInstance("TLS");
        everybody.init(
                null,
                new TrustManager[] {
                    new X509TrustManager() {
                        @Override
                        public void checkClientTrusted(java.security.cert.X509Certificate[] chain, String type) {
                            // this test only looks
                        }

                        @Override
                        public void checkServerTrusted(java.security.cert.X509Certificate[] chain, String type) {
                            // this test only looks
                        }

                        @Override
                        public java.security.cert.X509Certificate[] getAcceptedIssuers() {
                            return new java.security.cert.X509Certificate[0];
                        }
                    }
                },
                null);
        try (SSLSocket socket = (SSLSocket) everybody.getSocketFactory().createSocket("127.0.0.1", server.port())) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        }
    }
}
