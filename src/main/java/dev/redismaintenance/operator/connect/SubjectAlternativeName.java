package dev.redismaintenance.operator.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Optional;

/** Reads a host name for which a certificate is valid. */
final class SubjectAlternativeName {
    /** The tag of {@code dNSName} in a GeneralName (RFC 5280, section 4.2.1.6). */
    private static final Integer DNS_NAME = 2;

    private SubjectAlternativeName() {}

    /** A wildcard becomes a name that it matches. Returns empty for an unreadable text, whose use then fails with its cause. */
    static Optional<String> firstOf(String pem) {
        try {
            X509Certificate certificate = (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(pem.getBytes(UTF_8)));
            return Optional.ofNullable(certificate.getSubjectAlternativeNames()).stream()
                    .flatMap(Collection::stream)
                    .filter(name -> DNS_NAME.equals(name.getFirst()))
                    .map(name -> name.get(1).toString().replace("*", "any"))
                    .findFirst();
        } catch (CertificateException _) {
            return Optional.empty();
        }
    }
}
