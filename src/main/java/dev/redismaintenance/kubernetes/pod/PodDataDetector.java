package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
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
     * A run that no probe has checked counts as having served only if it lasted this long. Without a probe, the kubelet
     * reports a container as ready even if the server rejects its arguments and exits. The duration is an estimate.
     */
    private static final Duration SHORTEST_SERVICE = Duration.ofSeconds(10);

    /** Returns whether the next start of the server may find data that a deletion of the pod would lose. */
    boolean restartsWithData(Optional<Instant> runningSince) {
        return writable().anyMatch(PodDataDetector::endsWithPod)
                && (servedInPresentRun(runningSince) || servedInLastRun());
    }

    /**
     * Returns whether any file of the pod may hold data. A writable volume counts if the pod has ever been ready,
     * because the status describes only the container's last run. A running container that has been ready counts even
     * without a volume, because it still has the files that the server has written outside of volumes.
     */
    boolean mayExist(Optional<Instant> runningSince) {
        boolean served = !isUnreadySince(podStart());
        return outlastsPod()
                || servedInPresentRun(runningSince)
                || (served && writable().findAny().isPresent());
    }

    static boolean writesVolume(Pod pod, List<Container> servers) {
        return new PodDataDetector(pod, servers, List.of(), false)
                .writable()
                .findAny()
                .isPresent();
    }

    boolean outlastsPod() {
        return writable().anyMatch(volume -> !endsWithPod(volume));
    }

    /** A running container is no proof that Redis has served, because a script can run without starting the server. */
    private boolean servedInPresentRun(Optional<Instant> runningSince) {
        return runningSince.isPresent() && !isUnreadySince(runningSince);
    }

    /** Ignores a run that started at the epoch, which is the start time of a container that could not be started. */
    private boolean servedInLastRun() {
        return statuses.stream()
                .flatMap(status -> lastRun(status).stream())
                .filter(run -> run.getStartedAt() != null && run.getFinishedAt() != null)
                .filter(run -> !Instant.parse(run.getStartedAt()).equals(Instant.EPOCH))
                .anyMatch(run -> served(Instant.parse(run.getStartedAt()), Instant.parse(run.getFinishedAt())));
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
     * The kubelet sets the start time after the pod's first conditions ({@code updateStatusInternal} in
     * status_manager.go). So a pod that was never ready has been unready since that time or earlier.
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

    /** A kind of volume that is unknown here counts as writable. */
    private Stream<Volume> writable() {
        Set<String> mounted = servers.stream()
                .flatMap(container -> container.getVolumeMounts().stream())
                .filter(mount -> !Boolean.TRUE.equals(mount.getReadOnly()))
                .map(VolumeMount::getName)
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
