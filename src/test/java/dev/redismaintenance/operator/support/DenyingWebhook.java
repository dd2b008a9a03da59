package dev.redismaintenance.operator.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.redismaintenance.server.Certificates;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An admission webhook on the loopback address that denies every request. */
public final class DenyingWebhook implements AutoCloseable {
    public static final String MESSAGE = "no changes\non Fridays";

    private static final String HOST = "127.0.0.1";
    private static final String PASSWORD = "changeit";

    private final HttpsServer server;
    private final String certificate;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile Map<String, Object> status = Map.of("code", 400, "message", MESSAGE);
    private volatile Behaviour behaviour = Behaviour.DENIES;

    public enum Behaviour {
        DENIES,
        HANGS_UP,
        NEVER_ANSWERS
    }

    public DenyingWebhook(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
        Path file = directory.resolve("webhook.p12");
        Process keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keystore",
                        file.toString(),
                        "-storepass",
                        PASSWORD,
                        "-alias",
                        "webhook",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=webhook",
                        "-ext",
                        "san=ip:" + HOST)
                .redirectErrorStream(true)
                .start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (keytool.waitFor() != 0) {
            throw new IllegalStateException(output);
        }
        KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        certificate =
                Certificates.pem("CERTIFICATE", keys.getCertificate("webhook").getEncoded());
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD.toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "https://" + HOST + ":" + server.getAddress().getPort() + "/";
    }

    String caBundle() {
        return Base64.getEncoder().encodeToString(certificate.getBytes(StandardCharsets.UTF_8));
    }

    public void denyWith(int statusCode) {
        denyWith(Map.of("code", statusCode, "message", MESSAGE));
    }

    /** @param fields the fields of the Status that the webhook answers with */
    public void denyWith(Map<String, Object> fields) {
        status = fields;
        behaviour = Behaviour.DENIES;
    }

    public void behave(Behaviour how) {
        behaviour = how;
    }

    public int requests() {
        return requests.get();
    }

    private void answer(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        JsonNode review = Serialization.unmarshal(
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8), JsonNode.class);
        if (behaviour == Behaviour.DENIES) {
            Map<String, Object> response =
                    Map.of("uid", review.path("request").path("uid").asText(), "allowed", false, "status", status);
            byte[] body = Serialization.asJson(Map.of(
                            "apiVersion", "admission.k8s.io/v1", "kind", "AdmissionReview", "response", response))
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
        if (behaviour != Behaviour.NEVER_ANSWERS) {
            exchange.close();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
