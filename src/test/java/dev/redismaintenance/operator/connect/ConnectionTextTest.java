package dev.redismaintenance.operator.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConnectionSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionTextTest {
    @Test
    void it_reads_what_a_manifest_would_say() throws InvalidConnection {
        ConnectionSpec all = ConnectionText.read("pod cache-0", "port: 7000\nauth: {secretName: cache-auth, usernameKey: user, passwordKey: pass}\ntls: {caSecretName: ca, serverName: cache.test}");
        assertEquals(7000, all.getPort());
        assertEquals("cache-auth user pass", all.getAuth().getSecretName() + " " + all.getAuth().getUsernameKey() + " " + all.getAuth().getPasswordKey());
        assertEquals("ca cache.test", all.getTls().getCaSecretName() + " " + all.getTls().getServerName());
    }

    @Test
    void json_does_as_well_and_what_is_left_out_stays_so() throws InvalidConnection {
        ConnectionSpec some = ConnectionText.read("pod cache-0", "{\"auth\": {\"secretName\": \"cache-auth\"}}");
        assertNull(some.getPort());
        assertEquals("password", some.getAuth().getPasswordKey());
        assertNull(some.getTls());
        assertNotNull(ConnectionText.read("pod cache-0", "{tls: {}}").getTls());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{port: 6379", "just words", "{prot: 6379}", "{auth: {secret: cache-auth}}", "[]", "{port: many}", "{} {}"})
    void what_has_another_shape_is_refused_with_the_shape_it_should_have(String text) {
        String message = refused(text);
        assertTrue(message.startsWith("the annotation redis-maintenance.dev/connection of pod cache-0 cannot be read"), message);
        assertTrue(message.contains("Use a format such as {port: 6379"), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "{port: 0}|names port 0; ports are 1 to 65535",
        "{port: 65536}|names port 65536",
        "{auth: {}}|names no Secret in auth.secretName",
        "{auth: {secretName: ../../other/secrets/x}}|names no Secret in auth.secretName",
        "{tls: {caSecretName: A_B}}|names no Secret in tls.caSecretName",
        "{tls: {certSecretName: 'a/b'}}|names no Secret in tls.certSecretName"})
    void values_that_a_manifest_may_not_have_are_refused_as_well(String text, String expected) {
        assertTrue(refused(text).contains(expected), () -> refused(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', value = {
        "{auth: {secretName: s3cret}|a comma or a closing bracket is missing (line 1, column 28)",
        "{auth: {secretName: 's3cret}}|a quote is not closed (line 1, column 21)",
        "{auth: {password:s3cret}}|a field is none of passwordKey, secretName, usernameKey (line 1, column ",
        "{auth: s3cret}|the value of auth has the wrong type (line 1, column 8)",
        "{port: @s3cret}|a value begins with a special character, and needs quotes (line 1, column 8)",
        "s3cret|it holds no names with values (line 1, column 1)"})
    void the_cause_and_its_place_are_named_without_a_word_of_the_text(String text, String expected) {
        assertTrue(refused(text).contains("cannot be read: " + expected), () -> refused(text));
        assertFalse(refused(text).contains("s3cret"), () -> refused(text));
    }

    @Test
    void an_empty_one_is_refused() {
        assertTrue(refused("").contains(" of pod cache-0 "));
    }

    @Test
    void a_password_that_was_put_there_by_mistake_is_not_repeated() {
        assertFalse(refused("{auth: {password: s3cret-word}}").contains("s3cret-word"));
        assertFalse(refused("s3cret-word").contains("s3cret-word"));
    }

    private static String refused(String text) {
        return assertThrows(InvalidConnection.class, () -> ConnectionText.read("pod cache-0", text)).getMessage();
    }
}
