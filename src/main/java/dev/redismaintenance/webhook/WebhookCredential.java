package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import java.util.Optional;

/**
 * The secrets by which the API server and the webhook authenticate each other. The certificate identifies the webhook,
 * and the token in the URL path identifies the API server. Both are renewed together.
 *
 * @param certificate empty if the certificate is mounted, for example from cert-manager
 */
record WebhookCredential(TokenKey tokenKey, Optional<ServerCertificate> certificate) {}
