package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * A volume to which a server can write.
 *
 * @param path the directory in the server's container
 * @param followsPod whether the pod's successor finds the files. An emptyDir, an ephemeral volume and a hostPath are
 *     certain to last only across restarts of the container
 * @param claim the name of the volume's PersistentVolumeClaim, if it has one
 */
public record VolumeMount(String path, boolean followsPod, Optional<String> claim) {

    public boolean contains(String directory) {
        return withSlash(directory).startsWith(withSlash(path));
    }

    private static String withSlash(String directory) {
        return directory.endsWith("/") ? directory : directory + "/";
    }
}
