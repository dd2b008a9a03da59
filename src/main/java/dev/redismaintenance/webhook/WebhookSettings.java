package dev.redismaintenance.webhook;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The names of the webhook's Kubernetes objects, and the address of its server.
 *
 * @param namespace the operator's own namespace, which holds the Service and the Secret
 * @param certificate the folder with {@code tls.crt} and {@code tls.key}; without it, the operator issues its own
 *     certificate
 */
public record WebhookSettings(
        String namespace,
        String configuration,
        String service,
        String secret,
        Optional<Path> certificate,
        String host,
        int port,
        Timing timing) {

    /**
     * @param poll        the pause between two checks. A check reads the Secret and the configuration only if they may have changed
     * @param settle      how long each stage of a renewal lasts, so that every operator pod and API server learns of it
     * @param tokenPeriod how often the token is replaced
     * @param lifetime    how long a certificate is valid
     */
    public record Timing(Duration poll, Duration settle, Duration tokenPeriod, Duration lifetime) {
        public static final Timing DEFAULT =
                new Timing(Duration.ofSeconds(2), Duration.ofMinutes(1), Duration.ofMinutes(10), Duration.ofDays(365));
    }

    /** Returns the name that the API server expects in the certificate. */
    String dnsName() {
        return service + "." + namespace + ".svc";
    }

    /** Returns the name of the ValidatingWebhookConfiguration whose entries fail closed. */
    String failClosedConfiguration() {
        return configuration + "-held";
    }

    boolean issuesCertificate() {
        return certificate.isEmpty();
    }
}
