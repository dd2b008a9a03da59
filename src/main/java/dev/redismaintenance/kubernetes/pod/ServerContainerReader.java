package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.ServerContainer;
import dev.redismaintenance.cluster.pod.TlsFiles;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the container that runs a pod's Redis server, and the server's TLS files. The paths of the files come from the
 * container's arguments, or else from the environment variables that Bitnami's charts, valkey-operator and the
 * redis-operator of OT-CONTAINER-KIT set. No Secret is read.
 */
final class ServerContainerReader {
    /** OT-CONTAINER-KIT has renamed its variable for the CA certificate, which was {@code REDIS_TLS_CA_KEY}. */
    private static final List<String> AUTHORITY =
            List.of("REDIS_TLS_CA_FILE", "VALKEY_TLS_CA_FILE", "REDIS_TLS_CA_CERT", "REDIS_TLS_CA_KEY");

    private static final List<String> CERTIFICATE =
            List.of("REDIS_TLS_CERT_FILE", "VALKEY_TLS_CERT_FILE", "REDIS_TLS_CERT");
    private static final List<String> KEY = List.of("REDIS_TLS_KEY_FILE", "VALKEY_TLS_KEY_FILE", "REDIS_TLS_CERT_KEY");
    private static final Pattern SHELL_VARIABLE = Pattern.compile("\\$\\{?(\\w+)}?");

    /**
     * This variable lists the host names of the cluster's nodes. The script of Bitnami's redis-cluster resolves all of
     * them before it starts the server ({@code redis_cluster_update_ips}).
     */
    private static final String PEERS = "REDIS_NODES";

    private final Container container;
    private final SecretMountResolver files;
    private final List<String> words;

    private ServerContainerReader(PodSpec pod, Container container, List<String> words) {
        this.container = container;
        this.files = new SecretMountResolver(pod, container);
        this.words = words;
    }

    static ServerContainer read(Pod pod, ServerContainerStatus status) {
        Optional<Container> server = container(pod.getSpec());
        return new ServerContainer(
                Objects.requireNonNullElse(pod.getMetadata().getNamespace(), ""),
                server.map(Container::getName),
                server.map(one -> tls(pod.getSpec(), one, ListeningReader.words(one)))
                        .orElse(TlsFiles.NONE),
                server.flatMap(one -> ListeningReader.variable(one, PEERS)).isPresent(),
                status.mayHaveData(),
                PodDataDetector.mounts(
                        pod, server.map(List::of).orElse(pod.getSpec().getContainers())),
                isResizePending(pod),
                server.filter(one -> mayHaveFile(pod.getSpec(), one)).isPresent());
    }

    /** Returns whether the pod may give its server a configuration file. The pod cache keeps only this. */
    static boolean mayHaveFile(PodSpec pod, Container server) {
        return Stream.concat(pod.getInitContainers().stream(), Stream.of(server))
                        .anyMatch(container -> new MountResolver(pod, container)
                                .objectMounts()
                                .findAny()
                                .isPresent())
                || pod.getInitContainers().stream()
                        .anyMatch(init -> ListeningReader.words(init).contains("requirepass"));
    }

    /** @param words the server's arguments */
    static TlsFiles tls(PodSpec pod, Container container, List<String> words) {
        return new ServerContainerReader(pod, container, words).tls();
    }

    /**
     * The kubelet repeats a deferred resize until the worker has room, but never an infeasible one. Before Kubernetes
     * 1.33, it reports that in {@code status.resize}.
     */
    private static boolean isResizePending(Pod pod) {
        PodStatus status = Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new);
        return "Deferred".equals(status.getResize())
                || status.getConditions().stream()
                        .filter(condition -> "True".equals(condition.getStatus()))
                        .anyMatch(condition -> "PodResizeInProgress".equals(condition.getType())
                                || ("PodResizePending".equals(condition.getType())
                                        && "Deferred".equals(condition.getReason())));
    }

    /** Returns the container of the Redis server, or empty if the spec does not show which container that is. */
    static Optional<Container> container(PodSpec pod) {
        List<Container> likely = ListeningReader.servers(pod.getContainers());
        // Sidecars often use the Redis image to get redis-cli, so the client port decides among several candidates.
        List<Container> servers = likely.size() > 1
                ? likely.stream().filter(ListeningReader::hasClientPort).toList()
                : likely;
        return servers.stream().findFirst().filter(only -> servers.size() == 1);
    }

    /**
     * Prefers {@code tls-client-cert-file} to {@code tls-cert-file}. If a server has a separate client certificate, its
     * server certificate may not be valid for client authentication, which the operator needs.
     */
    private TlsFiles tls() {
        return new TlsFiles(
                file(List.of("tls-ca-cert-file"), AUTHORITY),
                argument("tls-ca-cert-dir").findFirst().map(path -> new TlsFiles.File(path, files.hashedIn(path))),
                file(List.of("tls-client-cert-file", "tls-cert-file"), CERTIFICATE),
                file(List.of("tls-client-key-file", "tls-key-file"), KEY),
                Stream.of("tls-client-key-file-pass", "tls-key-file-pass")
                        .flatMap(this::argument)
                        .findAny()
                        .isPresent());
    }

    private Optional<TlsFiles.File> file(List<String> settings, List<String> variables) {
        return Stream.concat(
                        settings.stream().flatMap(this::argument),
                        variables.stream().flatMap(n -> ListeningReader.variable(container, n).stream()))
                .filter(path -> path.startsWith("/"))
                .findFirst()
                .map(path -> new TlsFiles.File(path, files.at(path, path)));
    }

    /**
     * Returns the values of a Redis setting in the container's command. The name also matches without the leading
     * dashes, because a start script may write the setting into a configuration file.
     */
    private Stream<String> argument(String setting) {
        return IntStream.range(1, words.size())
                .filter(i -> words.get(i - 1).equals("--" + setting)
                        || words.get(i - 1).equals(setting))
                .mapToObj(i -> SHELL_VARIABLE
                        .matcher(words.get(i))
                        .replaceAll(name -> Matcher.quoteReplacement(ListeningReader.variable(container, name.group(1))
                                .orElse(name.group()))));
    }
}
