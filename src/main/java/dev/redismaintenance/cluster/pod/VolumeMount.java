package dev.redismaintenance.cluster.pod;

import java.util.Optional;

/**
 * A volume to which a server can write.
 *
 * @param path the directory in the server's container
 * @param claim the name of the volume's PersistentVolumeClaim, if it has one
 */
public record VolumeMount(String path, Files files, Optional<String> claim) {

    /** What becomes of the files when the pod is deleted. All volumes keep them across restarts of the container. */
    public enum Files {
        /** The volume is an emptyDir or an ephemeral volume. */
        END_WITH_POD,
        /** The volume is a hostPath, so the pod's successor finds the files only on the same worker. */
        STAY_ON_WORKER,
        FOLLOW_POD
    }

    /** Returns whether the pod's successor is certain to find the files. */
    public boolean followsPod() {
        return files == Files.FOLLOW_POD;
    }

    public boolean contains(String directory) {
        return withSlash(directory).startsWith(withSlash(path));
    }

    private static String withSlash(String directory) {
        return directory.endsWith("/") ? directory : directory + "/";
    }
}
