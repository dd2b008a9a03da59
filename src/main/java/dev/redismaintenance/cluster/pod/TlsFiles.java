package dev.redismaintenance.cluster.pod;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The files with which a pod's server speaks TLS. It holds names only, so the pod cache can keep it. */
public record TlsFiles(Optional<File> authority, Optional<File> certificate, Optional<File> key) {
    public static final TlsFiles NONE = new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty());

    /** @param keys those of Secrets that may be mounted at the path, the likeliest first */
    public record File(String path, List<PasswordSource> keys) {
        public File {
            keys = List.copyOf(keys);
        }
    }

    /** Returns the names of the Secrets that have the files. */
    public List<String> secrets() {
        return Stream.of(authority, certificate, key)
                .flatMap(Optional::stream)
                .flatMap(file -> file.keys().stream())
                .map(PasswordSource::secret)
                .distinct()
                .toList();
    }
}
