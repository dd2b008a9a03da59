package dev.redismaintenance.operator.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.server.ConnectionSettings;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how Secrets with common mistakes are read. */
class ConnectionsTest {
    private static final String AUTH = "{auth: {secretName: cache-auth, usernameKey: user}}";

    private static ConnectionSettings read(String connection, Map<String, String> secret) throws Exception {
        Kubernetes kubernetes = (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(), new Class<?>[] {Kubernetes.class}, (proxy, method, args) -> {
                    assertEquals("secret", method.getName());
                    return Optional.of(secret);
                });
        return new Connections(kubernetes)
                .read(
                        "ns",
                        ConnectionChoice.of(
                                kubernetes, "ns", Optional.of(ConnectionText.read("the test", connection)), List.of()));
    }

    private static String refused(String connection, Map<String, String> secret) {
        return assertThrows(InvalidConnection.class, () -> read(connection, secret))
                .getMessage();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pw", "pw\n", "pw\r\n", " pw", "\uFEFFpw\r\n"})
    void a_password_keeps_its_blanks_and_may_be_meant_without_them(String saved) throws Exception {
        List<String> passwords =
                read(AUTH, Map.of("user", "op\n", "password", saved)).passwords();
        assertEquals(saved.replace("\uFEFF", ""), passwords.get(0));
        assertEquals("pw", passwords.get(passwords.size() - 1));
        assertEquals(
                Optional.of("op"),
                read(AUTH, Map.of("user", "op\n", "password", saved)).user());
    }

    @Test
    void the_error_for_a_missing_key_lists_the_existing_keys() {
        assertEquals(
                "the Secret cache-auth has no key 'password' but 'redis-password', 'user'; set usernameKey and "
                        + "passwordKey to the names of its keys"
                        + " (named by spec.connection)",
                refused(AUTH, Map.of("user", "op", "redis-password", "pw")));
        assertTrue(refused(AUTH, Map.of()).startsWith("the Secret cache-auth has no key 'password' but nothing;"));
        assertTrue(refused("{tls: {certSecretName: web}}", Map.of("cert.pem", "x", "key.pem", "y"))
                .startsWith(
                        "the Secret web has no key 'tls.crt' but 'cert.pem', 'key.pem'; create one with ca.crt, tls.crt and tls.key, as "
                                + "cert-manager does"));
    }

    @ParameterizedTest
    @CsvSource({"'',is empty", "' \n',is empty", "p\u0000w\u0000,UTF-16"})
    void an_unusable_value_is_reported(String saved, String words) {
        String message = refused(AUTH, Map.of("user", "op", "password", saved));
        assertTrue(
                message.startsWith("the key 'password' of the Secret cache-auth ") && message.contains(words), message);
    }
}
