package dev.redismaintenance.webhook;

import dev.redismaintenance.https.ServerCertificate;
import dev.redismaintenance.log.FailureText;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Optional;

/**
 * Reads the certificate from a mounted Secret of the type {@code kubernetes.io/tls}. Only one thread may use an
 * instance.
 */
final class MountedCertificate {
    private final Path folder;
    private final String dnsName;
    private Optional<ServerCertificate> last = Optional.empty();

    MountedCertificate(Path folder, String dnsName) {
        this.folder = folder;
        this.dnsName = dnsName;
    }

    ServerCertificate read(Instant now) throws WebhookProblem {
        try {
            last = Optional.of(ServerCertificate.read(folder, last));
        } catch (IOException e) {
            throw problem(FailureText.of(e));
        } catch (GeneralSecurityException e) {
            throw problem(e.getMessage());
        }
        Optional<String> defect = last.orElseThrow().defect(dnsName, now);
        if (defect.isPresent()) {
            throw problem(defect.get());
        }
        return last.orElseThrow();
    }

    private WebhookProblem problem(String cause) {
        return new WebhookProblem("The certificate in " + folder + " cannot be used: " + cause
                + ". Check the Certificate of cert-manager.");
    }
}
