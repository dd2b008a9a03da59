package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How is the server in a pod, whatever becomes of the containers beside it?
 *
 * <p>The pod's phase and Ready are those of its worst container: where the image of an exporter is missing the pod is Pending, and its
 * server serves all the same. So the status of the server's own container counts, where the spec says plainly which one that is
 * ({@link ListeningReader#servers}).
 *
 * @param started  its container has run, and is started again when it ends
 * @param sideCars names of the others that are not ready while the server is; empty too where it is not known which one is the server
 */
record ServerStatus(boolean started, List<String> sideCars) {
    private static final Set<String> OVER = Set.of("Succeeded", "Failed");
    /** Of an init container that runs beside the others for as long as they do. */
    private static final String ALWAYS = "Always";

    static ServerStatus of(Pod pod) {
        Optional<PodStatus> status = Optional.ofNullable(pod.getStatus());
        if (status.isEmpty() || OVER.contains(Objects.toString(status.get().getPhase(), ""))) {
            return new ServerStatus(false, List.of());
        }
        List<Container> all = pod.getSpec().getContainers();
        List<Container> servers = ListeningReader.servers(all);
        Set<String> names = (servers.isEmpty() ? all : servers)
                .stream().map(Container::getName).collect(Collectors.toSet());
        List<ContainerStatus> theirs = status.get().getContainerStatuses().stream()
                .filter(c -> names.contains(c.getName()))
                .toList();
        boolean started = theirs.isEmpty()
                ? "Running".equals(status.get().getPhase())
                : theirs.stream().anyMatch(ServerStatus::hasRun);
        boolean ready = servers.size() == 1 && theirs.stream().anyMatch(ServerStatus::isReady);
        return new ServerStatus(started, ready ? others(pod, names) : List.of());
    }

    /** A container has an id from its first start on, also while it waits for the next one. */
    private static boolean hasRun(ContainerStatus c) {
        boolean runs = c.getState() != null && c.getState().getRunning() != null;
        return runs || (c.getContainerID() != null && !c.getContainerID().isEmpty());
    }

    private static boolean isReady(ContainerStatus c) {
        return Boolean.TRUE.equals(c.getReady());
    }

    private static List<String> others(Pod pod, Set<String> server) {
        Set<String> beside = pod.getSpec().getInitContainers().stream()
                .filter(c -> ALWAYS.equals(c.getRestartPolicy()))
                .map(Container::getName)
                .collect(Collectors.toSet());
        return Stream.concat(
                        pod.getStatus().getInitContainerStatuses().stream().filter(c -> beside.contains(c.getName())),
                        pod.getStatus().getContainerStatuses().stream().filter(c -> !server.contains(c.getName())))
                .filter(c -> !isReady(c))
                .map(ContainerStatus::getName)
                .toList();
    }
}
