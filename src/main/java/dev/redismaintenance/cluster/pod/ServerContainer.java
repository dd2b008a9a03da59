package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * The container of a pod's server.
 *
 * @param name empty if the pod's spec leaves open which one it is
 */
public record ServerContainer(String namespace, Optional<String> name, TlsFiles tls) {
    public static final ServerContainer UNKNOWN = new ServerContainer("", Optional.empty(), TlsFiles.NONE);
}
