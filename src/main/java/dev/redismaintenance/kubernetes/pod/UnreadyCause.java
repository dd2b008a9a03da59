package dev.redismaintenance.kubernetes.pod;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Explains why a pod does not become ready, from what the scheduler and the kubelet report. */
public final class UnreadyCause {
    /** Reasons for waiting that belong to a normal start. */
    private static final Set<String> STARTING = Set.of("ContainerCreating", "PodInitializing");

    private UnreadyCause() {}

    public static Optional<String> of(Pod pod) {
        return Optional.ofNullable(pod.getStatus())
                .flatMap(status -> unscheduled(status)
                        .or(() -> Stream.concat(
                                        status.getInitContainerStatuses().stream(),
                                        status.getContainerStatuses().stream())
                                .flatMap(c -> of(c).stream())
                                .findFirst()));
    }

    public static Optional<String> of(ContainerStatus container) {
        return waiting(container).or(() -> ended(container));
    }

    static Optional<String> unscheduled(PodStatus status) {
        return status.getConditions().stream()
                .filter(c -> "PodScheduled".equals(c.getType()) && "False".equals(c.getStatus()))
                .findFirst()
                .map(c -> "not scheduled: " + text(c.getReason(), c.getMessage()));
    }

    private static Optional<String> waiting(ContainerStatus container) {
        return Optional.ofNullable(container.getState())
                .map(s -> s.getWaiting())
                .filter(w -> w.getReason() != null && !STARTING.contains(w.getReason()))
                .map(w -> "container " + container.getName() + " waits: " + text(w.getReason(), w.getMessage())
                        + lastExit(container));
    }

    private static String lastExit(ContainerStatus container) {
        return Optional.ofNullable(container.getLastState())
                .map(s -> s.getTerminated())
                .map(t -> "; it last ended with exit code " + t.getExitCode())
                .orElse("");
    }

    /** Describes a failed container. Its termination message is left out, because it may be confidential. */
    private static Optional<String> ended(ContainerStatus container) {
        return Optional.ofNullable(container.getState())
                .map(s -> s.getTerminated())
                .filter(t -> t.getExitCode() != null && t.getExitCode() != 0)
                .map(t -> "container " + container.getName() + " ended with "
                        + text("exit code " + t.getExitCode(), t.getReason()));
    }

    private static String text(String reason, String message) {
        return Stream.of(reason, message)
                .filter(Objects::nonNull)
                .filter(t -> !t.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
