package dev.redismaintenance.cluster.pod;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files with which a pod's server speaks TLS. It holds names only, so the pod cache can keep it.
 *
 * @param authorities the directory {@code tls-ca-cert-dir}; all its keys count
 * @param encryptedKey the server needs a passphrase for its key
 */
public record TlsFiles(
        Optional<File> authority,
        Optional<File> authorities,
        Optional<File> certificate,
        Optional<File> key,
        boolean encryptedKey) {
    /** OpenSSL reads only files with such a name from a directory of authorities: the hash of the subject, and a number. */
    public static final Pattern HASHED_NAME = Pattern.compile("[0-9a-f]{8}\\.\\d+");
    /** Stands for all keys of a Secret that have such a name. No key can contain this character. */
    public static final String HASHED_KEYS = "*";

    public static final TlsFiles NONE =
            new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), false);

    /** @param keys those of Secrets that may be mounted at the path, the likeliest first */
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
