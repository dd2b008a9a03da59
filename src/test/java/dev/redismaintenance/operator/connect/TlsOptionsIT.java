package dev.redismaintenance.operator.connect;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.ground.TestCertificates;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.client.JedisServers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.PKCS8Generator;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8EncryptorBuilder;
import org.bouncycastle.util.io.pem.PemWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator reaches real servers with less common TLS settings, using only what the specs of their pods
 * say.
 */
class TlsOptionsIT {
    private static final String FILES =
            "--port 0 --tls-port 6379 --tls-cert-file /tls/tls.crt --tls-key-file /tls/tls.key ";
    private static final String TRUST_STORE = "javax.net.ssl.trustStore";
    private static final String AUTHORITY = "--tls-ca-cert-file /tls/ca.crt ";

    private final PodsAndSecrets cluster = new PodsAndSecrets();
    private final JedisServers servers = new JedisServers();
    private final Map<String, String> files = new HashMap<>();

    @TempDir
    Path directory;

    TlsOptionsIT() {
        TestCertificates.forNames("cache.test")
                .secretData()
                .forEach((name, value) ->
                        files.put(name, new String(Base64.getDecoder().decode(value), US_ASCII)));
        cluster.secrets.put("certs", files);
        cluster.secrets.put("auth", Map.of("password", "pa55word"));
    }

    @ParameterizedTest
    @CsvSource({"VALKEY_91, +ping", "VALKEY_91, +@all -cluster|failover", "REDIS_88, +@all -cluster|failover"})
    void the_password_of_the_pod_is_used_although_its_certificate_logs_in_as_a_user(Flavour flavour, String rights)
            throws Exception {
        String arguments =
                FILES + AUTHORITY + "--tls-auth-clients-user CN --requirepass pa55word --user cache.test on " + rights;
        try (LocalServer server = start(flavour, arguments)) {
            Endpoint used = connect(server, arguments, "{secretName: none}");

            assertEquals(Denied.NOTHING, servers.denied(used));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"{secretName: hashed}", "{secretName: plain, items: [{key: authority, path: 0a1b2c3d.0}]}"})
    void the_authorities_in_a_directory_vouch_for_the_server(String volume) throws Exception {
        String authority = files.remove("ca.crt");
        cluster.secrets.put("hashed", Map.of("0a1b2c3d.0", authority, "notes", "no certificate"));
        cluster.secrets.put("plain", Map.of("authority", authority));
        String arguments = FILES + "--tls-auth-clients no --tls-ca-cert-dir /authorities";
        try (LocalServer server = start(Flavour.VALKEY_91, arguments.replace("/authorities", "/tls"), authority)) {
            Endpoint used = connect(server, arguments, volume);

            assertEquals(
                    Optional.of(authority.strip()),
                    used.settings().tls().orElseThrow().caPem());
        }
    }

    @Test
    void a_directory_of_authorities_that_is_no_secret_is_named_with_the_command() throws Exception {
        String authority = files.remove("ca.crt");
        String arguments = FILES + "--tls-auth-clients no --tls-ca-cert-dir /etc/company";
        try (LocalServer server = start(Flavour.VALKEY_91, arguments.replace("/etc/company", "/tls"), authority)) {
            String message = assertThrows(ServerException.class, () -> connect(server, arguments, "{secretName: none}"))
                    .getMessage();

            assertTrue(message.contains("No Secret has the authorities in /etc/company"), message);
            assertTrue(message.contains("kubectl annotate"), message);
        }
    }

    @Test
    void a_key_with_a_passphrase_is_named_with_the_command_if_the_server_demands_a_certificate() throws Exception {
        encryptKey();
        String arguments = FILES + AUTHORITY + "--tls-key-file-pass passphrase";
        try (LocalServer server = start(Flavour.VALKEY_91, arguments)) {
            String message = assertThrows(ServerException.class, () -> connect(server, arguments, "{secretName: none}"))
                    .getMessage();

            assertTrue(
                    message.contains("does not read tls-key-file-pass") && message.contains("kubectl annotate"),
                    message);
        }
    }

    @Test
    void a_key_with_a_passphrase_is_not_needed_if_the_server_demands_no_certificate() throws Exception {
        encryptKey();
        String arguments = FILES + AUTHORITY + "--tls-key-file-pass passphrase --tls-auth-clients no";
        try (LocalServer server = start(Flavour.VALKEY_91, arguments)) {
            assertEquals(
                    Optional.empty(),
                    connect(server, arguments, "{secretName: none}")
                            .settings()
                            .tls()
                            .orElseThrow()
                            .keyPem());
        }
    }

    @ParameterizedTest
    @CsvSource({"cache.test,", "*.test.example, is not valid for the name any.test.example", ", knows no name to expect"
    })
    void a_certificate_of_a_public_authority_needs_the_name_that_the_pod_mounts(String mounted, String refusal)
            throws Exception {
        String arguments = FILES + "--tls-auth-clients no";
        KeyStore publicAuthorities = KeyStore.getInstance("JKS");
        publicAuthorities.load(null, null);
        publicAuthorities.setCertificateEntry(
                "public",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(files.remove("ca.crt").getBytes(US_ASCII))));
        try (OutputStream file = Files.newOutputStream(directory.resolve("public.jks"))) {
            publicAuthorities.store(file, new char[0]);
        }
        System.setProperty(TRUST_STORE, directory.resolve("public.jks").toString());
        try (LocalServer server = start(Flavour.VALKEY_91, arguments)) {
            String ofPod = "--port 0 --tls-port 6379" + (mounted == null ? "" : " --tls-cert-file /tls/tls.crt");
            Optional.ofNullable(mounted)
                    .map(name -> TestCertificates.forNames(name).secretData().get("tls.crt"))
                    .ifPresent(pem ->
                            files.put("tls.crt", new String(Base64.getDecoder().decode(pem), US_ASCII)));

            if (refusal == null) {
                assertEquals(Denied.NOTHING, servers.denied(connect(server, ofPod, "{secretName: none}")));
                return;
            }
            String message = assertThrows(ServerException.class, () -> connect(server, ofPod, "{secretName: none}"))
                    .getMessage();
            assertTrue(message.contains(refusal), message);
        } finally {
            System.clearProperty(TRUST_STORE);
        }
    }

    private void encryptKey() throws Exception {
        StringWriter encrypted = new StringWriter();
        try (PEMParser parser = new PEMParser(new StringReader(files.get("tls.key")));
                PemWriter writer = new PemWriter(encrypted)) {
            writer.writeObject(new PKCS8Generator(
                    (PrivateKeyInfo) parser.readObject(),
                    new JceOpenSSLPKCS8EncryptorBuilder(PKCS8Generator.AES_256_CBC)
                            .setProvider(new BouncyCastleProvider())
                            .setPassword("passphrase".toCharArray())
                            .build()));
        }
        files.put("tls.key", encrypted.toString());
    }

    private LocalServer start(Flavour flavour, String arguments, String authority) throws IOException {
        Files.writeString(directory.resolve("0a1b2c3d.0"), authority);
        return start(flavour, arguments);
    }

    private LocalServer start(Flavour flavour, String arguments) throws IOException {
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(directory.resolve(file.getKey()), file.getValue());
        }
        return LocalServer.start(
                flavour, arguments.replace(" /tls", " " + directory).split(" ", -1));
    }

    /** Reads the server, and returns the endpoint with which further commands would be sent. */
    private Endpoint connect(LocalServer server, String arguments, String authorities) throws Exception {
        PodFacts pod = cluster.add("cache-0", server.address(), """
                volumes: [{name: tls, secret: {secretName: certs}}, {name: authorities, secret: %s}],
                  containers: [{name: server, args: ['valkey-server %s'], env: [%s],
                  volumeMounts: [{name: tls, mountPath: /tls}, {name: authorities, mountPath: /authorities}]}]\
                """.formatted(
                        authorities, arguments, PodsAndSecrets.variable("REDIS_PASSWORD", "auth", "password")));
        ConnectionChoice choice = ConnectionChoice.of(cluster.api(), "ns", Optional.empty(), List.of(pod));
        Endpoint place = server.endpoint(new Connections(cluster.api()).read("ns", choice));
        LoginStrategy logins = new PasswordFinder(cluster.api(), System::nanoTime)
                .in("ns", Optional.empty())
                .with(choice);
        logins.ask(pod, place, servers::report);
        return logins.used(pod, place);
    }
}
