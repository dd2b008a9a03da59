package dev.redismaintenance.ground;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Which certificates does a test cluster with TLS use? One authority and one certificate for servers and clients,
 * for the given DNS names; pod addresses are not in it, as they are not in real ones.
 */
public final class TestCertificates {

    private static final String AUTHORITY = "CN=test authority";
    private static final char[] PASSWORD = "changeit".toCharArray();

    private final Certificate authority;
    private final KeyStore server;

    private TestCertificates(Certificate authority, KeyStore server) {
        this.authority = authority;
        this.server = server;
    }

    public static TestCertificates forNames(String... dnsNames) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair signer = generator.generateKeyPair();
            KeyPair keys = generator.generateKeyPair();
            GeneralName[] names = Stream.of(dnsNames).map(name -> new GeneralName(GeneralName.dNSName, name)).toArray(GeneralName[]::new);
            Certificate authority = issue(AUTHORITY, signer, signer, Extension.create(Extension.basicConstraints, true, new BasicConstraints(true)));
            Certificate own = issue("CN=" + dnsNames[0], keys, signer,
                    Extension.create(Extension.subjectAlternativeName, false, new GeneralNames(names)));
            KeyStore server = KeyStore.getInstance("JKS");
            server.load(null, null);
            server.setKeyEntry("server", keys.getPrivate(), PASSWORD, new Certificate[] {own, authority});
            return new TestCertificates(authority, server);
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Certificate issue(String subject, KeyPair keys, KeyPair signer, Extension extension)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        Instant now = Instant.now();
        JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
        return new JcaX509CertificateConverter().getCertificate(new JcaX509v3CertificateBuilder(new X500Principal(AUTHORITY),
                new BigInteger(63, new SecureRandom()), Date.from(now), Date.from(now.plus(Duration.ofDays(90))),
                new X500Principal(subject), keys.getPublic())
                .addExtension(extension)
                .addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(keys.getPublic()))
                .addExtension(Extension.authorityKeyIdentifier, false, ids.createAuthorityKeyIdentifier(signer.getPublic()))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(signer.getPrivate())));
    }

    /** The data of a Secret, with the keys that cert-manager uses. */
    public Map<String, String> secretData() {
        try {
            return Map.of("ca.crt", base64(Pem.certificate(authority)),
                    "tls.crt", base64(Pem.certificate(server.getCertificate("server"))),
                    "tls.key", base64(Pem.privateKey((PrivateKey) server.getKey("server", PASSWORD))));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** For a client that trusts the authority and shows the certificate. */
    public SSLSocketFactory sockets() {
        try {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(server, PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), Trust.in(authority), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    }
}
