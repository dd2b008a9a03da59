package dev.redismaintenance.webhook;

/**
 * The CA bundle and the URL path of one entry of the ValidatingWebhookConfiguration. A missing field is an empty text.
 *
 * @param bundle the certificates that the API server trusts, as PEM
 */
record WebhookRegistration(String bundle, String path) {
    /** Omits the path, because the path is the secret token. */
    @Override
    public String toString() {
        return "a registration";
    }
}
