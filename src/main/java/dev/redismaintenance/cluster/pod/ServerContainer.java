package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * The container of a pod's server.
 *
 * @param name empty if the pod's spec leaves open which one it is
 * @param awaitsPeers it starts its server only when the DNS names of all other pods resolve
 */
public record ServerContainer(String namespace, Optional<String> name, TlsFiles tls, boolean awaitsPeers) {
    public static final ServerContainer UNKNOWN = new ServerContainer("", Optional.empty(), TlsFiles.NONE, false);
}
