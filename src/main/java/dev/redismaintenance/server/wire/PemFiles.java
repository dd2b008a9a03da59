package dev.redismaintenance.server.wire;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Which certificates and keys does a PEM text hold? Text around the blocks is passed over, as OpenSSL does. Errors are
 * {@link IllegalArgumentException} with words for the person who made the Secret; none repeats what is in the text.
 */
final class PemFiles {
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
    private static final String PRIVATE_KEY = "PRIVATE KEY";
    private static final Set<String> PLAIN_KEYS = Set.of(PRIVATE_KEY, "RSA " + PRIVATE_KEY, "EC " + PRIVATE_KEY);
    /** The same that the servers' OpenSSL takes for one. */
    private static final Set<String> CERTIFICATES = Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");
    /** How {@code -----BEGIN} begins then. */
    private static final String PEM_IN_BASE64 = "LS0tLS1CRUdJT";

    private PemFiles() {
    }

    /** All certificates, at least one. */
    static List<X509Certificate> certificates(String pem) {
        List<X509Certificate> all = blocks(pem).stream().filter(b -> CERTIFICATES.contains(b.type())).map(b -> certificate(b.decoded()))
                .toList();
        if (all.isEmpty()) {
            throw new IllegalArgumentException("holds no PEM certificate (-----BEGIN CERTIFICATE-----)" + encodedTwice(pem));
        }
        return all;
    }

    /**
     * The one key, RSA, EC or Ed25519, in any of the forms of {@link PrivateKeys}.
     *
     * @param owner its certificate, which knows the curve where the key does not say it
     */
    static PrivateKey privateKey(String pem, X509Certificate owner) {
        List<Block> keys = blocks(pem).stream().filter(b -> b.type().endsWith(PRIVATE_KEY)).toList();
        Optional<Block> plain = keys.stream().filter(b -> PLAIN_KEYS.contains(b.type()) && !b.encrypted()).findFirst();
        Block key = plain.orElseThrow(() -> new IllegalArgumentException(keys.stream().findFirst().map(Block::wayOut)
                .orElseGet(() -> "holds no PEM private key (-----BEGIN PRIVATE KEY-----)" + encodedTwice(pem))));
        return PrivateKeys.parse(key.type(), key.decoded(), owner);
    }

    static void checkInForce(X509Certificate certificate) {
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException e) {
            throw new IllegalArgumentException("has expired on " + certificate.getNotAfter().toInstant(), e);
        } catch (CertificateNotYetValidException e) {
            throw new IllegalArgumentException("is not valid before " + certificate.getNotBefore().toInstant(), e);
        }
    }

    /** Is the key the one that the certificate speaks of? Tried by a signature. */
    static boolean belongTogether(X509Certificate certificate, PrivateKey key) {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> "EdDSA";
        };
        try {
            byte[] text = {1, 2, 3};
            Signature made = Signature.getInstance(algorithm);
            made.initSign(key);
            made.update(text);
            Signature checked = Signature.getInstance(algorithm);
            checked.initVerify(certificate.getPublicKey());
            checked.update(text);
            return checked.verify(made.sign());
        } catch (GeneralSecurityException differentAlgorithms) {
            return false;
        }
    }

    private static List<Block> blocks(String pem) {
        return BLOCK.matcher(pem).results().map(block -> new Block(block.group(1), block.group(2))).toList();
    }

    private static String encodedTwice(String text) {
        return text.startsWith(PEM_IN_BASE64) ? "; it is in base64 twice: encode it once under data, or put it under stringData as it is"
                : "";
    }

    /** @param body what stands between the lines that begin and end it */
    private record Block(String type, String body) {
        /** With a header, as {@code openssl} wrote it before PKCS#8. */
        boolean encrypted() {
            return body.contains("Proc-Type: 4,ENCRYPTED");
        }

        /** Why it cannot be used, of a key. */
        String wayOut() {
            if (encrypted() || type.startsWith("ENCRYPTED")) {
                return "is encrypted; take the password off with: openssl pkey -in KEY -out NEWKEY";
            }
            return "is a key of a kind that is not read (-----BEGIN " + type + "-----); make an RSA or EC key, and a certificate for it";
        }

        byte[] decoded() {
            try {
                // line ends are written as two characters where the text went through JSON or a shell
                return Base64.getDecoder().decode(body.replaceAll("\\s|\\\\[nr]", ""));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("is garbled: its PEM block is not base64");
            }
        }
    }

    private static X509Certificate certificate(byte[] der) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException("is garbled: a PEM block is not a certificate");
        }
    }
}
