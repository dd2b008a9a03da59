package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Volume;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of the server's container, independent of the pod's other containers.
 *
 * <p>A pod's phase and Ready condition are those of its worst container. If the image of an exporter is missing, the pod is Pending
 * although its server works. So the status of the server's own container counts, if the spec shows which one that is ({@link
 * ListeningReader#servers}).
 *
 * @param started  whether the container has run, and is restarted when it ends
 * @param runningSince empty while the container does not run
 * @param sideCars the other containers that are not ready while the server is; empty if the server's container is unknown
 * @param restartsWithData the container mounts an emptyDir, and its server may have served in the present or the last run
 */
record ServerStatus(boolean started, Optional<Instant> runningSince, List<String> sideCars, boolean restartsWithData) {

    /** A server that ends sooner crashes at its start, so its next restart brings no data back either. The time is an estimate. */
    private static final Duration SHORTEST_SERVICE = Duration.ofSeconds(10);

    private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");
    /** The restart policy of an init container that keeps running as a sidecar. */
    private static final String ALWAYS = "Always";

    static ServerStatus of(Pod pod) {
        Optional<PodStatus> status = Optional.ofNullable(pod.getStatus());
        if (status.isEmpty()
                || TERMINAL_PHASES.contains(Objects.toString(status.get().getPhase(), ""))) {
            return new ServerStatus(false, Optional.empty(), List.of(), false);
        }
        List<Container> all = pod.getSpec().getContainers();
        List<Container> servers = ListeningReader.servers(all);
        Set<String> names = (servers.isEmpty() ? all : servers)
                .stream().map(Container::getName).collect(Collectors.toSet());
        List<ContainerStatus> statuses = status.get().getContainerStatuses().stream()
                .filter(c -> names.contains(c.getName()))
                .toList();
        boolean started = statuses.isEmpty()
                ? "Running".equals(status.get().getPhase())
                : statuses.stream().anyMatch(ServerStatus::hasRun);
        boolean ready = servers.size() == 1 && statuses.stream().anyMatch(ServerStatus::isReady);
        Optional<Instant> since =
                statuses.stream().flatMap(c -> runningSince(c).stream()).min(Comparator.naturalOrder());
        boolean served = statuses.stream().anyMatch(ServerStatus::hasServed)
                || since.filter(start -> mayHaveBeenReady(pod, names, start)).isPresent();
        return new ServerStatus(
                started, since, ready ? unreadySidecars(pod, names) : List.of(), served && mountsEmptyDir(pod, names));
    }

    /** A script can keep the container running without its server. Only the pod's condition shows that it has never been ready. */
    private static boolean mayHaveBeenReady(Pod pod, Set<String> server, Instant start) {
        boolean unreadySinceStart = pod.getStatus().getConditions().stream()
                .filter(c -> "ContainersReady".equals(c.getType()) && "False".equals(c.getStatus()))
                .anyMatch(c -> c.getLastTransitionTime() != null
                        && !Instant.parse(c.getLastTransitionTime()).isAfter(start));
        return !unreadySinceStart || !unreadySidecars(pod, server).isEmpty();
    }

    /** A container that could not be started has the epoch as its start. */
    private static boolean hasServed(ContainerStatus c) {
        return Stream.of(c.getState(), c.getLastState())
                .filter(Objects::nonNull)
                .map(ContainerState::getTerminated)
                .filter(Objects::nonNull)
                .findFirst()
                .filter(run -> run.getStartedAt() != null && run.getFinishedAt() != null)
                .filter(run -> !Instant.parse(run.getStartedAt()).equals(Instant.EPOCH))
                .map(run -> Duration.between(Instant.parse(run.getStartedAt()), Instant.parse(run.getFinishedAt())))
                .filter(lasted -> lasted.compareTo(SHORTEST_SERVICE) >= 0)
                .isPresent();
    }

    private static boolean mountsEmptyDir(Pod pod, Set<String> server) {
        Set<String> emptyDirs = pod.getSpec().getVolumes().stream()
                .filter(volume -> volume.getEmptyDir() != null)
                .map(Volume::getName)
                .collect(Collectors.toSet());
        return pod.getSpec().getContainers().stream()
                .filter(container -> server.contains(container.getName()))
                .flatMap(container -> container.getVolumeMounts().stream())
                .anyMatch(mount -> emptyDirs.contains(mount.getName()));
    }

    private static Optional<Instant> runningSince(ContainerStatus c) {
        return Optional.ofNullable(c.getState())
                .map(ContainerState::getRunning)
                .map(ContainerStateRunning::getStartedAt)
                .map(Instant::parse);
    }

    /** A container has an id from its first start on, also while it waits for the next one. */
    private static boolean hasRun(ContainerStatus c) {
        boolean runs = c.getState() != null && c.getState().getRunning() != null;
        return runs || (c.getContainerID() != null && !c.getContainerID().isEmpty());
    }

    private static boolean isReady(ContainerStatus c) {
        return Boolean.TRUE.equals(c.getReady());
    }

    private static List<String> unreadySidecars(Pod pod, Set<String> server) {
        Set<String> sidecars = pod.getSpec().getInitContainers().stream()
                .filter(c -> ALWAYS.equals(c.getRestartPolicy()))
                .map(Container::getName)
                .collect(Collectors.toSet());
        return Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream().filter(c -> sidecars.contains(c.getName())),
                        pod.getStatus().getContainerStatuses().stream().filter(c -> !server.contains(c.getName())))
                .filter(c -> !isReady(c))
                .map(ContainerStatus::getName)
                .toList();
    }
}
