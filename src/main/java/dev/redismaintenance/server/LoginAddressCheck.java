package dev.redismaintenance.server;

import java.util.Optional;

/**
 * Checks before each login that an address still belongs to the pod that may receive the password and the client
 * certificate. Probes and slot migrations use the same address for minutes, and Kubernetes may meanwhile give the IP of
 * a deleted pod to another pod.
 */
public interface LoginAddressCheck {
    /** Returns why the password must not be sent to this host, or empty if the host is still the address of the pod. */
    Optional<String> objection(String host);
}
