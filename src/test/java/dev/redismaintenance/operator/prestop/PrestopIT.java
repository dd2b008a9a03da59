package dev.redismaintenance.operator.prestop;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.operator.support.Ground;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/**
 * Tests the preStop hook without an operator. The primaries are cache-0 to cache-2, and cache-3 and cache-6 are
 * replicas of cache-0.
 */
class PrestopIT {
    private static final String REDIS = "redis:7.0";
    private static final String VALKEY = "valkey:9.1";
    private static final String PASSWORD = "two words$and*more";

    @TempDir
    Path directory;

    private final Ground ground = new Ground();
    private RedisCluster cluster;

    @AfterEach
    void close() {
        try (ground) {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    private void create(String image, UnaryOperator<ClusterSpec> more) {
        // The long node timeout rules out that an automatic failover does the work of the hook.
        cluster = more.apply(RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .image(image)
                        .args("--cluster-node-timeout", "15000", "--repl-diskless-sync-delay", "0", "--save", ""))
                .create();
    }

    private <T> T on(String pod, Function<Jedis, T> command) {
        try (Jedis jedis = cluster.jedis(pod)) {
            return command.apply(jedis);
        }
    }

    private boolean isPrimary(String pod) {
        return on(pod, jedis -> jedis.info("replication")).contains("role:master");
    }

    private String key(String pod) {
        return ground.namespace + "/" + pod;
    }

    private void losesNothing(Runnable action) {
        try (Traffic traffic = Traffic.on(cluster).opsPerSecond(600).keys(256).start()) {
            traffic.awaitWrites(300);
            action.run();
            traffic.awaitWrites(300);
            Traffic.Report report = traffic.stop();
            assertEquals(0, report.lost() + report.missing() + report.stale(), report::toString);
        }
    }

    private void handsOverAndStops(Hook hook, String successor) {
        losesNothing(() -> {
            hook.run(cluster, "cache-0").assertHandedOver();
            assertTrue(isPrimary(successor));
            assertFalse(isPrimary("cache-0"));
            cluster.deletePod("cache-0");
        });
    }

    private static List<String> failovers(Hook hook) throws IOException {
        return hook.commandLines().stream()
                .filter(line -> line.contains("FAILOVER"))
                .map(line -> line.replaceFirst(".* CLUSTER ", ""))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, "redis:8.8", VALKEY})
    void a_replica_does_nothing_and_a_primary_hands_over_without_force(String image) throws IOException {
        create(image, spec -> spec);
        Hook hook = Hook.in(directory, image);
        hook.run(cluster, "cache-3").assertIs(0, "nothing to do");
        assertEquals(1, hook.commandLines().size());
        handsOverAndStops(hook, "cache-3");
        assertEquals(List.of("FAILOVER"), failovers(hook));
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, VALKEY})
    void bitnamis_variables_give_the_password_file_and_the_client_certificate(String image) throws IOException {
        create(image, spec -> spec.password(PASSWORD).tls());
        for (Map.Entry<String, String> file :
                cluster.certificates().orElseThrow().secretData().entrySet()) {
            Files.write(directory.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
        }
        String prefix = image.equals(REDIS) ? "REDIS_" : "VALKEY_";
        Hook hook = Hook.in(directory, image)
                .with(prefix + "TLS_ENABLED", "yes")
                .with(prefix + "TLS_PORT_NUMBER", 6379)
                .with(prefix + "TLS_CA_FILE", directory.resolve("ca.crt"))
                .with(prefix + "TLS_CERT_FILE", directory.resolve("tls.crt"))
                .with(prefix + "TLS_KEY_FILE", directory.resolve("tls.key"));
        hook.run(cluster, "cache-0").assertIs(1, "NOAUTH");
        hook.with(prefix + "PASSWORD_FILE", Files.writeString(directory.resolve("password"), PASSWORD));
        handsOverAndStops(hook, "cache-3");
        assertFalse(hook.commandLines().toString().contains(PASSWORD));
    }

    @Test
    void busybox_a_user_with_the_documented_commands_and_another_port_suffice() throws IOException {
        Hook hook =
                Hook.withBusybox(directory, VALKEY).with("PRESTOP_PORT", 7000).with("PRESTOP_USER", "hook");
        create(
                VALKEY,
                spec -> spec.ports(7000, 17000)
                        .password(PASSWORD)
                        .acl(
                                "hook",
                                "secret",
                                "&redis-maintenance:stopping",
                                "+info",
                                "+ping",
                                "+subscribe",
                                "+pubsub|numsub",
                                "+config|get",
                                "+cluster|nodes",
                                "+cluster|info",
                                "+cluster|replicas",
                                "+cluster|getslotmigrations",
                                "+cluster|meet",
                                "+cluster|failover"));
        Hook.Result refused = hook.with("REDIS_PASSWORD", PASSWORD).run(cluster, "cache-0");
        refused.assertIs(1, "WRONGPASS");
        assertFalse(refused.log().contains(PASSWORD));
        hook.with("PRESTOP_PASSWORD", "secret");
        handsOverAndStops(hook, "cache-3");

        ground.kubelet.freeze(key("cache-4"));
        hook.run(cluster, "cache-1").assertIs(1, "no answer within");
        ground.kubelet.thaw(key("cache-4"));
    }

    @Test
    void without_a_replica_it_fails_and_says_so_in_the_log_of_the_server_if_no_other_is_open() throws IOException {
        create(REDIS, spec -> spec.replicasPerPrimary(0));
        Hook hook = Hook.in(directory, REDIS).with("PRESTOP_LOG", directory.resolve("missing/log"));
        losesNothing(() -> hook.run(cluster, "cache-0").assertIs(1, "No replica can take over"));
        assertTrue(ground.kubelet.log(key("cache-0")).contains("prestop: No replica can take over"));
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, VALKEY})
    void a_frozen_replica_is_passed_over_and_a_frozen_own_server_does_not_hold_the_hook(String image)
            throws IOException {
        create(image, spec -> spec.replicasPerPrimary(2));
        Hook hook = Hook.in(directory, image);
        ground.kubelet.freeze(key("cache-3"));
        losesNothing(() -> {
            Hook.Result result = hook.run(cluster, "cache-0");
            result.assertHandedOver();
            result.assertIs(0, cluster.ip("cache-3") + ":6379 cannot take over: no answer");
            assertTrue(isPrimary("cache-6"));
            hook.with("PRESTOP_TIMEOUT_SECONDS", 5).run(cluster, "cache-3").assertIs(1, "cannot be asked for its role");
            ground.kubelet.thaw(key("cache-3"));
        });
        assertEquals(List.of("FAILOVER"), failovers(hook));
    }

    @Test
    void the_next_replica_is_asked_if_the_first_refuses() throws IOException {
        create(VALKEY, spec -> spec.replicasPerPrimary(2));
        on("cache-3", jedis -> jedis.aclSetUser("default", "-cluster|failover"));
        on("cache-6", jedis -> jedis.configSet("cluster-allow-replica-migration", "no"));
        Hook hook = Hook.in(directory, VALKEY);
        handsOverAndStops(hook, "cache-6");
        assertEquals(List.of("FAILOVER", "FAILOVER"), failovers(hook));
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, VALKEY})
    void a_replica_that_has_just_restarted_gets_its_copy_and_its_new_address_before_it_takes_over(String image)
            throws IOException {
        create(image, spec -> spec.args("--appendonly", "no", "--rdb-del-sync-files", "yes"));
        Hook hook = Hook.in(directory, image).with("PRESTOP_TIMEOUT_SECONDS", 40);
        on("cache-0", jedis -> jedis.configSet("repl-diskless-sync-delay", "5"));
        cluster.recreatePod("cache-3");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> on("cache-0", jedis -> jedis.info("replication")).contains("state=wait_bgsave"));
        Hook.Result result = hook.run(cluster, "cache-0");
        result.assertIs(0, "No replica has its copy yet");
        result.assertHandedOver();
        String nodes = on("cache-3", Jedis::clusterNodes);
        assertTrue(
                nodes.lines()
                        .anyMatch(row ->
                                row.contains("myself,master") && row.contains(" " + cluster.ip("cache-3") + ":")),
                nodes);
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, VALKEY})
    void a_replica_that_still_loads_its_copy_is_waited_for(String image) throws IOException {
        // These options make a replica load slowly, at 10 ms for each key, and still answer commands meanwhile.
        create(
                image,
                spec -> spec.args(
                        "--rdbcompression",
                        "no",
                        "--loading-process-events-interval-bytes",
                        "1024",
                        "--key-load-delay",
                        "10000"));
        Hook hook = Hook.in(directory, image);
        on("cache-3", jedis -> jedis.clusterReplicate(cluster.nodeId("cache-2")));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> on("cache-3", jedis -> jedis.info("replication")).contains("master_link_status:up"));
        String[] pairs = IntStream.range(0, 300)
                .boxed()
                .flatMap(i -> Stream.of("{b}" + i, "x".repeat(1024)))
                .toArray(String[]::new);
        on("cache-0", jedis -> jedis.mset(pairs));
        on("cache-3", jedis -> jedis.clusterReplicate(cluster.nodeId("cache-0")));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> on("cache-0", jedis -> jedis.info("replication")).contains("state=online"));
        Hook.Result result = hook.run(cluster, "cache-0");
        result.assertIs(0, "No replica has its copy yet");
        result.assertHandedOver();
        assertEquals(300L, on("cache-3", Jedis::dbSize));
    }

    @Test
    void an_address_at_which_the_primary_does_not_list_the_replica_is_not_met() throws IOException {
        create(VALKEY, spec -> spec);
        Hook hook = Hook.in(directory, VALKEY);
        on("cache-3", jedis -> jedis.configSet("cluster-announce-port", "7001"));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> on("cache-0", Jedis::clusterNodes).contains(":7001@"));
        hook.run(cluster, "cache-0").assertHandedOver();
        assertFalse(hook.commandLines().toString().contains("MEET"));
    }

    @Test
    void a_replica_that_is_still_copying_or_must_not_be_promoted_is_not_asked() throws IOException {
        create(REDIS, spec -> spec);
        Hook hook = Hook.in(directory, REDIS);
        on("cache-0", jedis -> jedis.configSet("repl-diskless-sync-delay", "600"));
        on("cache-3", jedis -> jedis.clusterReplicate(cluster.nodeId("cache-2")));
        on("cache-5", jedis -> jedis.clusterReplicate(cluster.nodeId("cache-0")));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> on("cache-0", jedis -> jedis.info("replication")).contains("state=wait_bgsave"));
        hook.run(cluster, "cache-0").assertIs(1, "No replica can take over");
        on("cache-4", jedis -> jedis.configSet("cluster-replica-no-failover", "yes"));
        hook.run(cluster, "cache-1").assertIs(1, "cluster-replica-no-failover is yes");
        assertEquals(List.of(), failovers(hook));
        on("cache-0", jedis -> jedis.configSet("repl-diskless-sync-delay", "0"));
    }

    @Test
    void without_a_majority_each_replica_is_asked_once_and_the_hook_ends_without_force() throws IOException {
        create(VALKEY, spec -> spec.replicasPerPrimary(2).args("--cluster-node-timeout", "60000"));
        Hook hook = Hook.in(directory, VALKEY);
        List<String> voters = List.of(key("cache-1"), key("cache-2"));
        voters.forEach(ground.kubelet::freeze);
        Hook.Result result = hook.run(cluster, "cache-0");
        assertTrue(isPrimary("cache-0"));
        voters.forEach(ground.kubelet::thaw);
        result.assertIs(1, "the failover timed out");
        assertEquals(List.of("FAILOVER", "FAILOVER"), failovers(hook));
    }

    @Test
    void an_open_slot_delays_the_handover_but_does_not_prevent_it() throws IOException {
        create(REDIS, spec -> spec);
        on("cache-0", jedis -> jedis.clusterSetSlotMigrating(0, cluster.nodeId("cache-1")));
        Hook.Result result = Hook.in(directory, REDIS).run(cluster, "cache-0");
        result.assertIs(0, "Slots are moving");
        result.assertHandedOver();
    }

    @Test
    void the_role_does_not_return_to_a_server_whose_hook_still_runs() throws IOException {
        create(VALKEY, spec -> spec);
        Hook hook = Hook.in(directory, VALKEY).with("PRESTOP_STAY_SECONDS", 8).with("PRESTOP_TIMEOUT_SECONDS", 21);
        CompletableFuture<Hook.Result> first = hook.start(cluster, "cache-0");
        await().atMost(Duration.ofSeconds(30))
                .until(() -> on("cache-3", jedis -> jedis.info("replication")).contains("state=online"));
        hook.run(cluster, "cache-3").assertIs(1, "it is stopping too");
        first.join().assertHandedOver();
    }

    @ParameterizedTest
    @ValueSource(strings = {REDIS, VALKEY})
    void all_primaries_hand_over_when_they_stop_in_the_same_instant(String image) throws IOException {
        create(image, spec -> spec);
        Hook hook = Hook.in(directory, image);
        losesNothing(() -> cluster.pods().subList(0, 3).stream()
                .map(pod -> hook.start(cluster, pod))
                .toList()
                .forEach(run -> run.join().assertHandedOver()));
    }

    @Test
    void no_hook_waits_for_a_timeout_when_all_pods_stop_at_once() throws IOException {
        create(REDIS, spec -> spec);
        Hook hook = Hook.in(directory, REDIS);
        List<CompletableFuture<Hook.Result>> runs = cluster.pods().stream()
                .map(pod -> hook.start(cluster, pod).whenComplete((result, failure) -> ground.kubelet.kill(key(pod))))
                .toList();
        for (CompletableFuture<Hook.Result> run : runs) {
            String log = run.join().log();
            assertFalse(log.contains("timed out") || log.contains("no time is left"), log);
        }
    }

    @Test
    void a_wrong_setting_is_named() throws IOException {
        create(VALKEY, spec -> spec.replicasPerPrimary(0));
        Map<String, String> wrong = Map.of(
                "PRESTOP_PORT",
                "tcp://cache",
                "PRESTOP_TIMEOUT_SECONDS",
                "2",
                "PRESTOP_STAY_SECONDS",
                "1.5",
                "PRESTOP_TLS",
                "maybe",
                "PRESTOP_CLI",
                "missing-cli");
        for (Map.Entry<String, String> setting : wrong.entrySet()) {
            Hook.in(directory, VALKEY)
                    .with(setting.getKey(), setting.getValue())
                    .run(cluster, "cache-0")
                    .assertIs(1, setting.getKey());
        }
        Hook.in(directory, VALKEY)
                .with("PRESTOP_PASSWORD_FILE", directory.resolve("missing"))
                .run(cluster, "cache-0")
                .assertIs(1, "cannot be read");
    }
}
