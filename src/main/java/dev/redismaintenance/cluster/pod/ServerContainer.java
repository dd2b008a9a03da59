package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * The container of a pod's server.
 *
 * @param name empty if the pod's spec leaves open which one it is
 * @param awaitsPeers it starts its server only when the DNS names of all other pods resolve
 * @param mayHaveData its files may hold data of its server, as far as the status of the pod tells
 * @param writesVolume it can write to a volume of any kind, also an emptyDir
 */
public record ServerContainer(
        String namespace,
        Optional<String> name,
        TlsFiles tls,
        boolean awaitsPeers,
        boolean mayHaveData,
        boolean writesVolume) {
    public static final ServerContainer UNKNOWN = new ServerContainer("", Optional.empty(), TlsFiles.NONE, false);

    public ServerContainer(String namespace, Optional<String> name, TlsFiles tls, boolean awaitsPeers) {
        this(namespace, name, tls, awaitsPeers, false, false);
    }
}
