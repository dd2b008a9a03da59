package dev.redismaintenance.webhook;

import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.AdmissionResponse;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Parses an AdmissionReview, asks the {@link DisruptionPolicy} for a decision, and builds the HTTP response. */
final class AdmissionReviewHandler {
    private static final Logger LOG = LoggerFactory.getLogger(AdmissionReviewHandler.class);

    private static final Duration NETWORK_TIME = Duration.ofMillis(1500);

    private final DisruptionPolicy policy;
    private final String ownNamespace;

    AdmissionReviewHandler(DisruptionPolicy policy, String ownNamespace) {
        this.policy = policy;
        this.ownNamespace = ownNamespace;
    }

    /** @param timeout how long the API server waits for the response */
    CompletableFuture<WebhookHttpResponse> answer(byte[] body, Duration timeout, TokenScope scope) {
        AdmissionRequest request;
        try {
            request = AdmissionRequest.parse(body);
        } catch (IOException e) {
            // The exception is neither logged nor sent, because it can quote the body, which contains a pod's
            // environment.
            String message =
                    "The body is not an AdmissionReview of " + AdmissionRequest.API_VERSION + " with a request.uid.";
            return CompletableFuture.completedFuture(
                    WebhookHttpResponse.error(Outcome.Malformed, HttpURLConnection.HTTP_BAD_REQUEST, message));
        }
        return request.disruption(ownNamespace)
                .map(disruption -> scope == TokenScope.FULL ? disruption : disruption.asCheckOnly())
                .map(disruption -> judge(request, disruption, patience(disruption, timeout)))
                .orElseGet(() -> CompletableFuture.completedFuture(
                        WebhookHttpResponse.review(request.uid(), AdmissionResponse.allowed())));
    }

    /**
     * Returns how long the webhook can take to decide. That is half of the API server's timeout, because a refusal that
     * arrives too late lets the pod stop. A deletion or a resize gets all of the timeout but {@link #NETWORK_TIME}, so
     * that its failover fits into one call.
     */
    private static Duration patience(Disruption disruption, Duration timeout) {
        Duration half = timeout.dividedBy(2);
        return disruption.kind().waitsInCall() ? Collections.max(List.of(half, timeout.minus(NETWORK_TIME))) : half;
    }

    /** A repetition would begin with the first pod of the collection again, and delete its successor. */
    private static AdmissionResponse withoutRepetition(AdmissionResponse response) {
        return response.refusal()
                .<AdmissionResponse>map(message -> new AdmissionResponse.Refused(message, false))
                .orElse(response);
    }

    private CompletableFuture<WebhookHttpResponse> judge(
            AdmissionRequest request, Disruption disruption, Duration patience) {
        return CompletableFuture.completedFuture(disruption)
                .thenCompose(asked -> policy.answer(asked, patience))
                .thenApply(response -> request.isOfCollection() ? withoutRepetition(response) : response)
                .thenApply(response -> WebhookHttpResponse.review(request.uid(), response))
                .exceptionally(e -> {
                    String pod = disruption.namespace() + "/" + disruption.pod();
                    LOG.error("the webhook cannot judge the request for pod {}, so the failure policy decides", pod, e);
                    String message = "The operator met an error of its own. Its log has more.";
                    return WebhookHttpResponse.error(Outcome.Failed, HttpURLConnection.HTTP_INTERNAL_ERROR, message);
                });
    }
}
