package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.ImmutablePodSpec;
import dev.redismaintenance.cluster.pod.ImmutablePodSpec.SecretKey;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the {@link ImmutablePodSpec} of a pod. */
public final class ImmutablePodSpecReader {
    private static final int CUSTOMARY_PORT = 6379;
    private static final List<String> PRODUCTS = List.of("redis", "valkey");

    private ImmutablePodSpecReader() {}

    public static ImmutablePodSpec read(PodSpec pod) {
        return new ImmutablePodSpec(
                Stream.concat(pod.getContainers().stream(), pod.getInitContainers().stream())
                        .flatMap(container -> Stream.concat(inVariables(container), inMounts(container, pod)))
                        .collect(Collectors.toSet()),
                pod.getContainers().stream().anyMatch(ImmutablePodSpecReader::runsServer));
    }

    /**
     * Returns whether the container has the command or the port of a Redis server. In the command, the name of the
     * product alone does not count, because the arguments of clients often contain it too.
     */
    public static boolean runsServer(Container container) {
        return Stream.concat(container.getCommand().stream(), container.getArgs().stream())
                        .anyMatch(word -> namesProduct(word, "-server") || word.startsWith("--cluster-enabled"))
                || container.getPorts().stream()
                        .anyMatch(port -> Objects.equals(port.getContainerPort(), CUSTOMARY_PORT)
                                || namesProduct(port.getName(), ""));
    }

    /** Returns whether the text has "redis" or "valkey", followed by the suffix. */
    public static boolean namesProduct(String text, String suffix) {
        return text != null && PRODUCTS.stream().anyMatch(product -> text.contains(product + suffix));
    }

    private static Stream<SecretKey> inVariables(Container container) {
        return Stream.concat(
                container.getEnv().stream()
                        .flatMap(variable -> Stream.ofNullable(variable.getValueFrom()))
                        .flatMap(source -> Stream.ofNullable(source.getSecretKeyRef()))
                        .filter(reference -> reference.getKey() != null)
                        .map(reference -> new SecretKey(reference.getName(), Optional.of(reference.getKey()))),
                container.getEnvFrom().stream()
                        .flatMap(source -> Stream.ofNullable(source.getSecretRef()))
                        .map(reference -> new SecretKey(reference.getName(), Optional.empty())));
    }

    /** A mount with {@code subPathExpr} counts for nothing, because a label or an annotation can choose its path. */
    private static Stream<SecretKey> inMounts(Container container, PodSpec pod) {
        return container.getVolumeMounts().stream()
                .filter(mount ->
                        Objects.requireNonNullElse(mount.getSubPathExpr(), "").isEmpty())
                .flatMap(mount -> pod.getVolumes().stream()
                        .filter(volume -> volume.getName().equals(mount.getName()))
                        .flatMap(volume -> inVolume(volume, mount)));
    }

    private static Stream<SecretKey> inVolume(Volume volume, VolumeMount mount) {
        String subPath = Objects.requireNonNullElse(mount.getSubPath(), "");
        return Stream.concat(
                Stream.ofNullable(volume.getSecret())
                        .flatMap(secret -> below(subPath, secret.getSecretName(), secret.getItems())),
                Stream.ofNullable(volume.getProjected())
                        .flatMap(projected -> projected.getSources().stream())
                        .flatMap(source -> Stream.ofNullable(source.getSecret()))
                        .flatMap(secret -> below(subPath, secret.getName(), secret.getItems())));
    }

    private static Stream<SecretKey> below(String subPath, String secret, List<KeyToPath> items) {
        if (items.isEmpty()) {
            return Stream.of(new SecretKey(secret, Optional.of(subPath).filter(key -> !key.isEmpty())));
        }
        return items.stream()
                .filter(item -> subPath.isEmpty() || (item.getPath() + "/").startsWith(subPath + "/"))
                .map(item -> new SecretKey(secret, Optional.of(item.getKey())));
    }
}
