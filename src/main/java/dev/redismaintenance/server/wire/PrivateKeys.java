package dev.redismaintenance.server.wire;

import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/**
 * Parses private keys. Java reads only PKCS#8, but cert-manager, Helm and {@code openssl} write older formats by default: PKCS#1 for RSA
 * (RFC 8017, A.1.2) and SEC 1 for EC (RFC 5915). Errors are thrown as in {@link PemFiles}.
 */
final class PrivateKeys {
    private static final Set<String> ALGORITHMS = Set.of("RSA", "EC", "EdDSA");
    private static final String UNREADABLE =
            "is garbled, or a key of a kind other than RSA, EC (P-256, P-384, P-521) or Ed25519";

    private PrivateKeys() {}

    /**
     * @param type the label of the PEM block, such as {@code EC PRIVATE KEY}
     * @param owner the key's certificate
     */
    static PrivateKey parse(String type, byte[] der, X509Certificate owner) {
        PrivateKey key;
        try (PEMParser parser = new PEMParser(new StringReader(strictPem(type, der)))) {
            Object parsed = parser.readObject();
            PrivateKeyInfo info = parsed instanceof PEMKeyPair pair
                    ? withCurve(pair.getPrivateKeyInfo(), owner)
                    : (PrivateKeyInfo) parsed;
            key = new JcaPEMKeyConverter().getPrivateKey(info);
        } catch (IOException e) {
            // The cause is not attached, because its message can quote parts of the key.
            throw new IllegalArgumentException(UNREADABLE);
        }
        if (!ALGORITHMS.contains(key.getAlgorithm())) {
            throw new IllegalArgumentException(UNREADABLE);
        }
        return key;
    }

    /**
     * Encodes the key as a clean PEM block. {@link PEMParser} refuses a block that is indented, has lost its line ends,
     * or has bytes after the key.
     */
    private static String strictPem(String type, byte[] der) throws IOException {
        try (ASN1InputStream elements = new ASN1InputStream(der)) {
            byte[] key = Optional.ofNullable(elements.readObject())
                    .orElseThrow(EOFException::new)
                    .getEncoded();
            return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                    .formatted(type, Base64.getEncoder().encodeToString(key));
        } catch (IllegalArgumentException | IllegalStateException malformed) {
            throw new IOException(malformed);
        }
    }

    /**
     * Adds the name of the curve to an EC key, because Java needs that name. A SEC 1 key may omit the curve or give
     * only its parameters. The name is then taken from the certificate.
     */
    private static PrivateKeyInfo withCurve(PrivateKeyInfo key, X509Certificate owner) throws IOException {
        AlgorithmIdentifier algorithm = key.getPrivateKeyAlgorithm();
        if (!algorithm.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)
                || algorithm.getParameters() instanceof ASN1ObjectIdentifier) {
            return key;
        }
        if (!(owner.getPublicKey() instanceof ECPublicKey ownerKey)) {
            throw new IllegalArgumentException("is an EC key that names none of the curves P-256, P-384 and P-521:"
                    + " make one with openssl ecparam -name prime256v1 -genkey, and a certificate for it");
        }
        return new PrivateKeyInfo(
                SubjectPublicKeyInfo.getInstance(ownerKey.getEncoded()).getAlgorithm(), key.parsePrivateKey());
    }
}
