package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.TlsFiles;
import dev.redismaintenance.kubernetes.pod.ReferencedObjects.Kind;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import java.util.List;
import java.util.stream.Stream;

/** Finds the Secret and the key from which a file in a container is mounted. */
record SecretMountResolver(MountResolver mounts) {
    SecretMountResolver(PodSpec pod, Container container) {
        this(new MountResolver(pod, container));
    }

    /**
     * Returns the Secret keys that may provide the file. There are several candidates only if a projected volume mounts
     * several Secrets without listing their items.
     */
    List<PasswordSource> at(String file, String usedAs) {
        boolean onlySource = mounts.placeOf(file)
                .filter(place -> !mounts.isProjected(place.volume()))
                .isPresent();
        return mounts.keysAt(file).stream()
                .filter(key -> key.object().kind() == Kind.Secret)
                .map(key -> new PasswordSource(usedAs, key.object().name(), key.key(), key.certain() || onlySource))
                .toList();
    }

    /** Returns the Secret keys that may provide the files of a directory of CA certificates with hashed file names. */
    List<PasswordSource> hashedIn(String directory) {
        Stream<String> names = mounts.pod().getVolumes().stream()
                .flatMap(volume -> mounts.sources(volume.getName()))
                .flatMap(source -> source.items().stream())
                .flatMap(item -> MountResolver.segments(item.getPath()).stream())
                .filter(TlsFiles.HASHED_NAME.asMatchPredicate());
        return Stream.concat(Stream.of(TlsFiles.HASHED_KEYS), names)
                .distinct()
                .flatMap(name -> at(directory + "/" + name, directory).stream())
                .toList();
    }
}
