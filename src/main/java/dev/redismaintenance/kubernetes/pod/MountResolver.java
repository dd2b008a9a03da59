package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Kind;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Name;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.ObjectKey;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the volume, and the key of a ConfigMap or Secret, from which a file in a container is mounted. */
record MountResolver(PodSpec pod, Container container) {
    /** The API server and the identity webhooks of clouds mount their tokens here, into nearly every pod. */
    private static final String TOKENS = "/var/run/secrets/";

    /** A path inside a volume. Containers that mount the volume share the file, whatever their mount paths are. */
    record Place(String volume, List<String> path) {}

    /** A ConfigMap or Secret in a volume. Without {@code items}, the volume has one file for each key. */
    record Source(Name object, List<KeyToPath> items) {
        Optional<ObjectKey> keyAt(List<String> path) {
            if (items.isEmpty()) {
                return path.size() == 1 ? Optional.of(new ObjectKey(object, path.getFirst(), false)) : Optional.empty();
            }
            return items.stream()
                    .filter(item -> segments(item.getPath()).equals(path))
                    .map(item -> new ObjectKey(object, item.getKey(), true))
                    .findFirst();
        }
    }

    /** Returns empty for a file of the image, and for a mount with {@code subPathExpr}. */
    Optional<Place> placeOf(String file) {
        if (!file.startsWith("/")) {
            return Optional.empty();
        }
        List<String> path = segments(file);
        // The mount with the longest path hides the other mounts, whatever its volume is.
        return container.getVolumeMounts().stream()
                .filter(mount -> startsWith(path, segments(mount.getMountPath())))
                .max(Comparator.comparingInt(
                        mount -> segments(mount.getMountPath()).size()))
                .filter(mount -> segments(mount.getSubPathExpr()).isEmpty())
                .map(mount -> new Place(mount.getName(), inVolume(mount, path)));
    }

    /** Returns the paths at which the container sees this place. */
    Stream<String> pathsOf(Place place) {
        return container.getVolumeMounts().stream()
                .filter(mount -> mount.getName().equals(place.volume()))
                .filter(mount -> startsWith(place.path(), segments(mount.getSubPath())))
                .map(mount -> join(Stream.concat(
                                segments(mount.getMountPath()).stream(),
                                place.path().stream()
                                        .skip(segments(mount.getSubPath()).size()))
                        .toList()))
                .filter(path -> placeOf(path).equals(Optional.of(place)));
    }

    /**
     * Returns the keys that may provide the file. There are several only if a projected volume mounts several objects
     * without listing their items.
     */
    List<ObjectKey> keysAt(String file) {
        return placeOf(file).stream()
                .flatMap(place -> sources(place.volume()).flatMap(source -> source.keyAt(place.path()).stream()))
                .sorted(Comparator.comparing(key -> !key.certain()))
                .toList();
    }

    /** Returns the mounts that the pod's author has given a ConfigMap or Secret. */
    Stream<VolumeMount> objectMounts() {
        return container.getVolumeMounts().stream()
                .filter(mount -> !join(segments(mount.getMountPath())).startsWith(TOKENS))
                .filter(mount -> sources(mount.getName()).findAny().isPresent());
    }

    boolean isProjected(String volume) {
        return pod.getVolumes().stream().anyMatch(one -> one.getName().equals(volume) && one.getProjected() != null);
    }

    Stream<Source> sources(String volumeName) {
        List<Source> all = new ArrayList<>();
        pod.getVolumes().stream()
                .filter(volume -> volume.getName().equals(volumeName))
                .forEach(volume -> {
                    Optional.ofNullable(volume.getSecret())
                            .ifPresent(one ->
                                    all.add(new Source(new Name(Kind.Secret, one.getSecretName()), one.getItems())));
                    Optional.ofNullable(volume.getConfigMap())
                            .ifPresent(one ->
                                    all.add(new Source(new Name(Kind.ConfigMap, one.getName()), one.getItems())));
                    Stream.ofNullable(volume.getProjected())
                            .flatMap(projected -> projected.getSources().stream())
                            .forEach(part -> {
                                Optional.ofNullable(part.getSecret())
                                        .ifPresent(one -> all.add(
                                                new Source(new Name(Kind.Secret, one.getName()), one.getItems())));
                                Optional.ofNullable(part.getConfigMap())
                                        .ifPresent(one -> all.add(
                                                new Source(new Name(Kind.ConfigMap, one.getName()), one.getItems())));
                            });
                });
        return all.stream()
                .filter(source -> source.object().name() != null
                        && !source.object().name().isEmpty());
    }

    private static List<String> inVolume(VolumeMount mount, List<String> path) {
        Stream<String> below = path.stream().skip(segments(mount.getMountPath()).size());
        return Stream.concat(segments(mount.getSubPath()).stream(), below).toList();
    }

    static boolean startsWith(List<String> path, List<String> folder) {
        return path.size() >= folder.size() && path.subList(0, folder.size()).equals(folder);
    }

    static String join(List<String> segments) {
        return "/" + String.join("/", segments);
    }

    /** @param path may be null */
    static List<String> segments(String path) {
        List<String> segments = new ArrayList<>();
        for (String segment : path == null ? new String[0] : path.split("/")) {
            if (segment.equals("..") && !segments.isEmpty()) {
                segments.removeLast();
            } else if (!segment.isEmpty() && !segment.equals(".") && !segment.equals("..")) {
                segments.add(segment);
            }
        }
        return List.copyOf(segments);
    }
}
