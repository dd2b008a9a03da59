package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.AuthSpec;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Tests on real servers what replication does not copy: users, the password for replication, and functions. */
class TakeoverIT {
    private static final String NAME = "patch";
    private static final String LIBRARY = "#!lua name=sums\nredis.register_function('seven', function() return 7 end)";

    private Scene scene;

    @AfterEach
    void stop() {
        if (scene != null) {
            scene.close();
        }
    }

    private void on(String pod, Consumer<Jedis> commands) {
        try (Jedis jedis = scene.cluster.jedis(pod)) {
            commands.accept(jedis);
        }
    }

    private void createUser(String pod) {
        on(pod, jedis -> jedis.aclSetUser("shop", "on", ">of-the-shop", "~*", "+@all"));
    }

    private Jedis application(String pod) {
        return new Jedis(scene.cluster.address(pod), scene.cluster.access("shop", "of-the-shop"));
    }

    private void awaitMessage(ConditionType type, String part) {
        scene.maintenances.await(
                NAME,
                type + " says " + part,
                m -> ConditionList.find(m, type)
                        .filter(condition -> condition.getMessage().contains(part))
                        .isPresent());
    }

    private void end() {
        scene.maintenances.delete(NAME);
        scene.maintenances.awaitGone(NAME);
    }

    private void assertHasFunction(String pod) {
        on(pod, jedis -> assertEquals(7L, jedis.fcall("seven", List.of(), List.of())));
    }

    @Test
    void the_user_of_the_application_is_needed_before_the_handover_and_again_before_the_failback() {
        scene = new Scene("valkey:9.1");
        createUser("cache-0");
        try (Jedis shop = application("cache-0")) {
            shop.ping();
            scene.maintenances.on(NAME, "cache-0");
            scene.maintenances.awaitStalled(NAME, Reason.NoEligibleTaker);
            awaitMessage(ConditionType.Ready, "cache-3 lacks the user shop");
            assertFalse(scene.closed("cache-0"));
            createUser("cache-3");
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
        }
        try (Jedis shop = application("cache-3")) {
            shop.ping();
            scene.cluster.recreatePod("cache-0");
            scene.maintenances.delete(NAME);
            scene.maintenances.awaitStalled(NAME, Reason.CannotRestore);
            awaitMessage(ConditionType.Ready, "cache-0 lacks the user shop");
            createUser("cache-0");
            scene.maintenances.awaitGone(NAME);
        }
        scene.assertRestored();
    }

    @Test
    void a_missing_masterauth_is_named_at_once_and_a_wrong_one_when_the_link_stays_down() {
        scene = new Scene("redis:7.0", spec -> spec.password("of-the-cluster"));
        on("cache-0", jedis -> jedis.configSet("masterauth", ""));
        scene.maintenances.on(NAME, "cache-0", spec -> {
            AuthSpec auth = new AuthSpec();
            auth.setSecretName("cache-auth");
            spec.setConnection(new ConnectionSpec());
            spec.getConnection().setAuth(auth);
        });
        scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
        awaitMessage(ConditionType.NodesDiffer, "cache-0 has no masterauth");
        on("cache-0", jedis -> jedis.configSet("masterauth", "of-yesterday"));
        scene.maintenances.delete(NAME);
        awaitMessage(ConditionType.Ready, "check the log of pod cache-0, and its masterauth");
        on("cache-0", jedis -> jedis.configSet("masterauth", "of-the-cluster"));
        scene.maintenances.awaitGone(NAME);
        scene.assertRestored();
    }

    @Test
    void a_node_that_comes_back_as_a_replica_has_its_functions_and_its_slots_in_the_end() {
        scene = new Scene("valkey:9.1");
        List.of("cache-0", "cache-1", "cache-2").forEach(pod -> on(pod, jedis -> jedis.functionLoad(LIBRARY)));
        scene.maintenances.on(NAME, "cache-0", spec -> spec.setDemoteNode(false));
        scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
        scene.kill("cache-0");
        scene.awaitThat("its replica is elected in the empty shard", () -> {
            try (Jedis jedis = scene.cluster.jedis("cache-3")) {
                return jedis.info("replication").contains("role:master");
            }
        });
        scene.revive("cache-0");
        scene.awaitThat("it replicates", () -> {
            try (Jedis jedis = scene.cluster.jedis("cache-3")) {
                return jedis.info("replication").contains("state=online");
            }
        });
        end();
        assertTrue(scene.steps().containsAll(List.of("LetGo", "CopyFunctions")), scene.steps()::toString);
        assertHasFunction("cache-0");
        scene.assertRestored();
    }

    @Test
    void a_spare_has_its_functions_again_in_the_end() {
        scene = new Scene("valkey:8.1", spec -> spec.replicasPerPrimary(0).spares(1));
        scene.cluster.pods().forEach(pod -> on(pod, jedis -> jedis.functionLoad(LIBRARY)));
        scene.maintenances.on(NAME, "cache-1", spec -> spec.setDemoteNode(true));
        scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
        end();
        scene.cluster.pods().forEach(this::assertHasFunction);
        scene.assertRestored();
    }
}
