package dev.redismaintenance.operator.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.AuthSpec;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.TlsSpec;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LiteralPassword;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.OlderKeys;
import dev.redismaintenance.server.reply.NeededCommand;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/** Does a whole maintenance work with each way to connect, and does no secret show anywhere? */
class ConnectionsIT {
    private final List<String> everShown = new CopyOnWriteArrayList<>();
    private final List<String> secrets = new ArrayList<>();
    private LogTape log;
    private Scene scene;

    @BeforeEach
    void record() {
        log = new LogTape();
    }

    @AfterEach
    void stop() {
        log.close();
        if (scene != null) { // else the test was skipped
            scene.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"redis:7.0", "valkey:9.1"})
    void with_a_password(String image) {
        secrets.add("pa55word-of-the-default-user");
        scene = new Scene(image, spec -> spec.password("pa55word-of-the-default-user"));
        inAndOut(connection("cache-auth", null));
    }

    /** {@code echo PASSWORD | base64} makes such a Secret, and the pods take it from there. */
    @Test
    void with_a_password_whose_line_end_is_part_of_it() {
        secrets.add("pa55word-with-a-line-end");
        scene = new Scene("redis:7.0", spec -> spec.password("pa55word-with-a-line-end\n"));
        inAndOut(connection("cache-auth", null));
    }

    /** As cert-manager and Helm write it: {@code EC PRIVATE KEY}. */
    @Test
    void with_tls_and_a_client_key_in_the_older_form() {
        scene = new Scene("valkey:9.1", ClusterSpec::tls);
        Map<String, String> made = new HashMap<>();
        scene.cluster.certificates().orElseThrow().secretData().forEach((key, value) -> made.put(key,
                new String(Base64.getDecoder().decode(value), StandardCharsets.US_ASCII)));
        made.computeIfPresent("tls.key", (key, pem) -> OlderKeys.of(pem));
        assertTrue(made.get("tls.key").startsWith("-----BEGIN EC PRIVATE KEY-----"));
        secret("client", made);
        secrets.addAll(made.get("tls.key").lines().filter(line -> !line.startsWith("---")).toList());
        ConnectionSpec connection = new ConnectionSpec();
        TlsSpec tls = new TlsSpec();
        tls.setCaSecretName("cache-tls");
        tls.setCertSecretName("client");
        connection.setTls(tls);
        inAndOut(connection);
    }

    @ParameterizedTest
    @CsvSource({"redis:7.0, KEY_BY_KEY", "redis:8.8, ATOMIC_FROM_TARGET", "valkey:8.1, KEY_BY_KEY", "valkey:9.1, ATOMIC_FROM_SOURCE"})
    void with_a_user_who_may_do_no_more_than_needed(String image, MoveWay way) {
        secrets.add("pa55word-of-the-operator");
        String[] rules = NeededCommand.aclRules(way).split(" ");
        scene = new Scene(image, spec -> spec.spares(1).acl("maintainer", "pa55word-of-the-operator", rules));
        secret("maintainer", Map.of("user", "maintainer", "password", "pa55word-of-the-operator"));
        inAndOut(connection("maintainer", "user"));
    }

    @Core
    @ParameterizedTest
    @Variants({"redis:8.0", "valkey:9.1"})
    void with_tls_and_a_client_certificate(String image) {
        secrets.add("pa55word-behind-tls");
        scene = new Scene(image, spec -> spec.tls().password("pa55word-behind-tls"));
        scene.cluster.certificates().orElseThrow().secretData().entrySet().stream().filter(e -> e.getKey().equals("tls.key"))
                .map(e -> new String(Base64.getDecoder().decode(e.getValue()), StandardCharsets.US_ASCII))
                .flatMap(pem -> Arrays.stream(pem.split("\n"))).filter(line -> !line.startsWith("---")).forEach(secrets::add);
        ConnectionSpec connection = connection("cache-auth", null);
        TlsSpec tls = new TlsSpec();
        tls.setCaSecretName("cache-tls");
        tls.setCertSecretName("cache-tls");
        tls.setServerName("cache.test");
        connection.setTls(tls);
        inAndOut(connection);
    }

    @Test
    void as_the_pods_say_and_as_another_one_of_the_cluster_says_once_the_pod_says_nothing() {
        secrets.add("pa55word-that-pods-name");
        scene = new Scene("valkey:8.1", spec -> spec.password("pa55word-that-pods-name")
                .pods(LiteralPassword.of("pa55word-that-pods-name")));
        try (Watch watch = watch()) {
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitStalled("patch", Reason.AuthenticationFailed);
            scene.cluster.pods().forEach(pod -> annotate(pod, "{auth: {secretName: there-is-none}}"));
            scene.maintenances.awaitStalled("patch", Reason.ConnectionSettingsInvalid);
            scene.cluster.pods().forEach(pod -> annotate(pod, "{auth: {secretName: cache-auth}}"));
            scene.awaitThat("the advice", () -> scene.maintenances.condition("patch", ConditionType.Ready).orElseThrow().getMessage()
                    .contains("kubectl label secret cache-auth"));
            Ground.edit(scene.ground.client.secrets().inNamespace(scene.ground.namespace).withName("cache-auth"),
                    secret -> new SecretBuilder(secret).editMetadata().addToLabels(PodReader.CONNECTION, "true").endMetadata().build());
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            annotate("cache-1", null);
            scene.awaitLooks();
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
        }
        scene.assertRestored();
        assertNoSecretShown();
    }

    @Test
    void at_other_ports_that_the_pods_spec_says() {
        scene = new Scene("redis:8.0", spec -> spec.ports(7390, 17390));
        scene.maintenances.on("patch", "cache-1");
        scene.maintenances.awaitReady("patch", Reason.InMaintenance);
        scene.maintenances.delete("patch");
        scene.maintenances.awaitGone("patch");
        scene.assertRestored();
    }

    private void annotate(String pod, String connection) {
        Ground.edit(scene.ground.client.pods().inNamespace(scene.ground.namespace).withName(pod), p -> {
            p.getMetadata().getAnnotations().remove(PodReader.CONNECTION);
            if (connection != null) {
                p.getMetadata().getAnnotations().put(PodReader.CONNECTION, connection);
            }
            return p;
        });
    }

    @Test
    void a_wrong_password_is_not_shown_either_and_a_corrected_secret_is_used_at_the_next_look() {
        secrets.addAll(List.of("pa55word-that-is-right", "pa55word-that-is-wrong"));
        scene = new Scene("valkey:8.1", spec -> spec.password("pa55word-that-is-right"));
        secret("mine", Map.of("password", "pa55word-that-is-wrong"));
        try (Watch watch = watch()) {
            scene.maintenances.on("patch", "cache-1", spec -> spec.setConnection(connection("mine", null)));
            scene.maintenances.awaitStalled("patch", Reason.AuthenticationFailed);
            secret("mine", Map.of("password", "pa55word-that-is-right"));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            secret("mine", Map.of("password", "pa55word-that-is-wrong"));
            scene.maintenances.await("patch", "the remembered password", m -> m.getStatus().getNodes().stream()
                    .anyMatch(node -> String.valueOf(node.getPasswordSource()).startsWith("an earlier value of Secret mine")));
            secret("mine", Map.of("password", "pa55word-that-is-right"));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
        }
        scene.assertRestored();
        assertNoSecretShown();
    }

    @Test
    void a_password_that_is_changed_while_in_maintenance_is_told_as_soon_as_the_servers_have_it_and_used_as_soon_as_the_secret_has_it() {
        secrets.addAll(List.of("pa55word-of-yesterday", "pa55word-of-today"));
        scene = new Scene("valkey:9.1", spec -> spec.acl("maintainer", "pa55word-of-yesterday", NeededCommand.aclRules(MoveWay.ATOMIC_FROM_SOURCE).split(" ")));
        secret("mine", Map.of("user", "maintainer", "password", "pa55word-of-yesterday"));
        try (Watch watch = watch()) {
            scene.maintenances.on("patch", "cache-1", spec -> spec.setConnection(connection("mine", "user")));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            password("pa55word-of-today");
            scene.maintenances.await("patch", "not ready", m -> m.getStatus().getConditions().stream()
                    .anyMatch(c -> c.getType().equals("Ready") && c.getStatus() == dev.redismaintenance.api.ConditionStatus.False));
            secret("mine", Map.of("user", "maintainer", "password", "pa55word-of-today"));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
        }
        scene.assertRestored();
        assertNoSecretShown();
    }

    @Test
    void a_user_that_its_server_has_lost_with_the_restart_is_told_with_what_to_do_and_once_it_is_there_again_all_goes_on() {
        secrets.add("pa55word-until-the-restart");
        scene = new Scene("valkey:9.1");
        scene.cluster.pods().forEach(this::makeUser);
        secret("mine", Map.of("user", "maintainer", "password", "pa55word-until-the-restart"));
        try (Watch watch = watch()) {
            scene.maintenances.on("patch", "cache-1", spec -> spec.setConnection(connection("mine", "user")));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.cluster.recreatePod("cache-1");
            String message = ConditionList.find(scene.maintenances.await("patch", "not closed",
                    m -> Maintenances.has(m, ConditionType.Closed, ConditionStatus.False, Finding.NotClosed)), ConditionType.Closed)
                    .orElseThrow().getMessage();
            assertTrue(message.contains("The other 5 nodes accept this login"), message);
            makeUser("cache-1");
            scene.awaitThat("closed again", () -> scene.setting("cache-1", "cluster-allow-replica-migration").equals("no"));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
        }
        scene.assertRestored();
        assertNoSecretShown();
    }

    /** As docs/reference/commands.md says; its server keeps it until it ends. */
    private void makeUser(String pod) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            jedis.aclSetUser("maintainer", Stream.concat(Stream.of("on", ">pa55word-until-the-restart"),
                    Stream.of(NeededCommand.aclRules(MoveWay.ATOMIC_FROM_SOURCE).split(" "))).toArray(String[]::new));
        }
    }

    /** Of the operator's account, on all servers. Whoever is logged in stays so. */
    private void password(String value) {
        scene.cluster.pods().forEach(pod -> {
            try (Jedis jedis = scene.cluster.jedis(pod)) {
                jedis.aclSetUser("maintainer", "resetpass", ">" + value);
            }
        });
    }

    private void inAndOut(ConnectionSpec connection) {
        try (Watch watch = watch()) {
            scene.maintenances.on("patch", "cache-1", spec -> spec.setConnection(connection));
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            assertFalse(scene.servesSlots("cache-1"));
            show(scene.ground.client.configMaps().inNamespace(scene.ground.namespace).list().getItems());
            show(scene.ground.client.pods().inNamespace(scene.ground.namespace).withName("cache-1").get().getMetadata());
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
        }
        scene.assertRestored();
        assertNoSecretShown();
    }

    /** Every state that the resource ever has. */
    private Watch watch() {
        return scene.ground.client.resources(NodeMaintenance.class).inNamespace(scene.ground.namespace).watch(new Watcher<>() {
            @Override
            public void eventReceived(Action action, NodeMaintenance m) {
                show(m);
            }

            @Override
            public void onClose(WatcherException cause) {
                // the test ends
            }
        });
    }

    private void show(Object shown) {
        everShown.add(Serialization.asYaml(shown));
    }

    private void assertNoSecretShown() {
        scene.stopOperator();
        show(scene.ground.client.v1().events().inNamespace(scene.ground.namespace).list().getItems());
        List<HasMetadata> left = new ArrayList<>(scene.ground.client.configMaps().inNamespace(scene.ground.namespace).list().getItems());
        show(left);
        assertTrue(everShown.size() > 3, "nothing was watched");
        assertTrue(log.lines().stream().anyMatch(l -> l.contains("InMaintenance")), "nothing was logged");
        for (String secret : secrets) {
            for (String form : List.of(secret, Base64.getEncoder().encodeToString(secret.getBytes(StandardCharsets.UTF_8)))) {
                assertEquals(List.of(), everShown.stream().filter(text -> text.contains(form)).toList(), "in the API");
                assertEquals(List.of(), log.lines().stream().filter(text -> text.contains(form)).toList(), "in the log");
            }
        }
    }

    private void secret(String name, Map<String, String> values) {
        scene.ground.client.resource(new SecretBuilder().withNewMetadata().withNamespace(scene.ground.namespace).withName(name).endMetadata()
                .withStringData(values).build()).serverSideApply();
    }

    private static ConnectionSpec connection(String secret, String userKey) {
        ConnectionSpec connection = new ConnectionSpec();
        AuthSpec auth = new AuthSpec();
        auth.setSecretName(secret);
        auth.setUsernameKey(userKey);
        connection.setAuth(auth);
        return connection;
    }
}
