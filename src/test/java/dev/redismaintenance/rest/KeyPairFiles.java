package dev.redismaintenance.rest;

import dev.redismaintenance.ground.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;

/** A certificate and its key as files, as a Secret of type kubernetes.io/tls is mounted. */
public final class KeyPairFiles {
    private KeyPairFiles() {}

    /** Writes a new certificate and key into the directory, replacing existing ones, and returns the directory. */
    public static Path in(Path directory) {
        Map<String, String> secret = TestCertificates.forNames("cache").secretData();
        try {
            for (String file : new String[] {"tls.key", "tls.crt"}) {
                Files.write(directory.resolve(file), Base64.getDecoder().decode(secret.get(file)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return directory;
    }
}
