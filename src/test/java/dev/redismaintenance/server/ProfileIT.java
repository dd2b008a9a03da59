package dev.redismaintenance.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

/**
 * Tests what real servers report about their users, modules and functions, and how the operator's commands change
 * these.
 */
class ProfileIT {
    private final JedisServers servers = new JedisServers();

    private static String library(String name, int result) {
        return "#!lua name=" + name + "\nredis.register_function('f_" + name + "', function() return " + result
                + " end)";
    }

    private ServerProfile profile(LocalServer server) throws ServerException {
        return servers.report(server.endpoint()).profile();
    }

    @ParameterizedTest
    @EnumSource
    void users_and_their_clients_are_read_without_a_secret_and_without_a_refused_command(Flavour flavour)
            throws Exception {
        try (LocalServer server = LocalServer.start(flavour, ConnectionSettings.PLAIN);
                Jedis admin = new Jedis(server.address(), LocalServer.PORT);
                Jedis shop = new Jedis(server.address(), LocalServer.PORT)) {
            assertFalse(profile(server).hasPrimaryAuth());
            admin.configSet("masterauth", "never-shown");
            admin.aclSetUser("shop", "on", ">never-shown", "+@all");
            admin.aclSetUser("idle");
            shop.auth("shop", "never-shown");

            NodeReport report = servers.report(server.endpoint());
            assertEquals(
                    Optional.of(Set.of("default", "shop", "idle")),
                    report.profile().users());
            assertEquals(Set.of(), report.profile().denied());
            assertTrue(report.profile().hasPrimaryAuth() && report.profile().connections() >= 3);
            assertFalse(report.toString().contains("never-shown"));
            List<String> compared = Stream.of(Setting.CLIENT_LIMITS, Setting.NOTICED)
                    .flatMap(List::stream)
                    .toList();
            assertEquals(
                    compared,
                    compared.stream().filter(report.settings()::containsKey).toList());
            assertEquals(
                    Set.of("shop"),
                    servers.usage(server.endpoint(), new UserAndModuleUsage(Set.of("shop", "idle"), Set.of()))
                            .users());

            admin.functionLoad(library("mine", 1));
            admin.aclSetUser(
                    "default",
                    "-acl|users",
                    "-client|list",
                    "-client|kill",
                    "-command|list",
                    "-function|list",
                    "-function|load",
                    "-bgsave");
            ServerProfile restricted = profile(server);
            assertEquals(EnumSet.complementOf(EnumSet.of(OptionalPermission.ACL_DRYRUN)), restricted.denied());
            assertTrue(restricted.users().isEmpty() && restricted.libraries().isEmpty() && restricted.hasLibraries());
            assertEquals(List.of(), admin.aclLog());
        }
    }

    @Test
    void a_module_is_in_use_once_one_of_its_commands_has_run() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.REDIS_88)) {
            UserAndModuleUsage asked = new UserAndModuleUsage(Set.of(), Set.of("vectorset"));
            assertTrue(profile(cluster.source).modules().contains("vectorset"));
            assertEquals(UserAndModuleUsage.NONE, servers.usage(cluster.source.endpoint(), asked));
            cluster.tell(cluster.source, "VADD", ThreePrimaries.key(0, 0), "VALUES", "2", "1", "1", "point");
            assertEquals(asked, servers.usage(cluster.source.endpoint(), asked));
        }
    }

    @ParameterizedTest
    @EnumSource
    void replicating_replaces_functions_leaving_deletes_them_and_a_copy_replaces_none(Flavour flavour)
            throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour, "--repl-diskless-sync-delay", "0")) {
            LocalServer spare = cluster.addEmpty(flavour);
            cluster.tell(cluster.source, "FUNCTION", "LOAD", library("carts", 1));
            cluster.tell(cluster.source, "FUNCTION", "LOAD", library("sums", 1));
            cluster.tell(spare, "FUNCTION", "LOAD", library("own", 1));
            cluster.tell(spare, "ACL", "SETUSER", "shop");
            String script = cluster.tell(spare, "SCRIPT", "LOAD", "return 7");
            Map<String, String> ofSource = profile(cluster.source).libraries().orElseThrow();
            assertFalse(ofSource.containsValue(ServerProfile.CODE_NOT_READ));

            servers.replicate(spare.endpoint(), cluster.id(cluster.source));
            ThreePrimaries.eventually(
                    "copied", () -> cluster.tell(spare, "INFO", "replication").contains("master_link_status:up"));
            assertEquals(Set.of("carts", "sums"), profile(spare).libraryNames());
            servers.letGo(spare.endpoint());
            assertFalse(profile(spare).hasLibraries());
            assertTrue(profile(spare).users().orElseThrow().contains("shop"));
            assertTrue(cluster.tell(spare, "SCRIPT", "EXISTS", script).contains("1"));

            cluster.tell(spare, "FUNCTION", "LOAD", library("sums", 2));
            for (String name : List.of("carts", "sums", "carts", "deleted")) {
                servers.copyLibrary(cluster.source.endpoint(), spare.endpoint(), name);
            }
            Map<String, String> restored = profile(spare).libraries().orElseThrow();
            assertEquals(ofSource.keySet(), restored.keySet());
            assertEquals(ofSource.get("carts"), restored.get("carts"));
            assertFalse(ofSource.get("sums").equals(restored.get("sums")));
        }
    }

    @Test
    void slots_of_redis_move_key_by_key_if_the_atomic_way_would_replace_a_library() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.REDIS_88)) {
            SlotRanges slots = SlotRanges.of(0, 9);
            cluster.fill(slots, 2, 10);
            cluster.tell(cluster.source, "FUNCTION", "LOAD", library("sums", 1));
            cluster.tell(cluster.target, "FUNCTION", "LOAD", library("sums", 2));
            new JedisSlotWork().move(cluster.order(slots), new Steps());
            assertEquals(20, cluster.held(cluster.target, slots));
            assertEquals("2", cluster.tell(cluster.target, "FCALL", "f_sums", "0"));
        }
    }
}
