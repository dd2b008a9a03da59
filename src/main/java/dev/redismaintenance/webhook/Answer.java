package dev.redismaintenance.webhook;

import dev.redismaintenance.metrics.Outcome;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.util.Optional;

/** An HTTP response of the webhook. The API server applies the failure policy to every status but 200. */
record Answer(Outcome outcome, int status, String json) {
    private static final int TOO_MANY_REQUESTS = 429;

    /**
     * A refusal has the code 429, the only one that {@code kubectl drain} repeats. It has no {@code retryAfterSeconds}: with that,
     * client-go repeats the request by itself, and the person who drains does not see the message.
     */
    static Answer review(String uid, Optional<String> refusal) {
        JsonObject response = new JsonObject().put("uid", uid).put("allowed", refusal.isEmpty());
        refusal.ifPresent(
                text -> response.put("status", status(TOO_MANY_REQUESTS, text).put("reason", "TooManyRequests")));
        JsonObject review = new JsonObject()
                .put("apiVersion", AdmissionRequest.API_VERSION)
                .put("kind", "AdmissionReview")
                .put("response", response);
        return new Answer(
                refusal.isEmpty() ? Outcome.Allowed : Outcome.Refused, HttpURLConnection.HTTP_OK, review.encode());
    }

    /** The body is a Status, so that the API server repeats the message in its own error. */
    static Answer error(Outcome outcome, int status, String message) {
        JsonObject body = status(status, message).put("apiVersion", "v1").put("kind", "Status");
        return new Answer(outcome, status, body.encode());
    }

    private static JsonObject status(int code, String message) {
        return new JsonObject().put("status", "Failure").put("code", code).put("message", message);
    }
}
