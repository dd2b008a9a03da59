package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Story;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverMismatchesTest {
    private final Story story = Story.of(Topology.of(3, 1, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-0");

    private Member member(String pod) {
        return story.simulation().view().ofPod(pod).orElseThrow();
    }

    private void set(String name, String onPrimary, String onReplica) {
        story.cluster().configure("cache-0", name, onPrimary);
        story.cluster().configure("cache-3", name, onReplica);
    }

    private String remarks() {
        return TakeoverNotes.remarks(member("cache-0"), member("cache-3"));
    }

    @ParameterizedTest
    @CsvSource({
        "notify-keyspace-events, xE, '', true",
        "notify-keyspace-events, AKE, xKE, true",
        "notify-keyspace-events, gxE, AE, false",
        "notify-keyspace-events, x, '', false",
        "proto-max-bulk-len, 1073741824, 536870912, true",
        "proto-max-bulk-len, 536870912, 1073741824, false",
        "client-query-buffer-limit, 1073741824, 1048576, true",
        "timeout, 0, 300, true",
        "timeout, 300, 0, false",
        "maxclients, 100, 10000, false",
        "appendonly, yes, no, true",
        "appendonly, no, yes, false",
        "save, 3600 1, '', true",
        "save, 3600 1, 60 1, false",
        "save, '', 3600 1, false",
        "cluster-databases, 16, 1, true",
        "cluster-allow-reads-when-down, yes, no, true",
        "maxmemory-policy, allkeys-lru, noeviction, false",
        "client-output-buffer-limit, normal 0 0 0 slave 1 1 1 pubsub 0 0 0, normal 0 0 0 slave 1 1 1 pubsub 9 9 9, true",
        "client-output-buffer-limit, normal 0 0 0 slave 1 1 1 pubsub 0 0 0, normal 0 0 0 replica 2 2 2 pubsub 0 0 0, false"
    })
    void a_setting_is_named_only_if_clients_would_notice_and_is_no_obstacle(
            String name, String primary, String replica, boolean named) {
        set(name, primary, replica);
        assertEquals(named, remarks().contains("cache-3 has " + name), remarks());
        assertEquals(Optional.empty(), TakeoverMismatches.obstacle(member("cache-0"), member("cache-3")));
    }

    @Test
    void the_eviction_policy_counts_if_the_taker_has_a_memory_limit() {
        set(Setting.MAXMEMORY_POLICY, "noeviction", "allkeys-lru");
        story.cluster().memory("cache-3", 1 << 20, 1L << 30);
        assertEquals(". cache-3 has maxmemory-policy allkeys-lru where cache-0 has noeviction", remarks());
    }

    @Test
    void a_weaker_fsync_counts_if_both_have_an_append_only_file() {
        set(Setting.APPEND_FSYNC, "always", "everysec");
        assertEquals("", remarks());
        set(Setting.APPEND_ONLY, "yes", "yes");
        assertTrue(remarks().contains("appendfsync everysec"), remarks());
    }

    @Test
    void keys_in_a_database_that_the_taker_lacks_are_an_obstacle() {
        set(Setting.CLUSTER_DATABASES, "16", "4");
        ServerProfile five = new ServerProfile(
                Optional.empty(),
                Set.of(),
                0,
                5,
                false,
                Optional.empty(),
                Set.of(),
                UserAndModuleUsage.NONE,
                ClientActivity.NONE);
        String why = TakeoverMismatches.obstacle(primaryWith(five), member("cache-3"))
                .orElseThrow();
        assertTrue(why.contains("cache-0 has keys in database 4"), why);
    }

    @Test
    void a_missing_user_is_an_obstacle_while_the_clients_cannot_be_listed() {
        story.cluster().createUser("shop", "cache-0");
        ServerProfile unread = member("cache-0")
                .profile()
                .orElseThrow()
                .with(new UserAndModuleUsage(Set.of("shop"), Set.of(), Optional.of("timeout")));
        String why = TakeoverMismatches.obstacle(primaryWith(unread), member("cache-3"))
                .orElseThrow();
        assertTrue(why.contains("which may be in use on cache-0 (timeout)"), why);
    }

    private Member primaryWith(ServerProfile profile) {
        return story.simulation()
                .view()
                .withReport(story.cluster().id("cache-0"), report -> report.with(profile))
                .ofPod("cache-0")
                .orElseThrow();
    }

    @Test
    void many_users_with_long_names_make_a_short_note() {
        IntStream.range(0, 1000).forEach(i -> story.cluster().createUser(i + "x".repeat(1000), "cache-0"));
        assertTrue(remarks().contains("and 995 more") && remarks().length() < 500, remarks());
    }

    @Test
    void a_user_for_replication_that_the_new_primary_lacks_is_named() {
        set("masterauth", "secret", "secret");
        set(Setting.PRIMARY_USER, "replication", "");
        assertTrue(
                remarks().contains("cache-0 cannot replicate cache-3, which lacks the user in its masteruser"),
                remarks());
        story.cluster().createUser("replication", "cache-3");
        assertEquals("", remarks());
    }

    @ParameterizedTest
    @CsvSource({"'', cache-0 has no masterauth", "wrong-secret, and its masterauth and masteruser"})
    void a_link_that_stays_down_names_the_setting(String password, String advice) {
        set("masterauth", password, "secret");
        story.enters().cluster().cutLink("cache-0", true);
        story.off().waits(Reason.WaitingForReplica, "its replication link is down", advice);
        assertFalse(story.message().contains("secret"), story.message());
    }

    @Test
    void a_spare_that_could_not_log_in_or_lacks_a_module_is_not_lent() {
        List<Consumer<InMemoryCluster>> differences =
                List.of(c -> c.configure("cache-0", "masterauth", "secret"), c -> c.loadModule("search", "cache-0"));
        for (Consumer<InMemoryCluster> difference : differences) {
            Story spare = Story.of(Topology.of(3, 1, 1), "cache-3");
            difference.accept(spare.cluster());
            assertFalse(spare.enters().steps().contains("lend cache-6"));
        }
    }
}
