package dev.redismaintenance.operator.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.kubernetes.PodFailureHints.Login;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.net.SocketException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that each connection failure has its reason, and a message that says what to do. */
class ConnectionDiagnosisTest {
    private static final Login TAKEN = new Login("REDIS_PASSWORD", "cache-auth", Optional.of("redis-password"));

    private static ConnectionChoice choice(String connection) throws InvalidConnection {
        ConnectionSpec spec = ConnectionText.read("the test", connection);
        return new ConnectionChoice(
                spec,
                Optional.of("spec.connection"),
                "in plain text to port 6379",
                false,
                Optional.empty(),
                true,
                true,
                Optional.empty());
    }

    private static Trouble of(Kind kind, PodFailureHints hints) throws InvalidConnection {
        return ConnectionDiagnosis.of(
                new ServerException(kind, "10.0.0.1:6379 is strange"), choice("{port: 6379}"), hints);
    }

    private static PodFailureHints failing(String why) {
        return new PodFailureHints(Optional.of(why), Optional.empty(), Optional.empty(), Optional.empty());
    }

    private static PodFailureHints password(Login login) {
        return new PodFailureHints(Optional.empty(), Optional.empty(), Optional.of(login), Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({
        "Unreachable, NodeUnreachable",
        "Loading, ServerLoading",
        "Refused, ServerRefuses",
        "OutOfMemory, ServerRefuses",
        "NotRedis, ServerUnsupported",
        "Sentinel, ServerUnsupported",
        "Unsupported, ServerUnsupported",
        "NotClusterMode, NotAClusterMember",
        "NotPermitted, CommandNotPermitted",
        "AuthenticationFailed, AuthenticationFailed",
        "TlsMismatch, TlsMismatch",
        "SettingsInvalid, ConnectionSettingsInvalid"
    })
    void each_trouble_has_its_reason(Kind kind, Reason reason) throws InvalidConnection {
        assertEquals(reason, of(kind, PodFailureHints.NONE).reason());
        assertTrue(of(kind, PodFailureHints.NONE).message().startsWith("10.0.0.1:6379 is strange"));
    }

    @Test
    void what_the_pod_says_of_itself_comes_before_guesses_about_ports_and_passwords() throws InvalidConnection {
        assertEquals(new Trouble(Reason.PodFailing, "it ends"), of(Kind.Unreachable, failing("it ends")));
        assertEquals(
                Reason.AuthenticationFailed,
                of(Kind.AuthenticationFailed, failing("it ended")).reason(),
                "a server that answers runs");
        assertEquals(
                new Trouble(Reason.PodFailing, "it ends"),
                ConnectionDiagnosis.notRunning("cache-1", failing("it ends")));
        assertEquals(
                new Trouble(Reason.PodNotRunning, "pod cache-1 is not running: no room"),
                ConnectionDiagnosis.notRunning(
                        "cache-1",
                        new PodFailureHints(
                                Optional.empty(), Optional.of("no room"), Optional.empty(), Optional.empty())));
    }

    @Test
    void a_closed_connection_gets_a_hint_about_service_meshes_and_not_about_passwords() throws InvalidConnection {
        ServerException reset = new ServerException(
                Kind.Unreachable,
                "10.0.0.1:6379 cannot be reached: Connection reset by peer",
                new SocketException("Connection reset by peer"));
        String unknown = ConnectionDiagnosis.of(reset, choice("{port: 6379}"), PodFailureHints.NONE)
                .message();
        assertTrue(
                unknown.contains(
                        "Connection reset by peer. A service mesh does this with connections from outside: add the operator's pod "
                                + "to the mesh, or exclude port 6379 from it"),
                unknown);
        assertFalse(unknown.contains("tried to connect"), unknown);
        PodFailureHints member =
                new PodFailureHints(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of("istio-proxy"));
        assertTrue(ConnectionDiagnosis.of(reset, choice("{port: 6379}"), member)
                .message()
                .contains("belongs to a service mesh (container istio-proxy)"));
        assertTrue(of(Kind.TlsMismatch, member).message().contains("istio-proxy"), "a mesh may answer in TLS");
        assertFalse(of(Kind.TlsMismatch, PodFailureHints.NONE).message().contains("mesh"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{port: 6379}|reads REDIS_PASSWORD from the Secret cache-auth, key "
                        + "'redis-password'. To use it, set auth: {secretName: cache-auth, "
                        + "passwordKey: redis-password}",
                "{port: 6379, auth: {secretName: mine}}|To use it, set auth: {secretName: cache-auth, passwordKey: redis-password}",
                "{port: 6379, auth: {secretName: cache-auth, passwordKey: redis-password}}|reads "
                        + "REDIS_PASSWORD from the same Secret, but only "
                        + "when its container starts"
            })
    void where_the_pod_itself_takes_the_password_from_a_secret_that_is_named(String connection, String words)
            throws InvalidConnection {
        String message = ConnectionDiagnosis.of(
                        new ServerException(Kind.AuthenticationFailed, "no"), choice(connection), password(TAKEN))
                .message();
        assertTrue(message.contains(words), message);
    }

    @Test
    void the_usual_key_is_left_out() throws InvalidConnection {
        assertTrue(of(Kind.AuthenticationFailed, password(new Login("its environment", "all", Optional.empty())))
                .message()
                .endsWith("The pod reads its environment from the Secret all. To use it, set auth: {secretName: all}"));
    }
}
