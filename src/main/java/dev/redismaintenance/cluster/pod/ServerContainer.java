package dev.redismaintenance.cluster.pod;

import java.util.List;
import java.util.Optional;

/**
 * Describes the container that runs the Redis server of a pod.
 *
 * @param name the name of the container; empty if the pod's spec does not show which container runs the server
 * @param awaitsPeers whether the container starts its server only when the DNS names of all other pods resolve
 * @param mayHaveData whether the container's files may hold data of the server, as far as the status of the pod tells
 * @param mounts the volumes to which the container can write
 * @param resizePending whether the kubelet has yet to carry out a resize that may restart the container
 * @param mayHaveConfiguration whether the pod mounts or writes files that may configure the server
 */
public record ServerContainer(
        String namespace,
        Optional<String> name,
        TlsFiles tls,
        boolean awaitsPeers,
        boolean mayHaveData,
        List<VolumeMount> mounts,
        boolean resizePending,
        boolean mayHaveConfiguration) {
    public static final ServerContainer UNKNOWN = new ServerContainer("", Optional.empty(), TlsFiles.NONE, false);

    public ServerContainer(String namespace, Optional<String> name, TlsFiles tls, boolean awaitsPeers) {
        this(namespace, name, tls, awaitsPeers, false, List.of(), false);
    }

    public ServerContainer(
            String namespace,
            Optional<String> name,
            TlsFiles tls,
            boolean awaitsPeers,
            boolean mayHaveData,
            List<VolumeMount> mounts,
            boolean resizePending) {
        this(namespace, name, tls, awaitsPeers, mayHaveData, mounts, resizePending, false);
    }

    ServerContainer with(TlsFiles files) {
        return new ServerContainer(
                namespace, name, files, awaitsPeers, mayHaveData, mounts, resizePending, mayHaveConfiguration);
    }

    /** Returns whether the container can write to a volume of any kind, including an emptyDir. */
    public boolean writesVolume() {
        return !mounts.isEmpty();
    }
}
