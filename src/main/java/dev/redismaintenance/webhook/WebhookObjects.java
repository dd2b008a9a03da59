package dev.redismaintenance.webhook;

import java.util.List;

/**
 * The Secret and the ValidatingWebhookConfiguration. A write applies to the version that was read last, and returns false if someone
 * has changed the object since.
 */
interface WebhookObjects {
    /** Returns the webhooks of the configuration that call the operator's Service: at least one. */
    List<Registration> registrations() throws WebhookProblem;

    Credentials credentials() throws WebhookProblem;

    /** Returns whether one of the two may have changed since the last call. */
    boolean takeChange();

    boolean store(Credentials credentials) throws WebhookProblem;

    boolean register(CredentialPlanner.Register step) throws WebhookProblem;
}
