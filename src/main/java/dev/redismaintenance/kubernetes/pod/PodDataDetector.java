package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.VolumeMount;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells whether the files of a pod may hold data of its Redis server. A volume that outlives the pod may always hold
 * data. A volume that was created with the pod holds data only if the server has been ready, which the kubelet records
 * in the condition ContainersReady.
 *
 * @param servers the containers that may run the Redis server
 * @param statuses the statuses of those containers
 * @param sidecarsReady whether all other containers are ready, so that ContainersReady reflects the server alone
 */
record PodDataDetector(Pod pod, List<Container> servers, List<ContainerStatus> statuses, boolean sidecarsReady) {

    /**
     * How long a container without a probe must have run before the operator assumes that Redis has stored data.
     * Without a probe, the kubelet reports a container as ready even if Redis rejects its arguments and exits at once.
     * The duration is an estimate.
     */
    private static final Duration SHORTEST_SERVICE = Duration.ofSeconds(10);

    /**
     * Returns whether Redis might have written data to an emptyDir or an ephemeral volume. Such data survives a restart
     * of the container, but is lost if the pod is deleted. Beside a lasting volume, an emptyDir is mostly for temporary
     * files, so it stops counting once a restart has failed.
     */
    boolean restartsWithData(Optional<Instant> runningSince) {
        return writable().anyMatch(PodDataDetector::endsWithPod)
                && (servedInPresentRun(runningSince) || servedInLastRun() || (!outlastsPod() && hasPassedProbe()));
    }

    /**
     * Returns whether any file of the pod might hold Redis data. That is so in three cases: Redis can write to a volume
     * that outlives the pod; it can write to any volume, and the pod has ever been ready; or the running container has
     * been ready, and so can have data in its own file system.
     */
    boolean mayExist(Optional<Instant> runningSince) {
        boolean served = !isUnreadySince(podStart());
        return outlastsPod()
                || servedInPresentRun(runningSince)
                || (served && writable().findAny().isPresent());
    }

    /** Returns where these containers can write to a volume. */
    static List<VolumeMount> mounts(Pod pod, List<Container> servers) {
        return new PodDataDetector(pod, servers, List.of(), false)
                .writable()
                .flatMap(volume -> servers.stream()
                        .flatMap(container -> container.getVolumeMounts().stream())
                        .filter(mount -> mount.getName().equals(volume.getName()))
                        .map(mount -> new VolumeMount(
                                mount.getMountPath(),
                                filesOf(volume),
                                Optional.ofNullable(volume.getPersistentVolumeClaim())
                                        .map(PersistentVolumeClaimVolumeSource::getClaimName))))
                .toList();
    }

    private static VolumeMount.Files filesOf(Volume volume) {
        if (endsWithPod(volume)) {
            return VolumeMount.Files.END_WITH_POD;
        }
        return volume.getHostPath() == null ? VolumeMount.Files.FOLLOW_POD : VolumeMount.Files.STAY_ON_WORKER;
    }

    boolean outlastsPod() {
        return writable().anyMatch(volume -> !endsWithPod(volume));
    }

    /**
     * Returns whether the running container might have been ready since it started. Running alone does not show that
     * Redis has data, because a start script can run without ever starting Redis.
     */
    private boolean servedInPresentRun(Optional<Instant> runningSince) {
        return runningSince.isPresent() && !isUnreadySince(runningSince);
    }

    /**
     * Returns whether Redis might have served clients before its container last exited. A start time of 1970-01-01 is
     * ignored, because it marks a container that could not be started.
     */
    private boolean servedInLastRun() {
        return statuses.stream()
                .flatMap(status -> lastRun(status).stream())
                .filter(run -> run.getStartedAt() != null && run.getFinishedAt() != null)
                .filter(run -> !Instant.parse(run.getStartedAt()).equals(Instant.EPOCH))
                .anyMatch(run -> served(Instant.parse(run.getStartedAt()), Instant.parse(run.getFinishedAt())));
    }

    private boolean hasPassedProbe() {
        return hasProbe() && sidecarsReady && !isUnreadySince(podStart());
    }

    private boolean served(Instant start, Instant end) {
        boolean probed = hasProbe() && sidecarsReady;
        return !isUnreadySince(Optional.of(start))
                && (probed || Duration.between(start, end).compareTo(SHORTEST_SERVICE) >= 0);
    }

    private static Optional<ContainerStateTerminated> lastRun(ContainerStatus status) {
        return Stream.of(status.getState(), status.getLastState())
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(Objects::nonNull)
                .findFirst();
    }

    /**
     * Returns the pod's start time, which shows whether the pod was ever ready. If it never was, ContainersReady has
     * been false since this time or earlier, because the kubelet sets the first conditions before the start time
     * ({@code updateStatusInternal} in status_manager.go).
     */
    private Optional<Instant> podStart() {
        return Optional.ofNullable(pod.getStatus().getStartTime()).map(Instant::parse);
    }

    private boolean isUnreadySince(Optional<Instant> time) {
        return sidecarsReady
                && time.isPresent()
                && pod.getStatus().getConditions().stream()
                        .filter(c -> "ContainersReady".equals(c.getType()) && "False".equals(c.getStatus()))
                        .anyMatch(c -> c.getLastTransitionTime() != null
                                && !Instant.parse(c.getLastTransitionTime()).isAfter(time.get()));
    }

    private boolean hasProbe() {
        return servers.stream().anyMatch(c -> c.getReadinessProbe() != null || c.getStartupProbe() != null);
    }

    /** Returns the volumes to which Redis can write. To be safe, that includes volumes of an unknown type. */
    private Stream<Volume> writable() {
        Set<String> mounted = servers.stream()
                .flatMap(container -> container.getVolumeMounts().stream())
                .filter(mount -> !Boolean.TRUE.equals(mount.getReadOnly()))
                .map(mount -> mount.getName())
                .collect(Collectors.toSet());
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> mounted.contains(volume.getName()))
                .filter(v -> Stream.of(
                                v.getConfigMap(), v.getSecret(), v.getProjected(), v.getDownwardAPI(), v.getImage())
                        .allMatch(Objects::isNull));
    }

    private static boolean endsWithPod(Volume volume) {
        return volume.getEmptyDir() != null || volume.getEphemeral() != null;
    }
}
