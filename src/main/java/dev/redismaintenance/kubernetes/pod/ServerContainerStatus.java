package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateRunning;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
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
 * <p>A pod's phase and Ready condition are those of its worst container. If the image of an exporter is missing, the
 * pod is Pending although its server works. So the status of the server's own container counts, if the spec shows which
 * one that is ({@link ListeningReader#servers}).
 *
 * @param started whether the container has run, and is restarted when it ends
 * @param runningSince empty while the container does not run
 * @param sideCars the other containers that are not ready while the server is; empty if the server's container is
 *     unknown
 * @param restartsWithData whether the container mounts an emptyDir or an ephemeral volume, and its server may have
 *     stored data there
 * @param mayHaveData whether the files of the container may hold data of its server
 */
record ServerContainerStatus(
        boolean started,
        Optional<Instant> runningSince,
        List<String> sideCars,
        boolean restartsWithData,
        boolean mayHaveData) {

    private static final Set<String> TERMINAL_PHASES = Set.of("Succeeded", "Failed");
    /** The restart policy of an init container that keeps running as a sidecar. */
    private static final String ALWAYS = "Always";

    static ServerContainerStatus of(Pod pod) {
        Optional<PodStatus> status = Optional.ofNullable(pod.getStatus());
        List<Container> all = pod.getSpec().getContainers();
        List<Container> servers = ListeningReader.servers(all);
        if (status.isEmpty()
                || TERMINAL_PHASES.contains(Objects.toString(status.get().getPhase(), ""))) {
            boolean lasting = new PodDataDetector(pod, all, List.of(), false).outlastsPod();
            return new ServerContainerStatus(false, Optional.empty(), List.of(), false, lasting);
        }
        Set<String> names = (servers.isEmpty() ? all : servers)
                .stream().map(Container::getName).collect(Collectors.toSet());
        List<ContainerStatus> statuses = status.get().getContainerStatuses().stream()
                .filter(c -> names.contains(c.getName()))
                .toList();
        boolean started = statuses.isEmpty()
                ? "Running".equals(status.get().getPhase())
                : statuses.stream().anyMatch(ServerContainerStatus::hasRun);
        boolean ready = servers.size() == 1 && statuses.stream().anyMatch(ServerContainerStatus::isReady);
        Optional<Instant> since =
                statuses.stream().flatMap(c -> runningSince(c).stream()).min(Comparator.naturalOrder());
        List<String> unready = unreadySidecars(pod, names);
        PodDataDetector data = new PodDataDetector(pod, servers.isEmpty() ? all : servers, statuses, unready.isEmpty());
        return new ServerContainerStatus(
                started, since, ready ? unready : List.of(), data.restartsWithData(since), data.mayExist(since));
    }

    private static Optional<Instant> runningSince(ContainerStatus c) {
        return Optional.ofNullable(c.getState())
                .map(ContainerState::getRunning)
                .map(ContainerStateRunning::getStartedAt)
                .map(Instant::parse);
    }

    /** A container has an ID from its first start on, and keeps the ID while it waits for a restart. */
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
