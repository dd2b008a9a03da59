package dev.redismaintenance.server.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.server.Certificates;
import dev.redismaintenance.server.Certificates.Pair;
import dev.redismaintenance.server.OlderKeys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests each format of private keys. The files were made with openssl and ssh-keygen, and are used nowhere else. */
class PemFilesTest {
    private static final Path KEYS = Path.of("src", "test", "resources", "server", "keys");

    private static String file(String name) throws IOException {
        return Files.readString(KEYS.resolve(name));
    }

    private static X509Certificate certificate(String name) throws IOException {
        return PemFiles.certificates(file(name)).get(0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rsa-pkcs8",
                "rsa-pkcs1",
                "ec-pkcs8",
                "ec-sec1",
                "ec-sec1-after-parameters",
                "ec-sec1-curve-in-numbers",
                "ed25519-pkcs8"
            })
    void a_key_is_read_in_the_form_that_programs_write(String name) throws IOException {
        X509Certificate owner = certificate(name.substring(0, name.indexOf('-')) + ".crt");
        PrivateKey key = PemFiles.privateKey(file(name + ".key"), owner);
        assertTrue(PemFiles.belongTogether(owner, key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC", "RSA"})
    void an_ec_key_that_does_not_name_its_curve_has_that_of_its_certificate(String algorithm) {
        Pair pair = new Certificates("test authority").issue("client.example", algorithm);
        String older = OlderKeys.of(pair.key());
        assertTrue(older.startsWith("-----BEGIN " + algorithm + " PRIVATE KEY-----"), older);
        X509Certificate owner = PemFiles.certificates(pair.cert()).get(0);
        assertTrue(PemFiles.belongTogether(owner, PemFiles.privateKey(older, owner)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ec-pkcs8-encrypted.key|is encrypted; take the password off with: openssl pkey -in KEY -out NEWKEY",
                "ec-sec1-encrypted.key|is encrypted; take the password off with: openssl pkey -in KEY -out NEWKEY",
                "rsa-pkcs1-encrypted.key|is encrypted; take the password off with: openssl pkey -in KEY -out NEWKEY",
                "ec-openssh.key|is a key of a kind that is not read (-----BEGIN OPENSSH PRIVATE KEY-----); make an RSA or EC key, and a "
                        + "certificate for it",
                "ec.crt|holds no PEM private key (-----BEGIN PRIVATE KEY-----)"
            })
    void one_that_cannot_be_used_is_told_with_the_way_out(String file, String message) throws IOException {
        X509Certificate owner = certificate("ec.crt");
        assertEquals(
                message,
                assertThrows(IllegalArgumentException.class, () -> PemFiles.privateKey(file(file), owner))
                        .getMessage());
    }

    /** The parser must throw only its own error message, because any other exception could contain parts of the key. */
    @ParameterizedTest
    @ValueSource(strings = {"rsa-pkcs8", "rsa-pkcs1", "ec-pkcs8", "ec-sec1"})
    void a_key_that_was_cut_or_of_which_a_byte_was_changed_is_garbled(String name) throws IOException {
        String pem = file(name + ".key");
        X509Certificate owner = certificate(name.substring(0, name.indexOf('-')) + ".crt");
        String type = pem.substring("-----BEGIN ".length(), pem.indexOf("-----", 5));
        byte[] der = Base64.getMimeDecoder().decode(pem.replaceAll("-----.*-----", ""));
        for (int i = 0; i < der.length; i++) {
            byte[] cut = Arrays.copyOf(der, i);
            assertReadOrGarbled(Certificates.pem(type, cut), owner);
            byte[] changed = der.clone();
            changed[i] ^= (byte) 0xFF;
            assertReadOrGarbled(Certificates.pem(type, changed), owner);
        }
    }

    private static void assertReadOrGarbled(String pem, X509Certificate owner) {
        try {
            // Parsing may succeed, because a changed byte can yield another well-formed key.
            PemFiles.privateKey(pem, owner);
        } catch (IllegalArgumentException e) {
            assertTrue(
                    e.getMessage().startsWith("is garbled")
                            || e.getMessage().startsWith("is an EC key that names none of the curves"),
                    e::getMessage);
            assertNull(e.getCause());
        }
    }

    @Test
    void line_ends_that_came_as_two_characters_are_line_ends() throws IOException {
        X509Certificate owner = certificate("ec.crt");
        assertTrue(PemFiles.belongTogether(
                owner, PemFiles.privateKey(file("ec-sec1.key").replace("\n", "\\n"), owner)));
        assertTrue(PemFiles.belongTogether(
                owner, PemFiles.privateKey(file("ec-sec1.key").replace("\n", "\\r\\n"), owner)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\r\n", "\n    "})
    void a_key_is_read_on_one_line_or_indented(String lineEnd) throws IOException {
        X509Certificate owner = certificate("rsa.crt");
        assertTrue(PemFiles.belongTogether(
                owner, PemFiles.privateKey(file("rsa-pkcs1.key").replace("\n", lineEnd), owner)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"DSA", "X25519", "RSASSA-PSS"})
    void a_key_of_another_algorithm_is_refused_with_those_that_work(String algorithm) throws Exception {
        byte[] der = KeyPairGenerator.getInstance(algorithm)
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        X509Certificate owner = certificate("ec.crt");
        String message = assertThrows(
                        IllegalArgumentException.class,
                        () -> PemFiles.privateKey(Certificates.pem("PRIVATE KEY", der), owner))
                .getMessage();
        assertTrue(message.contains("RSA, EC (P-256, P-384, P-521) or Ed25519"), message);
    }

    @Test
    void bytes_after_a_key_are_ignored() throws IOException {
        byte[] der = Base64.getMimeDecoder().decode(file("ec-sec1.key").replaceAll("-----.*-----", ""));
        String padded = Certificates.pem("EC PRIVATE KEY", Arrays.copyOf(der, der.length + 2));
        X509Certificate owner = certificate("ec.crt");
        assertTrue(PemFiles.belongTogether(owner, PemFiles.privateKey(padded, owner)));
    }

    @Test
    void double_encoding_is_reported() throws IOException {
        X509Certificate owner = certificate("ec.crt");
        for (String name : new String[] {"ec-sec1.key", "rsa-pkcs8.key", "ec.crt"}) {
            String twice = Base64.getEncoder().encodeToString(file(name).getBytes(StandardCharsets.US_ASCII));
            assertTrue(assertThrows(IllegalArgumentException.class, () -> PemFiles.privateKey(twice, owner))
                    .getMessage()
                    .contains("base64 twice"));
            assertTrue(assertThrows(IllegalArgumentException.class, () -> PemFiles.certificates(twice))
                    .getMessage()
                    .contains("base64 twice"));
        }
    }
}
