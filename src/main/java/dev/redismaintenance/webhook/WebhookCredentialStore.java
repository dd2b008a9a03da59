package dev.redismaintenance.webhook;

import java.util.List;

/**
 * Reads and writes the webhook's Secret and its ValidatingWebhookConfiguration. A write applies to the version that was
 * read last, and returns false if somebody has changed the object since.
 */
interface WebhookCredentialStore {
    /** Returns the entries of the configuration that call the operator's Service. Throws if there is no such entry. */
    List<WebhookRegistration> registrations() throws WebhookProblem;

    WebhookCredentials credentials() throws WebhookProblem;

    /** Returns whether the Secret or the configuration may have changed since the last call of this method. */
    boolean takeChange();

    boolean store(WebhookCredentials credentials) throws WebhookProblem;

    boolean register(CredentialPlanner.Register step) throws WebhookProblem;
}
