package dev.redismaintenance.webhook;

import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers an AdmissionReview with what the policy says. */
final class Reviewer {
    private static final Logger LOG = LoggerFactory.getLogger(Reviewer.class);

    private final DisruptionPolicy policy;
    private final String ownNamespace;

    Reviewer(DisruptionPolicy policy, String ownNamespace) {
        this.policy = policy;
        this.ownNamespace = ownNamespace;
    }

    Answer answer(byte[] body) {
        AdmissionRequest request;
        try {
            request = AdmissionRequest.parse(body);
        } catch (IOException e) {
            // The exception is left out, because it can quote the body, and so the environment of a pod.
            String message =
                    "The body is not an AdmissionReview of " + AdmissionRequest.API_VERSION + " with a request.uid.";
            return Answer.error(Outcome.Malformed, HttpURLConnection.HTTP_BAD_REQUEST, message);
        }
        Optional<Disruption> disruption = request.disruption(ownNamespace);
        try {
            return Answer.review(request.uid(), disruption.flatMap(policy::refusal));
        } catch (RuntimeException e) {
            String pod =
                    disruption.map(one -> one.namespace() + "/" + one.pod()).orElseThrow();
            LOG.error("the webhook cannot judge the request for pod {}, so the failure policy decides", pod, e);
            String message = "The operator met an error of its own. Its log has more.";
            return Answer.error(Outcome.Failed, HttpURLConnection.HTTP_INTERNAL_ERROR, message);
        }
    }
}
