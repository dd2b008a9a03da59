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

/** Answers an AdmissionReview with what the policy says. */
final class Reviewer {
    private static final Logger LOG = LoggerFactory.getLogger(Reviewer.class);

    private static final Duration WAY = Duration.ofMillis(1500);

    private final DisruptionPolicy policy;
    private final String ownNamespace;

    Reviewer(DisruptionPolicy policy, String ownNamespace) {
        this.policy = policy;
        this.ownNamespace = ownNamespace;
    }

    /** @param timeout how long the API server waits */
    CompletableFuture<Answer> answer(byte[] body, Duration timeout) {
        AdmissionRequest request;
        try {
            request = AdmissionRequest.parse(body);
        } catch (IOException e) {
            // The exception is left out, because it can quote the body, and so the environment of a pod.
            String message =
                    "The body is not an AdmissionReview of " + AdmissionRequest.API_VERSION + " with a request.uid.";
            return CompletableFuture.completedFuture(
                    Answer.error(Outcome.Malformed, HttpURLConnection.HTTP_BAD_REQUEST, message));
        }
        return request.disruption(ownNamespace)
                .map(disruption -> judge(request.uid(), disruption, patience(disruption, timeout)))
                .orElseGet(() ->
                        CompletableFuture.completedFuture(Answer.review(request.uid(), AdmissionResponse.allowed())));
    }

    /** Half of the time is left for the way, because a late refusal lets a pod go. A deletion passes in either case. */
    private static Duration patience(Disruption disruption, Duration timeout) {
        Duration half = timeout.dividedBy(2);
        return disruption.kind().isOnlyDelayed() ? Collections.max(List.of(half, timeout.minus(WAY))) : half;
    }

    private CompletableFuture<Answer> judge(String uid, Disruption disruption, Duration patience) {
        return CompletableFuture.completedFuture(disruption)
                .thenCompose(asked -> policy.answer(asked, patience))
                .thenApply(response -> Answer.review(uid, response))
                .exceptionally(e -> {
                    String pod = disruption.namespace() + "/" + disruption.pod();
                    LOG.error("the webhook cannot judge the request for pod {}, so the failure policy decides", pod, e);
                    String message = "The operator met an error of its own. Its log has more.";
                    return Answer.error(Outcome.Failed, HttpURLConnection.HTTP_INTERNAL_ERROR, message);
                });
    }
}
