package dev.redismaintenance.webhook;

/** Something that keeps the API server from using the webhook. The message names the next step, and is safe for the log. */
final class WebhookProblem extends Exception {
    WebhookProblem(String message) {
        super(TokenKey.redact(message));
    }
}
