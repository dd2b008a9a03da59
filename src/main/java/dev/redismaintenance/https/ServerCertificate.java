package dev.redismaintenance.https;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.PemKeyCertOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509KeyManager;

/**
 * A certificate with its private key.
 *
 * @param pem    the certificate, followed by its chain
 * @param keyPem the private key
 */
public record ServerCertificate(String pem, String keyPem, Set<String> dnsNames, Instant notBefore, Instant notAfter) {
    /** The tag of a dNSName in a GeneralName (RFC 5280, section 4.2.1.6). */
    private static final Integer DNS_NAME = 2;

    /** Reads an RSA or EC key in any of the encodings that cert-manager writes, and checks that it belongs to the certificate. */
    public static ServerCertificate parse(String pem, String keyPem) throws GeneralSecurityException {
        PrivateKeyEntry entry = entry(pem, keyPem);
        X509Certificate certificate = (X509Certificate) entry.getCertificate();
        requirePair(certificate, entry.getPrivateKey());
        Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
        return new ServerCertificate(
                pem,
                keyPem,
                names.stream()
                        .filter(name -> DNS_NAME.equals(name.get(0)))
                        .map(name -> name.get(1).toString())
                        .collect(Collectors.toUnmodifiableSet()),
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    /**
     * Reads a mounted Secret of the type {@code kubernetes.io/tls}.
     *
     * @param known the certificate of the last read. If the files have not changed, it is returned without parsing
     */
    public static ServerCertificate read(Path folder, Optional<ServerCertificate> known)
            throws IOException, GeneralSecurityException {
        // Latin-1 can decode every byte, so a comment around the PEM blocks cannot make the read fail.
        String pem = Files.readString(folder.resolve("tls.crt"), StandardCharsets.ISO_8859_1);
        String keyPem = Files.readString(folder.resolve("tls.key"), StandardCharsets.ISO_8859_1);
        return known.isPresent() && known.get().consistsOf(pem, keyPem) ? known.get() : parse(pem, keyPem);
    }

    private static X509KeyManager keyManager(PemKeyCertOptions options) throws GeneralSecurityException {
        try {
            // The Vertx argument may be null, because it is only used to read files.
            return (X509KeyManager) options.getKeyManagerFactory(null).getKeyManagers()[0];
        } catch (Exception e) {
            throw new GeneralSecurityException("the certificate or its key is not valid PEM", e);
        }
    }

    private static void requirePair(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        Signature signature =
                Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        if (!signature.verify(signed)) {
            throw new GeneralSecurityException("the key belongs to another certificate");
        }
    }

    /** Returns why the API server would reject this certificate, even if it trusts the issuer. */
    public Optional<String> defect(String dnsName, Instant now) {
        if (!dnsNames.contains(dnsName)) {
            return Optional.of("it lacks the DNS name " + dnsName);
        }
        if (now.isBefore(notBefore) || now.isAfter(notAfter)) {
            return Optional.of("it is valid only from " + notBefore + " to " + notAfter);
        }
        return Optional.empty();
    }

    public boolean consistsOf(String otherPem, String otherKeyPem) {
        return pem.equals(otherPem) && keyPem.equals(otherKeyPem);
    }

    PrivateKeyEntry entry() throws GeneralSecurityException {
        return entry(pem, keyPem);
    }

    private static PrivateKeyEntry entry(String pem, String keyPem) throws GeneralSecurityException {
        X509KeyManager keys = keyManager(
                new PemKeyCertOptions().setCertValue(Buffer.buffer(pem)).setKeyValue(Buffer.buffer(keyPem)));
        String alias = Stream.of("EC", "RSA")
                .flatMap(type -> Stream.ofNullable(keys.chooseServerAlias(type, null, null)))
                .findFirst()
                .orElseThrow(() -> new GeneralSecurityException("the key is neither an RSA nor an EC key"));
        return new PrivateKeyEntry(keys.getPrivateKey(alias), keys.getCertificateChain(alias));
    }

    /** Omits the private key, which must not reach a log. */
    @Override
    public String toString() {
        return "a certificate that is valid until " + notAfter;
    }
}
