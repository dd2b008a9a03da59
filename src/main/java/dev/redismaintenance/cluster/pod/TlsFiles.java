package dev.redismaintenance.cluster.pod;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the TLS files of a pod's server. The record holds no file contents, so the pod cache can keep it.
 *
 * @param authorities the directory {@code tls-ca-cert-dir}, whose CA certificates can come from any key of a Secret
 *     that is mounted there
 * @param encryptedKey whether the server needs a passphrase for its private key
 */
public record TlsFiles(
        Optional<File> authority,
        Optional<File> authorities,
        Optional<File> certificate,
        Optional<File> key,
        boolean encryptedKey) {
    /**
     * Matches the only file names that OpenSSL reads from a directory of certificate authorities: the hash of the
     * subject, a dot and a number.
     */
    public static final Pattern HASHED_NAME = Pattern.compile("[0-9a-f]{8}\\.\\d+");
    /** A wildcard for all keys of a Secret that match {@link #HASHED_NAME}. Kubernetes allows no "*" in a real key. */
    public static final String HASHED_KEYS = "*";

    public static final TlsFiles NONE =
            new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);

    /**
     * A file in the container.
     *
     * @param keys the keys of Secrets that may be mounted at the path, the likeliest first
     */
    public record File(String path, List<PasswordSource> keys) {
        public File {
            keys = List.copyOf(keys);
        }
    }

    /** Returns the names of the Secrets that have the files. */
    public List<String> secrets() {
        return Stream.of(authority, authorities, certificate, key)
                .flatMap(Optional::stream)
                .flatMap(file -> file.keys().stream())
                .map(PasswordSource::secret)
                .distinct()
                .toList();
    }
}
