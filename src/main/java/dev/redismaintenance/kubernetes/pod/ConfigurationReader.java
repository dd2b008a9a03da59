package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.Listener;
import dev.redismaintenance.cluster.pod.Listening;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Finds the password, the port and the TLS files in the configuration files of a pod's server. It follows the init
 * containers, and then the server's own container. Other containers do not count.
 *
 * <p>Only objects that these containers mount or take variables from are read. A value of an init container counts only
 * if it is written to a volume that the server's container mounts. So a pod never learns anything new from the result.
 */
public final class ConfigurationReader {
    /** Each wrong password adds an entry to the server's ACL log. */
    private static final int MOST_PASSWORDS = 3;

    private static final List<String> TLS_PATHS = List.of(
            "tls-ca-cert-file",
            "tls-ca-cert-dir",
            "tls-cert-file",
            "tls-key-file",
            "tls-client-cert-file",
            "tls-client-key-file");
    private static final List<String> PASSPHRASES = List.of("tls-key-file-pass", "tls-client-key-file-pass");

    /** @param source the object and the key that have the password, in words */
    public record Password(String value, String source) {
        @Override
        public String toString() {
            return "Password[" + source + "]";
        }
    }

    /** The configuration exceeds a limit. The message names the limit, and quotes nothing. */
    public static final class TooLarge extends Exception {
        private static final long serialVersionUID = 1L;

        TooLarge(ReadingLimits.Exceeded cause) {
            super(cause.getMessage(), cause);
        }
    }

    private final PodSpec pod;
    private final Container server;
    private final ObjectValues values;
    private final ReadingLimits limits = new ReadingLimits();
    private final Map<MountResolver.Place, String> inVolumes = new HashMap<>();
    private final List<ServerConfiguration> starts = new ArrayList<>();
    private final ContainerFiles files;

    private ConfigurationReader(PodSpec pod, Container server, ReferencedObjects objects) {
        this.pod = pod;
        this.server = server;
        this.values = new ObjectValues(objects);
        this.files = filesOf(server);
    }

    /** Returns the passwords that the default user may have, the likeliest first. */
    public static List<Password> passwords(PodSpec pod, ReferencedObjects objects) throws TooLarge {
        return read(pod, objects, ConfigurationReader::passwords).orElse(List.of());
    }

    /** Returns where the server listens. Returns empty unless the pod's command leads to a configuration file, and a port is set. */
    public static Optional<Listener> listener(PodSpec pod, ReferencedObjects objects) throws TooLarge {
        return read(pod, objects, ConfigurationReader::listener).flatMap(found -> found);
    }

    private static <T> Optional<T> read(PodSpec pod, ReferencedObjects objects, Function<ConfigurationReader, T> result)
            throws TooLarge {
        try {
            return ServerContainerReader.container(pod)
                    .map(server -> new ConfigurationReader(pod, server, objects).followed())
                    .map(result);
        } catch (ReadingLimits.Exceeded e) {
            throw new TooLarge(e);
        }
    }

    private ConfigurationReader followed() {
        pod.getInitContainers().forEach(init -> follow(init, filesOf(init), (arguments, input) -> {}));
        follow(
                server,
                files,
                (arguments, input) -> Optional.of(ServerConfiguration.of(arguments, input, files, limits))
                        .filter(ServerConfiguration::hasFile)
                        .ifPresent(starts::add));
        return this;
    }

    private ContainerFiles filesOf(Container container) {
        return new ContainerFiles(new MountResolver(pod, container), values, limits, inVolumes);
    }

    private void follow(Container container, ContainerFiles its, BiConsumer<List<String>, String> started) {
        new StartScript(new ContainerEnvironment(container, values, limits), its, limits, started).follow();
    }

    private List<Password> passwords() {
        List<String> found =
                starts.stream().flatMap(start -> start.passwords().stream()).toList();
        return (found.isEmpty() ? guessed() : found.stream())
                .distinct()
                .limit(MOST_PASSWORDS)
                .map(password -> new Password(password, sourceOf(password)))
                .toList();
    }

    /** A script in the image can choose or merge the files, as Bitnami's does. Then each file with a usual name counts. */
    private Stream<String> guessed() {
        return files.below("/").stream()
                .filter(file -> ContainerFiles.nameOf(file).matches("(?!.*sentinel).*\\.conf"))
                .flatMap(file -> ServerConfiguration.of(List.of(file), "", files, limits).passwords().stream());
    }

    private String sourceOf(String password) {
        return Stream.concat(
                        values.used().entrySet().stream()
                                .filter(read -> ServerConfiguration.sets(read.getValue(), password)),
                        values.used().entrySet().stream()
                                .filter(read -> read.getValue().strip().equals(password.strip())))
                .map(read -> read.getKey().toString())
                .findFirst()
                .orElse("a start script");
    }

    private Optional<Listener> listener() {
        return starts.stream()
                .filter(start -> start.setting("port")
                        .or(() -> start.setting("tls-port"))
                        .isPresent())
                .map(this::listener)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Hands the settings to the readers of the container's arguments, so that both are judged by the same rules. */
    private Optional<Listener> listener(ServerConfiguration start) {
        List<String> words =
                new ArrayList<>(List.of("--port", start.setting("port").orElse("6379")));
        Stream.of("tls-port", "tls-cluster")
                .forEach(name -> start.setting(name)
                        .ifPresent(value -> words.addAll(List.of("--" + name, value.toLowerCase(Locale.ROOT)))));
        // Messages name these paths. A path that leads to no file could be any text, even a password.
        TLS_PATHS.forEach(name -> start.setting(name)
                .map(files::absolute)
                .filter(files::isMounted)
                .ifPresent(path -> words.addAll(List.of("--" + name, path))));
        PASSPHRASES.stream()
                .filter(name -> start.setting(name).isPresent())
                .forEach(name -> words.addAll(List.of("--" + name, "set")));
        Listening listening = ListeningReader.read(server, words);
        return listening
                .port()
                .map(port -> new Listener(port, listening.tls(), ServerContainerReader.tls(pod, server, words)));
    }
}
