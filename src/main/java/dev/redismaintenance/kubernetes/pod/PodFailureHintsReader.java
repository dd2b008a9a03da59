package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.kubernetes.PodFailureHints.Login;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.EnvFromSource;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads {@link PodFailureHints} from a pod. Only the failures of init containers and of containers that may be the server count,
 * because other containers do not keep the server from answering. Secrets are named, but not read.
 */
public final class PodFailureHintsReader {
    private static final String CRASH_LOOP = "CrashLoopBackOff";
    /**
     * A crash within this time counts as part of a crash loop. The kubelet waits at most five minutes before it
     * restarts a container.
     */
    private static final Duration RECENT = Duration.ofMinutes(10);

    private static final Pattern PASSWORD = Pattern.compile("(?i).*(?:pass|_auth).*");
    private static final Pattern CERTIFICATES = Pattern.compile("(?i)tls|ssl|cert");
    private static final String FILE = "_FILE";
    /** The sidecars of Istio, Linkerd, Kuma and Consul, and the usual names of a plain Envoy. */
    private static final Set<String> MESHES =
            Set.of("istio-proxy", "linkerd-proxy", "kuma-sidecar", "consul-dataplane", "envoy", "envoy-sidecar");

    private final Pod pod;
    private final List<Container> servers;
    private final Instant now;

    private PodFailureHintsReader(Pod pod, Instant now) {
        this.pod = pod;
        List<Container> likely = ListeningReader.servers(pod.getSpec().getContainers());
        this.servers = likely.isEmpty() ? pod.getSpec().getContainers() : likely;
        this.now = now;
    }

    public static PodFailureHints read(Pod pod, Instant now) {
        PodFailureHintsReader reader = new PodFailureHintsReader(pod, now);
        Optional<PodStatus> status = Optional.ofNullable(pod.getStatus());
        return new PodFailureHints(
                status.flatMap(reader::failing),
                status.flatMap(UnreadyCause::unscheduled),
                reader.password(),
                reader.mesh(),
                reader.tlsSecret());
    }

    private Optional<String> failing(PodStatus status) {
        Stream<ContainerStatus> init = status.getInitContainerStatuses().stream();
        Stream<ContainerStatus> server = status.getContainerStatuses().stream()
                .filter(c -> servers.stream().anyMatch(s -> s.getName().equals(c.getName())));
        Optional<String> why = Stream.concat(init, server)
                .flatMap(c -> UnreadyCause.of(c).or(() -> recentCrash(c)).map(text -> text + "; " + advice(c)).stream())
                .findFirst();
        return why.or(() -> evicted(status))
                .map(text -> "pod " + pod.getMetadata().getName() + ": " + text);
    }

    /** Describes a container that runs between two crashes. An old crash is ignored, because it does not explain the present fault. */
    private Optional<String> recentCrash(ContainerStatus c) {
        return Optional.ofNullable(c.getLastState())
                .map(ContainerState::getTerminated)
                .filter(t -> !Boolean.TRUE.equals(c.getReady()) && t.getExitCode() != 0 && t.getFinishedAt() != null)
                .filter(t ->
                        Duration.between(Instant.parse(t.getFinishedAt()), now).compareTo(RECENT) < 0)
                .map(t -> "container " + c.getName() + " has just ended with exit code " + t.getExitCode()
                        + " and was restarted");
    }

    private String advice(ContainerStatus c) {
        String where = " -n " + pod.getMetadata().getNamespace() + " "
                + pod.getMetadata().getName();
        ContainerState state = Optional.ofNullable(c.getState()).orElseGet(ContainerState::new);
        boolean hasRun = state.getWaiting() == null
                || CRASH_LOOP.equals(state.getWaiting().getReason());
        return hasRun
                ? "its log says why: kubectl logs" + where + " -c " + c.getName()
                        + (state.getRunning() == null ? "" : " --previous")
                : "fix what it names; kubectl describe pod" + where + " has the details";
    }

    /** Describes a pod that has failed for good, for example after an eviction by the kubelet. */
    private static Optional<String> evicted(PodStatus status) {
        return Optional.of(status)
                .filter(s -> "Failed".equals(s.getPhase()) && s.getReason() != null)
                .map(s -> s.getReason() + (s.getMessage() == null ? "" : ", " + s.getMessage())
                        + "; delete it, so that it is recreated");
    }

    /**
     * Returns the first Secret from which a container reads a password. The Redis containers are searched first. The
     * other containers are searched too, because exporters and other sidecars also log in to the server.
     */
    private Optional<Login> password() {
        return Stream.concat(servers.stream(), pod.getSpec().getContainers().stream())
                .flatMap(this::logins)
                .findFirst();
    }

    private Stream<Login> logins(Container container) {
        Stream<Login> named = container.getEnv().stream()
                .filter(e -> PASSWORD.matcher(e.getName()).matches())
                .flatMap(e -> Stream.concat(secretKeyRef(e).stream(), file(container, e).stream()));
        Stream<Login> fromSecret = container.getEnvFrom().stream()
                .map(EnvFromSource::getSecretRef)
                .filter(ref -> ref != null && ref.getName() != null)
                .map(ref -> new Login("its environment", ref.getName(), Optional.empty()));
        return Stream.concat(named, fromSecret);
    }

    private static Optional<Login> secretKeyRef(EnvVar variable) {
        return Optional.ofNullable(variable.getValueFrom())
                .map(EnvVarSource::getSecretKeyRef)
                .filter(ref -> ref.getName() != null)
                .map(ref -> new Login(variable.getName(), ref.getName(), Optional.ofNullable(ref.getKey())));
    }

    /** Returns the Secret that is mounted at the path in a {@code *_FILE} variable. */
    private Optional<Login> file(Container container, EnvVar variable) {
        String path = Optional.ofNullable(variable.getValue())
                .filter(value -> variable.getName().endsWith(FILE))
                .orElse("");
        return new SecretMountResolver(pod.getSpec(), container)
                .at(path, variable.getName()).stream()
                        .map(source -> new Login(source.usedAs(), source.secret(), Optional.of(source.key())))
                        .findFirst();
    }

    private Optional<String> mesh() {
        return Stream.concat(pod.getSpec().getContainers().stream(), pod.getSpec().getInitContainers().stream())
                .map(Container::getName)
                .filter(MESHES::contains)
                .findFirst();
    }

    private Optional<String> tlsSecret() {
        Set<String> mounted = servers.stream()
                .flatMap(c -> c.getVolumeMounts().stream())
                .map(VolumeMount::getName)
                .collect(Collectors.toSet());
        boolean named = !ServerContainerReader.read(pod, ServerContainerStatus.of(pod))
                .tls()
                .secrets()
                .isEmpty();
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> !named && mounted.contains(volume.getName()) && volume.getSecret() != null)
                .filter(volume -> CERTIFICATES
                        .matcher(volume.getName() + " " + volume.getSecret().getSecretName())
                        .find())
                .flatMap(volume -> Stream.ofNullable(volume.getSecret().getSecretName()))
                .findFirst();
    }
}
