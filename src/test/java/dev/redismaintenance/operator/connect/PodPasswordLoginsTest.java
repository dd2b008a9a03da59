package dev.redismaintenance.operator.connect;

import static dev.redismaintenance.operator.support.PodsAndSecrets.variable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import dev.redismaintenance.operator.support.RecordingListener;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.wire.Exchange;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which passwords the operator sends to a server, in which order, and what the operator reports if the server
 * accepts no password.
 */
class PodPasswordLoginsTest {
    private static final String NONE = "none";
    private static final String IP = "127.0.0.1";
    private static final String ENV = "env: [" + variable("REDIS_PASSWORD", "auth", "pw") + "]";
    private static final NodeReport REPORT = Values.nodeReport(
            "valkey",
            "9.1.2",
            "run",
            true,
            1,
            0,
            false,
            new Replication(Role.PRIMARY, true, false, 0, 0, 0, 0, List.of()),
            Values.memory(0, 0, 0),
            Map.of(),
            List.of(Values.nodeRow(
                    new NodeId("1".repeat(40)),
                    new Address(IP, 6379),
                    Set.of("myself", "master"),
                    Optional.empty(),
                    1,
                    true,
                    SlotRanges.NONE,
                    Set.of())));

    private final PodsAndSecrets cluster = new PodsAndSecrets();
    private final List<String> received = new ArrayList<>();
    private long now;
    private final PasswordFinder finder = new PasswordFinder(cluster.api(), () -> now);
    private String required = "s3cret";
    private Optional<ConnectionSpec> requested = Optional.empty();

    PodPasswordLoginsTest() {
        cluster.secrets.put("auth", Map.of("pw", "s3cret"));
    }

    private PodFacts pod(String container) {
        return cluster.add("cache-0", IP, "containers: [{name: server, " + container + "}]");
    }

    private NodeReport server(Endpoint login) throws ServerException {
        String password = login.settings().user().map(user -> user + ":").orElse("")
                + login.settings().password().orElse(NONE);
        received.add(password);
        if (!password.equals(required)) {
            throw new ServerException(ServerException.Kind.AuthenticationFailed, "refused");
        }
        return REPORT;
    }

    private Endpoint ask(PodPasswordLogins passwords, PodFacts pod, int port) throws Exception {
        ConnectionChoice choice = ConnectionChoice.of(cluster.api(), "ns", requested, List.of(pod));
        Endpoint place = new Endpoint(IP, port, new Connections(cluster.api()).read("ns", choice));
        LoginStrategy logins = passwords.with(choice);
        logins.ask(pod, place, this::server);
        return logins.used(pod, place);
    }

    private ConnectionSettings observe(PodFacts pod) throws Exception {
        return ask(finder.in("ns", Optional.empty()), pod, 6379).settings();
    }

    private void assertFails(PodFacts pod, String words) {
        String message = assertThrows(ServerException.class, () -> observe(pod)).getMessage();
        assertTrue(message.contains(words), message);
        assertFalse(message.contains("s3cret"), message);
    }

    @Test
    void a_server_is_asked_without_its_password_only_once() throws Exception {
        PodFacts pod = pod(ENV);
        observe(pod);
        assertEquals(
                Optional.of("Secret auth, key pw (REDIS_PASSWORD of the pod)"),
                observe(pod).source());
        assertEquals(List.of(NONE, "s3cret", "s3cret"), received);
    }

    @Test
    void a_server_without_a_password_costs_no_secret() throws Exception {
        required = NONE;
        assertEquals(ConnectionSettings.PLAIN, observe(pod(ENV)));
        assertEquals(List.of(), cluster.secretsRead);
    }

    @Test
    void a_server_whose_password_was_removed_is_still_read() throws Exception {
        PodFacts pod = pod(ENV);
        observe(pod);
        required = NONE;
        assertEquals(ConnectionSettings.PLAIN, observe(pod));
    }

    @Test
    void one_observation_reads_a_secret_once_for_all_pods() throws Exception {
        PodPasswordLogins passwords = finder.in("ns", Optional.empty());
        for (String name : List.of("a", "b", "c")) {
            ask(passwords, cluster.add(name, IP, "containers: [{name: server, " + ENV + "}]"), 6379);
        }
        assertEquals(List.of("auth"), cluster.secretsRead);
    }

    @Test
    void a_configured_password_wins_even_if_it_is_wrong() throws Exception {
        cluster.secrets.put("other", Map.of("password", "wrong"));
        cluster.labelledSecrets.add("other");
        requested = Optional.of(ConnectionText.read("the test", "{auth: {secretName: other}}"));
        assertFails(pod(ENV), "refused");
        assertEquals(List.of("wrong"), received);
        required = "wrong";
        assertEquals(
                Optional.of("Secret other, key password (connection settings)"),
                observe(pod(ENV)).source());
    }

    @Test
    void settings_with_only_tls_get_the_found_password() throws Exception {
        requested = Optional.of(ConnectionText.read("the test", "{tls: {serverName: cache}}"));
        ConnectionSettings settings = observe(pod(ENV));
        assertEquals(Optional.of("s3cret"), settings.password());
        assertEquals(Optional.of("cache"), settings.tls().orElseThrow().serverName());
    }

    @Test
    void of_several_candidates_the_accepted_one_is_named_and_kept() throws Exception {
        cluster.secrets.put("old", Map.of("pw", "stale"));
        PodFacts pod = pod("env: [" + variable("REDISCLI_AUTH", "auth", "pw") + ", "
                + variable("REDIS_PASSWORD", "old", "pw") + "]");
        observe(pod);
        assertEquals(
                Optional.of("Secret auth, key pw (REDISCLI_AUTH of the pod)"),
                observe(pod).source());
        assertEquals(List.of(NONE, "stale", "s3cret", "s3cret"), received);
    }

    @Test
    void at_most_three_passwords_are_tried_and_all_of_them_are_named() {
        cluster.secrets.put("many", Map.of("a", "1", "b", "2", "c", "3", "d", "4"));
        String variables = Stream.of("a", "b", "c", "d")
                .map(key -> variable(key + "_PASSWORD", "many", key))
                .collect(Collectors.joining(", "));
        assertFails(pod("env: [" + variables + "]"), "key 'b', and c_PASSWORD from the Secret many, key 'c'. ");
        assertEquals(List.of(NONE, "1", "2", "3"), received);
    }

    @Test
    void a_rotated_secret_is_explained_and_used_as_soon_as_the_server_has_it() throws Exception {
        PodFacts pod = pod(ENV);
        cluster.secrets.put("auth", Map.of("pw", "new-s3cret"));
        assertFails(pod, "If the Secret has changed and the clients use its new value, add it");
        required = "new-s3cret";
        assertEquals(Optional.of("new-s3cret"), observe(pod).password());
    }

    @Test
    void env_from_gives_only_a_key_that_is_named_like_the_servers_password() throws Exception {
        PodFacts pod = pod("envFrom: [{secretRef: {name: all}}]");
        cluster.secrets.put("all", Map.of("LICENCE", "other"));
        assertFalse(PodPasswordLogins.explains(assertThrows(ServerException.class, () -> observe(pod))));
        cluster.secrets.put("all", Map.of("LICENCE", "other", "VALKEY_PASSWORD", "s3cret"));
        observe(pod);
        assertEquals(List.of(NONE, NONE, "s3cret"), received);
    }

    @Test
    void a_secret_that_is_gone_or_lacks_the_key_is_named() {
        cluster.secrets.put("auth", Map.of("other", "s3cret"));
        assertFails(pod(ENV), "has no key 'pw' but 'other'");
        cluster.secrets.clear();
        assertFails(pod(ENV), "from the Secret auth, key 'pw', but there is no such Secret");
    }

    @Test
    void a_missing_permission_is_named_with_its_fix_and_stops_no_other_pod() throws Exception {
        cluster.failingSecrets.put("auth", new KubernetesException("forbidden", true, null));
        assertFails(pod(ENV), "may not read it. Grant the operator's ServiceAccount get on the Secret auth");
        PodPasswordLogins passwords = finder.in("ns", Optional.empty());
        assertThrows(ServerException.class, () -> ask(passwords, pod(ENV), 6379));
        passwords.requireSecretsRead();
    }

    @Test
    void a_failure_of_the_api_server_ends_the_observation() {
        KubernetesException timeout = new KubernetesException("timeout", false, null);
        cluster.failingSecrets.put("auth", timeout);
        PodPasswordLogins passwords = finder.in("ns", Optional.empty());
        assertThrows(ServerException.class, () -> ask(passwords, pod(ENV), 6379));
        assertSame(timeout, assertThrows(KubernetesException.class, passwords::requireSecretsRead));
    }

    @Test
    void a_pod_with_its_machines_address_gets_the_password_only_at_its_own_port() throws Exception {
        PodFacts known = cluster.add(
                "a", IP, "hostNetwork: true, containers: [{name: server, args: [--port, '7000'], " + ENV + "}]");
        PodFacts unknown = cluster.add("b", IP, "hostNetwork: true, containers: [{name: server, " + ENV + "}]");
        assertThrows(ServerException.class, () -> ask(finder.in("ns", Optional.empty()), known, 30_000));
        assertThrows(ServerException.class, () -> ask(finder.in("ns", Optional.empty()), unknown, 6379));
        assertEquals(List.of(NONE, NONE), received);
        ask(finder.in("ns", Optional.empty()), known, 7000);
        requested = Optional.of(ConnectionText.read("the test", "{port: 6379}"));
        ask(finder.in("ns", Optional.empty()), unknown, 6379);
    }

    @Test
    void a_kept_endpoint_sends_no_password_once_another_pod_has_the_address() throws Exception {
        try (RecordingListener listener = new RecordingListener(IP, 0)) {
            Endpoint kept = ask(finder.in("ns", Optional.empty()), pod(ENV), listener.port());
            JedisServers probes = new JedisServers();
            now += PodAddressCheck.CONFIRMED.toNanos();
            assertThrows(ServerException.class, () -> probes.glance(kept));
            assertEquals(List.of("s3cret"), listener.passwords());

            cluster.pods.clear();
            cluster.add("stranger", IP, "containers: [{name: server}]");
            now += PodAddressCheck.CONFIRMED.toNanos();
            String message = assertThrows(ServerException.class, () -> probes.glance(kept))
                    .getMessage();
            assertTrue(message.endsWith("because pod cache-0 no longer runs there"), message);
            Exchange ofSlotWorkers = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(3));
            assertThrows(ServerException.class, () -> ofSlotWorkers.open(kept));
            assertEquals(List.of("s3cret"), listener.passwords());
        }
    }

    @Test
    void two_observations_give_equal_endpoints_so_that_an_idle_maintenance_rests() throws Exception {
        PodFacts pod = pod(ENV);
        assertEquals(observe(pod), observe(pod));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_password_that_last_worked_is_used_after_a_rotation_and_the_new_one_is_offered_seldom(boolean configured)
            throws Exception {
        if (configured) {
            requested = Optional.of(ConnectionText.read("the test", "{auth: {secretName: auth, passwordKey: pw}}"));
        }
        PodFacts pod = pod(ENV);
        observe(pod);
        cluster.secrets.put("auth", Map.of("pw", "new"));
        for (int i = 0; i < AcceptedCredentials.RETRY_EVERY; i++) {
            assertTrue(observe(pod).source().orElseThrow().startsWith("an earlier value of Secret auth"));
        }
        assertEquals(1, Collections.frequency(received, "new"));
        required = "new";
        assertEquals(Optional.of("new"), observe(pod).password());
    }

    @Test
    void a_remembered_password_outlives_its_secret_but_goes_to_no_other_pod_and_is_forgotten_when_unused()
            throws Exception {
        PodFacts pod = pod(ENV);
        observe(pod);
        cluster.secrets.clear();
        assertEquals(Optional.of("s3cret"), observe(pod).password());
        assertFails(cluster.add("cache-1", IP, "containers: [{name: server, " + ENV + "}]"), "there is no such Secret");
        now += AcceptedCredentials.UNUSED.toNanos() + 1;
        finder.expire();
        assertFails(pod, "there is no such Secret");
    }

    private PodFacts withFile(String file, String more) {
        cluster.configMaps.put("conf", Map.of("redis.conf", file));
        return cluster.add(
                "cache-0",
                IP,
                more + "volumes: [{name: conf, configMap: {name: conf}}], containers: [{name: server, "
                        + "args: [/conf/redis.conf], volumeMounts: [{name: conf, mountPath: /conf}], " + ENV + "}]");
    }

    @Test
    void the_password_of_the_mounted_file_follows_those_of_the_variables_and_outlives_a_change_of_the_file()
            throws Exception {
        required = "${REDIS_PASSWORD}";
        PodFacts pod = withFile("requirepass " + required, "");
        ConnectionSettings found = observe(pod);
        assertEquals(Optional.of("ConfigMap conf, key redis.conf (configuration of the pod)"), found.source());
        assertTrue(found.fromFile());
        assertEquals(found, observe(pod));
        assertEquals(List.of(NONE, "s3cret", required, required), received);
        cluster.configMaps.put("conf", Map.of("redis.conf", "requirepass new"));
        assertTrue(observe(pod).source().orElseThrow().startsWith("an earlier value of ConfigMap conf"));
    }

    @Test
    void a_refused_password_of_a_file_is_named_by_its_key_and_nobody_is_told_to_change_the_server() {
        required = "another";
        String message = assertThrows(ServerException.class, () -> observe(withFile("requirepass of-the-file", "")))
                .getMessage();
        assertTrue(
                message.contains("ConfigMap conf, key redis.conf")
                        && message.contains("the password that the clients use"),
                message);
        assertFalse(message.contains("of-the-file") || message.contains("SETUSER"), message);
    }

    @Test
    void a_file_that_is_gone_or_exceeds_a_limit_is_named() {
        required = "another";
        PodFacts pod = withFile("include /conf/redis.conf", "");
        assertFails(pod, "does not read the pod's configuration, because it includes more than 64 files");
        cluster.configMaps.clear();
        assertFails(pod, "Its pod refers to the ConfigMap conf, but it does not exist");
    }

    private List<Integer> portsAsked(PodFacts pod) throws Exception {
        List<Integer> ports = new ArrayList<>();
        ConnectionChoice choice = ConnectionChoice.of(cluster.api(), "ns", requested, List.of(pod));
        Endpoint place = new Endpoint(IP, choice.port(), ConnectionSettings.PLAIN);
        LoginStrategy logins = finder.in("ns", Optional.empty()).with(choice);
        logins.ask(pod, place, login -> {
            ports.add(login.port());
            if (login.port() != 7000) {
                throw new ServerException(ServerException.Kind.Unreachable, "closed");
            }
            return server(login);
        });
        assertEquals(7000, logins.used(pod, place).port());
        return ports;
    }

    @Test
    void the_port_of_the_file_is_tried_after_the_default_and_then_kept() throws Exception {
        PodFacts pod = withFile("port 7000", "");
        assertEquals(List.of(6379, 7000, 7000), portsAsked(pod));
        cluster.configMaps.put("conf", Map.of("redis.conf", "port 7001"));
        assertEquals(List.of(7000), portsAsked(pod));
    }

    @Test
    void the_port_of_the_file_counts_neither_with_host_network_nor_against_the_annotation() throws Exception {
        assertThrows(ServerException.class, () -> portsAsked(withFile("port 7000", "hostNetwork: true, ")));
        requested = Optional.of(ConnectionText.read("the test", "{port: 6379}"));
        assertThrows(ServerException.class, () -> portsAsked(withFile("port 7000", "")));
        assertEquals(List.of(), received);
    }

    private PodFacts ofStatefulSet(String name, String container) {
        cluster.add(name, IP, "containers: [{name: server, " + container + "}]");
        cluster.pods
                .get(name)
                .getMetadata()
                .setOwnerReferences(List.of(new OwnerReferenceBuilder()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName("cache")
                        .withController(true)
                        .build()));
        cluster.templates.put("cache", List.of(new PasswordSource("REDIS_PASSWORD", "auth", "pw", true)));
        return PodReader.read(cluster.pods.get(name));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: pruned, key: pw}}}",
                "{name: REDIS_PASSWORD, value: s3cret}"
            })
    void the_secret_of_the_present_template_serves_if_the_pod_has_none(String variable) throws Exception {
        assertEquals(
                Optional.of("Secret auth, key pw (REDIS_PASSWORD of its StatefulSet)"),
                observe(ofStatefulSet("cache-0", "env: [" + variable + "]")).source());
    }

    @Test
    void a_pod_that_only_claims_a_stateful_set_gets_no_password_of_its_template() {
        assertFails(ofStatefulSet("other-0", "env: []"), "refused");
        assertEquals(List.of(NONE), received);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "VALKEYCLI_AUTH | {name: VALKEY_USER, value: app}",
                "APP_PASSWORD | {name: APP_USERNAME, valueFrom: {secretKeyRef: {name: auth, key: user}}}"
            })
    void a_password_that_the_default_user_refuses_is_tried_with_the_user_that_the_container_names(
            String name, String user) throws Exception {
        cluster.secrets.put("auth", Map.of("pw", "s3cret", "user", "app\n"));
        required = "app:s3cret";
        PodFacts pod = pod("env: [" + variable(name, "auth", "pw") + ", " + user + "]");
        observe(pod);
        observe(pod);
        assertEquals(List.of(NONE, "s3cret", "app:s3cret", "app:s3cret"), received);
    }
}
