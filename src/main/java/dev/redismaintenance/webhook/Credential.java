package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import java.util.Optional;

/**
 * What the API server and the webhook know each other by. Both parts are renewed together.
 *
 * @param certificate is empty if the certificate is mounted
 */
record Credential(TokenKey tokenKey, Optional<ServerCertificate> certificate) {}
