package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import java.util.Set;

/**
 * Calls this pod's own webhook before the pod becomes ready. The first call is slow, because it loads the classes for
 * TLS, HTTP and JSON. On a saturated worker, a first call took longer than the API server's timeout, and a primary was
 * evicted without a handover.
 */
final class WebhookWarmUp {
    static final String POD = "redis-maintenance-warm-up";

    /** Each call makes a new TLS handshake, so that the JIT also compiles the elliptic curve arithmetic. */
    private static final int CALLS = 5;

    private static final long TIMEOUT_MILLIS = 30_000;
    private static final Set<String> ANY_ADDRESS = Set.of("0.0.0.0", "::");
    private static final String DRY_RUN = """
            {"apiVersion": "%s", "kind": "AdmissionReview", "request": {"uid": "warm-up", "dryRun": true, "operation": "CREATE",
            "resource": {"group": "", "resource": "pods"}, "subResource": "eviction", "namespace": "default", "name": "%s",
            "object": {"metadata": {}}}}
            """.formatted(AdmissionRequest.API_VERSION, POD);

    private WebhookWarmUp() {}

    static Future<Void> call(Vertx vertx, String host, int port, ServerCertificate certificate, String path) {
        // The host name is not verified, because the certificate names the Service and not this address. Instead, the
        // client trusts only this pod's certificate.
        HttpClient client = vertx.createHttpClient(new HttpClientOptions()
                .setSsl(true)
                .setTrustOptions(new PemTrustOptions().addCertValue(Buffer.buffer(certificate.pem())))
                .setVerifyHost(false)
                .setKeepAlive(false));
        RequestOptions request = new RequestOptions()
                .setMethod(HttpMethod.POST)
                .setHost(ANY_ADDRESS.contains(host) ? "127.0.0.1" : host)
                .setPort(port)
                .setURI(path)
                .setIdleTimeout(TIMEOUT_MILLIS);
        Future<Buffer> last = Future.succeededFuture();
        for (int i = 0; i < CALLS; i++) {
            last = last.compose(before ->
                    client.request(request).compose(open -> open.send(DRY_RUN).compose(HttpClientResponse::body)));
        }
        return last.eventually(() -> client.close()).mapEmpty();
    }
}
