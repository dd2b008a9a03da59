package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.TlsFiles;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the Secret and the key from which a file in a container is mounted. */
record SecretMountResolver(PodSpec pod, Container container) {
    /**
     * Returns the Secret keys that may provide the file. There are several candidates only if a projected volume mounts
     * several Secrets without listing their items.
     */
    List<PasswordSource> at(String file, String usedAs) {
        if (!file.startsWith("/")) {
            return List.of();
        }
        List<String> path = segments(file);
        // The mount with the longest path hides the other mounts, even if its volume is not a Secret.
        Optional<VolumeMount> innermost = container.getVolumeMounts().stream()
                .filter(mount -> startsWith(path, segments(mount.getMountPath())))
                .max(Comparator.comparingInt(
                        mount -> segments(mount.getMountPath()).size()));
        return innermost.filter(mount -> segments(mount.getSubPathExpr()).isEmpty()).stream()
                .flatMap(mount -> pod.getVolumes().stream()
                        .filter(volume -> volume.getName().equals(mount.getName()))
                        .flatMap(volume -> in(volume, inVolume(mount, path), usedAs)))
                .toList();
    }

    /** Returns the Secret keys that may provide the files of a directory of CA certificates with hashed file names. */
    List<PasswordSource> hashedIn(String directory) {
        Stream<KeyToPath> items = pod.getVolumes().stream()
                .flatMap(volume -> Stream.concat(
                        Stream.ofNullable(volume.getSecret()).flatMap(secret -> secret.getItems().stream()),
                        Stream.ofNullable(volume.getProjected())
                                .flatMap(projected -> projected.getSources().stream())
                                .flatMap(source -> Stream.ofNullable(source.getSecret()))
                                .flatMap(secret -> secret.getItems().stream())));
        Stream<String> names = items.flatMap(item -> segments(item.getPath()).stream())
                .filter(TlsFiles.HASHED_NAME.asMatchPredicate());
        return Stream.concat(Stream.of(TlsFiles.HASHED_KEYS), names)
                .distinct()
                .flatMap(name -> at(directory + "/" + name, directory).stream())
                .toList();
    }

    private static List<String> inVolume(VolumeMount mount, List<String> path) {
        Stream<String> below = path.stream().skip(segments(mount.getMountPath()).size());
        return Stream.concat(segments(mount.getSubPath()).stream(), below).toList();
    }

    private static Stream<PasswordSource> in(Volume volume, List<String> path, String usedAs) {
        if (volume.getSecret() != null) {
            return key(volume.getSecret().getSecretName(), volume.getSecret().getItems(), path).stream()
                    .map(key -> new PasswordSource(usedAs, volume.getSecret().getSecretName(), key, true));
        }
        return Stream.ofNullable(volume.getProjected())
                .flatMap(projected -> projected.getSources().stream())
                .map(VolumeProjection::getSecret)
                .filter(Objects::nonNull)
                .flatMap(secret -> key(secret.getName(), secret.getItems(), path).stream()
                        .map(key -> new PasswordSource(
                                usedAs,
                                secret.getName(),
                                key,
                                !secret.getItems().isEmpty())))
                .sorted(Comparator.comparing(source -> !source.certain()));
    }

    /**
     * Returns the Secret key for a path in a volume. A volume with {@code items} has only the listed files. A volume
     * without {@code items} has one file for each key of the Secret.
     */
    private static Optional<String> key(String secret, List<KeyToPath> items, List<String> path) {
        if (secret == null || secret.isEmpty()) {
            return Optional.empty();
        }
        if (items.isEmpty()) {
            return path.size() == 1 ? Optional.of(path.get(0)) : Optional.empty();
        }
        return items.stream()
                .filter(item -> segments(item.getPath()).equals(path))
                .map(KeyToPath::getKey)
                .findFirst();
    }

    private static boolean startsWith(List<String> path, List<String> folder) {
        return path.size() >= folder.size() && path.subList(0, folder.size()).equals(folder);
    }

    private static List<String> segments(String path) {
        return Stream.ofNullable(path)
                .flatMap(text -> Stream.of(text.split("/")))
                .filter(segment -> !segment.isEmpty() && !segment.equals("."))
                .toList();
    }
}
