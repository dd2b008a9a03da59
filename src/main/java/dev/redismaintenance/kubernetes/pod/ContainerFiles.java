package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.kubernetes.pod.MountResolver.Place;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of one container that the pod's spec explains: mounted keys, and what start scripts have written. */
final class ContainerFiles {
    /** The official images and Valkey's set this {@code WORKDIR}. */
    private static final String USUAL_DIRECTORY = "/data";

    /** Java matches a pattern recursively, so its length is limited. */
    private static final int LONGEST_GLOB = 256;

    private final MountResolver mounts;
    private final ObjectValues values;
    private final ReadingLimits limits;
    private final Map<Place, String> inVolumes;
    private final Map<String, String> own = new HashMap<>();
    private String directory;

    /** @param inVolumes the written files that all containers of the pod share */
    ContainerFiles(MountResolver mounts, ObjectValues values, ReadingLimits limits, Map<Place, String> inVolumes) {
        this.mounts = mounts;
        this.values = values;
        this.limits = limits;
        this.inVolumes = inVolumes;
        this.directory = Objects.requireNonNullElse(mounts.container().getWorkingDir(), USUAL_DIRECTORY);
    }

    String absolute(String path) {
        limits.spend(ReadingLimits.STEPS_OF_COMMAND);
        return MountResolver.join(
                MountResolver.segments(limits.counted(path.startsWith("/") ? path : directory + "/" + path)));
    }

    void changeDirectory(String path) {
        directory = absolute(path);
    }

    Optional<String> read(String path) {
        String file = absolute(path);
        return Optional.ofNullable(mounts.placeOf(file).map(inVolumes::get).orElse(own.get(file)))
                .or(() -> mounts.keysAt(file).stream()
                        .map(values::of)
                        .flatMap(Optional::stream)
                        .findFirst())
                .map(limits::counted);
    }

    /** Returns whether a ConfigMap or Secret provides this file, or a file in this directory. */
    boolean isMounted(String path) {
        return Stream.concat(Stream.of(path), below(path).stream())
                .flatMap(file -> mounts.keysAt(file).stream())
                .anyMatch(key -> values.of(key).isPresent());
    }

    /** The kubelet mounts ConfigMaps and Secrets read-only, so a write to them changes nothing. */
    void write(String path, String text) {
        String file = absolute(path);
        limits.counted(text);
        Optional<Place> place = mounts.placeOf(file);
        if (place.isEmpty()) {
            own.put(file, text);
        } else if (mounts.sources(place.get().volume()).findAny().isEmpty()) {
            inVolumes.put(place.get(), text);
        }
    }

    /** Returns the files below the directory, sorted. Only the objects that are mounted there are read. */
    List<String> below(String folder) {
        List<String> wanted = MountResolver.segments(absolute(folder));
        Stream<Place> mounted = mounts.objectMounts()
                .filter(mount -> MountResolver.startsWith(wanted, MountResolver.segments(mount.getMountPath()))
                        || MountResolver.startsWith(MountResolver.segments(mount.getMountPath()), wanted))
                .flatMap(mount -> mounts.sources(mount.getName())
                        .flatMap(this::paths)
                        .map(path -> new Place(mount.getName(), MountResolver.segments(path))));
        return Stream.concat(
                        Stream.concat(mounted, inVolumes.keySet().stream()).flatMap(mounts::pathsOf),
                        own.keySet().stream())
                .map(limits::counted)
                .filter(file -> MountResolver.segments(file).size() > wanted.size()
                        && MountResolver.startsWith(MountResolver.segments(file), wanted))
                .distinct()
                .sorted()
                .toList();
    }

    private Stream<String> paths(MountResolver.Source source) {
        return source.items().isEmpty()
                ? values.of(source.object()).keySet().stream()
                : source.items().stream().map(item -> item.getPath());
    }

    /** Returns the files that match a path with {@code *} or {@code ?}, sorted as by glob(3). Other paths stay as they are. */
    List<String> matching(String glob) {
        if (!glob.contains("*") && !glob.contains("?")) {
            return List.of(glob);
        }
        String path = absolute(glob);

        if (path.length() > LONGEST_GLOB) {
            return List.of();
        }
        Pattern pattern = Pattern.compile(path.codePoints()
                .mapToObj(c -> c == '*' ? "[^/]*" : c == '?' ? "[^/]" : "\\x{" + Integer.toHexString(c) + "}")
                .collect(Collectors.joining()));
        String fixed = path.split("[*?]", 2)[0];
        return below(fixed.substring(0, fixed.lastIndexOf('/') + 1)).stream()
                .filter(file -> pattern.matcher(limits.metered(file)).matches())
                .toList();
    }

    static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
