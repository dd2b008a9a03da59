package dev.redismaintenance.server;

import java.util.Optional;

/**
 * The only pod that may receive a password, or see a client certificate. Probes and slot migrations keep an endpoint for minutes, and
 * Kubernetes gives the address of a deleted pod to another one, so this is asked before each login.
 */
public interface PasswordRecipient {
    /** Returns why the password must not be sent to this host, or empty if it is still the pod's. */
    Optional<String> objection(String host);
}
