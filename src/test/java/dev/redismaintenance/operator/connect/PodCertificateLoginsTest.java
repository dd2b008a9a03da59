package dev.redismaintenance.operator.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which client certificates the operator presents to a server, and which certificate authority must have signed
 * the server's certificate.
 */
class PodCertificateLoginsTest {
    private static final String IP = "127.0.0.1";
    private static final String BITNAMI =
            "env: [{name: REDIS_TLS_ENABLED, value: 'yes'}, {name: REDIS_TLS_CA_FILE, value: /tls/ca.crt}, "
                    + "{name: REDIS_TLS_CERT_FILE, value: /tls/tls.crt}, {name: REDIS_TLS_KEY_FILE, value: /tls/tls.key}]";

    private static final NodeReport REPORT = Story.of(Topology.of(3, 0, 0), "cache-0")
            .situation()
            .target()
            .flatMap(Member::report)
            .orElseThrow();

    private final PodsAndSecrets cluster = new PodsAndSecrets();
    private final PasswordFinder finder = new PasswordFinder(cluster.api(), () -> 0);
    private final List<String> shown = new ArrayList<>();
    private String accepted = "ca 1, key 1";
    private Optional<ConnectionSpec> requested = Optional.empty();

    PodCertificateLoginsTest() {
        secret("certs", 1);
    }

    private void secret(String name, int number) {
        cluster.secrets.put(
                name, Map.of("ca.crt", "ca " + number, "tls.crt", "cert " + number, "tls.key", "key " + number));
    }

    private PodFacts pod(String name, String secret, String container) {
        return cluster.add(
                name,
                IP,
                "volumes: [{name: tls, secret: {secretName: " + secret + "}}], containers: [{name: server, "
                        + "ports: [{containerPort: 6379}], volumeMounts: [{name: tls, mountPath: /tls}], " + container
                        + "}]");
    }

    private static String text(Endpoint server) {
        return server.settings()
                .tls()
                .map(tls -> tls.caPem().orElse("public") + ", " + tls.keyPem().orElse("no key"))
                .orElse("plain");
    }

    /** @param first the pod whose spec gives the port */
    private String observe(PodFacts first, PodFacts pod) throws Exception {
        ConnectionChoice choice = ConnectionChoice.of(cluster.api(), "ns", requested, List.of(first));
        Endpoint place = new Endpoint(IP, choice.port(), new Connections(cluster.api()).read("ns", choice));
        LoginStrategy logins = finder.in("ns", Optional.empty()).with(choice);
        logins.ask(pod, place, server -> {
            shown.add(text(server));
            if (!text(server).equals(accepted)) {
                throw new ServerException(ServerException.Kind.TlsMismatch, "refused");
            }
            return REPORT;
        });
        return text(logins.used(pod, place));
    }

    private String observe(PodFacts pod) throws Exception {
        return observe(pod, pod);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BITNAMI,
                "env: [{name: VALKEY_TLS_ENABLED, value: 'true'}, {name: VALKEY_TLS_CA_FILE, value: /tls/ca.crt}, "
                        + "{name: VALKEY_TLS_CERT_FILE, value: /tls/tls.crt}, {name: VALKEY_TLS_KEY_FILE, value: /tls/tls.key}]",
                "env: [{name: TLS_MODE, value: 'true'}, {name: REDIS_TLS_CERT, value: /tls/tls.crt}, "
                        + "{name: REDIS_TLS_CERT_KEY, value: /tls/tls.key}]",
                "args: [--port, '0', --tls-port, '6379', --tls-cert-file, /tls/tls.crt, "
                        + "--tls-key-file, /tls/tls.key, --tls-ca-cert-file, /tls/ca.crt]",
                "env: [{name: DIR, value: /tls}], "
                        + "args: ['redis-server --port 0 --tls-port 6379 --tls-cert-file /other --tls-key-file /other "
                        + "--tls-client-cert-file $DIR/tls.crt --tls-client-key-file ${DIR}/tls.key --tls-ca-cert-file $DIR/ca.crt']"
            })
    void the_files_are_found_by_arguments_and_by_the_variables_of_known_charts(String container) throws Exception {
        assertEquals("ca 1, key 1", observe(pod("cache-0", "certs", container)));
        assertEquals(List.of("certs"), cluster.secretsRead);
    }

    @Test
    void tls_that_only_the_configuration_file_names_is_found_and_plain_text_is_tried_only_once() throws Exception {
        cluster.secrets.put(
                "certs", Map.of("ca.crt", "ca 1", "tls.crt", "cert 1", "tls.key", "key 1", "redis.conf", """
                port 0
                tls-port 6379
                tls-cert-file /tls/tls.crt
                tls-key-file /tls/tls.key
                tls-ca-cert-file /tls/ca.crt
                """));
        PodFacts pod = pod("cache-0", "certs", "args: [/tls/redis.conf]");
        assertEquals(accepted, observe(pod));
        assertEquals(accepted, observe(pod));
        assertEquals(List.of("plain", accepted, accepted), shown);
    }

    @Test
    void files_that_the_server_does_not_use_are_not_read() throws Exception {
        accepted = "plain";

        assertEquals("plain", observe(pod("cache-0", "certs", BITNAMI.replace("'yes'", "'no'"))));
        assertEquals(List.of(), cluster.secretsRead);
    }

    @Test
    void a_pod_is_never_shown_the_key_of_another_one() {
        PodFacts first = pod("cache-0", "certs", BITNAMI);
        secret("other", 2);

        assertThrows(ServerException.class, () -> observe(first, pod("queue-0", "other", BITNAMI)));
        assertThrows(ServerException.class, () -> observe(first, pod("web-0", "certs", "env: []")));

        assertEquals(List.of("ca 2, key 2", "ca 2, no key", "public, no key"), shown);
    }

    @Test
    void the_annotation_wins_even_if_it_is_wrong() throws Exception {
        secret("other", 2);
        requested = Optional.of(ConnectionText.read("the test", "{tls: {caSecretName: other}}"));

        assertThrows(ServerException.class, () -> observe(pod("cache-0", "certs", BITNAMI)));

        assertEquals(List.of("ca 2, no key"), shown);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_files_that_last_worked_are_used_until_the_server_has_the_new_ones(boolean configured) throws Exception {
        if (configured) {
            requested =
                    Optional.of(ConnectionText.read("the test", "{tls: {caSecretName: certs, certSecretName: certs}}"));
        }
        PodFacts pod = pod("cache-0", "certs", BITNAMI);
        observe(pod);
        secret("certs", 2);

        for (int i = 0; i < AcceptedCredentials.RETRY_EVERY; i++) {
            assertEquals("ca 1, key 1", observe(pod));
        }
        assertEquals(1, Collections.frequency(shown, "ca 2, key 2"));
        assertThrows(ServerException.class, () -> observe(pod("cache-1", "certs", BITNAMI)));

        accepted = "ca 2, key 2";
        assertEquals("ca 2, key 2", observe(pod));
    }

    @Test
    void a_secret_that_is_gone_is_named_unless_its_files_are_remembered() throws Exception {
        PodFacts known = pod("cache-0", "certs", BITNAMI);
        observe(known);
        cluster.secrets.clear();

        assertEquals("ca 1, key 1", observe(known));
        String message = assertThrows(ServerException.class, () -> observe(pod("cache-1", "certs", BITNAMI)))
                .getMessage();
        assertTrue(
                message.startsWith("the pod mounts /tls/ca.crt from the Secret certs, but there is no such Secret"),
                message);
    }

    @Test
    void a_pod_whose_spec_names_no_files_gets_the_command_for_the_secret_that_it_mounts() throws Exception {
        PodFacts pod = pod("cache-0", "certs", "env: []");
        ServerException e = assertThrows(ServerException.class, () -> observe(pod));

        String message = ConnectionDiagnosis.of(
                        e,
                        ConnectionChoice.of(cluster.api(), "ns", requested, List.of(pod)),
                        cluster.api().hints("ns", "cache-0"))
                .message();

        String command = "kubectl annotate --overwrite pod cache-0 -n ns 'redis-maintenance.dev/connection=";
        assertTrue(message.contains(command), message);
        requested = Optional.of(ConnectionText.read(
                "the test", message.substring(message.indexOf(command) + command.length(), message.length() - 1)));
        assertEquals("ca 1, key 1", observe(pod));
    }
}
