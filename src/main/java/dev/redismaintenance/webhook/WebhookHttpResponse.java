package dev.redismaintenance.webhook;

import dev.redismaintenance.metrics.Outcome;
import dev.redismaintenance.operator.drains.AdmissionResponse;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.util.List;

/** An HTTP response of the webhook. The API server applies the failure policy to every status but 200. */
record WebhookHttpResponse(Outcome outcome, int status, String json) {
    private static final int TOO_MANY_REQUESTS = 429;

    /**
     * Builds the AdmissionReview for a decision. A refusal has the code 429, because {@code kubectl drain} retries no
     * other code. If the refusal has {@code retryAfterSeconds}, the client gets the header {@code Retry-After}.
     * client-go then repeats the request by itself, and the user does not see the refusal's message.
     */
    static WebhookHttpResponse review(String uid, AdmissionResponse decided) {
        boolean allowed = decided.refusal().isEmpty();
        JsonObject response = new JsonObject().put("uid", uid).put("allowed", allowed);
        if (decided instanceof AdmissionResponse.Refused refused) {
            JsonObject status = status(TOO_MANY_REQUESTS, refused.message()).put("reason", "TooManyRequests");
            response.put(
                    "status",
                    refused.retry() ? status.put("details", new JsonObject().put("retryAfterSeconds", 1)) : status);
        } else if (decided instanceof AdmissionResponse.Allowed passed) {
            passed.warning().ifPresent(text -> response.put("warnings", List.of(text)));
        }
        JsonObject review = new JsonObject()
                .put("apiVersion", AdmissionRequest.API_VERSION)
                .put("kind", "AdmissionReview")
                .put("response", response);
        return new WebhookHttpResponse(
                allowed ? Outcome.Allowed : Outcome.Refused, HttpURLConnection.HTTP_OK, review.encode());
    }

    /** The body is a Status, so that the API server repeats the message in its own error. */
    static WebhookHttpResponse error(Outcome outcome, int status, String message) {
        JsonObject body = status(status, message).put("apiVersion", "v1").put("kind", "Status");
        return new WebhookHttpResponse(outcome, status, body.encode());
    }

    private static JsonObject status(int code, String message) {
        return new JsonObject().put("status", "Failure").put("code", code).put("message", message);
    }
}
