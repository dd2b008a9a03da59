package dev.redismaintenance.operator.scenario.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/**
 * Tests maintenances with an ACL user that has few permissions. For example, the pods of valkey-operator name only such
 * a user.
 */
class RestrictedUserIT {
    private static final String USER = "_operator";

    /** The ACL rules that valkey-operator 0.5 gives its own user. */
    private static final String RULES =
            "+@connection +info +role +config|get +config|set +acl|load +acl|getuser +acl|users +cluster|myid "
                    + "+cluster|myshardid +cluster|info +cluster|nodes +cluster|meet "
                    + "+cluster|addslotsrange +cluster|replicate +cluster|forget "
                    + "+cluster|failover +cluster|getslotmigrations +cluster|migrateslots +cluster|set-config-epoch";

    private static Scene scene(int replicas, String changes) {
        Scene scene = new Scene("valkey/valkey:9.1", spec -> spec.replicasPerPrimary(replicas));
        scene.ground
                .client
                .resource(new SecretBuilder()
                        .withNewMetadata()
                        .withNamespace(scene.ground.namespace)
                        .withName("restricted")
                        .endMetadata()
                        .addToStringData("user", USER)
                        .addToStringData("password", "word")
                        .build())
                .create();
        setUser(scene, "on >word " + RULES + changes);
        return scene;
    }

    private static void setUser(Scene scene, String rules) {
        for (String pod : scene.cluster.pods()) {
            try (Jedis server = scene.cluster.jedis(pod)) {
                server.aclSetUser(USER, rules.split(" "));
            }
        }
    }

    private static void begin(Scene scene, String name, String pod) {
        scene.maintenances.on(
                name,
                pod,
                spec -> spec.setConnection(Serialization.unmarshal(
                        "auth: {secretName: restricted, usernameKey: user}", ConnectionSpec.class)));
    }

    private static String stalled(Scene scene, String name, Reason reason) {
        scene.maintenances.awaitStalled(name, reason);
        return scene.maintenances
                .condition(name, ConditionType.Ready)
                .orElseThrow()
                .getMessage();
    }

    private static void end(Scene scene, String name) {
        scene.maintenances.delete(name);
        scene.maintenances.awaitGone(name);
        scene.assertRestored();
    }

    @Core
    @Test
    void a_user_that_may_not_ask_for_its_permissions_hands_over_and_the_status_says_what_was_not_checked() {
        try (Scene scene = scene(1, "").withLedger()) {
            begin(scene, "patch", "cache-1");

            NodeMaintenance ready = scene.maintenances.awaitReady("patch", Reason.InMaintenance);

            assertFalse(scene.servesSlots("cache-1"));
            String status = Serialization.asJson(ready.getStatus());
            assertTrue(
                    status.contains("the permissions were not checked, because the Redis user may not run ACL DRYRUN"),
                    status);
            assertFalse(status.contains("NotCompared"), status);
            end(scene, "patch");
        }
    }

    @Test
    void a_refused_failover_stalls_the_maintenance_with_the_missing_permission_and_it_can_be_undone() {
        try (Scene scene = scene(1, " -cluster|failover").withLedger()) {
            begin(scene, "patch", "cache-1");

            String message = stalled(scene, "patch", Reason.CommandNotPermitted);

            assertTrue(message.contains("grant +cluster|failover. No role has changed"), message);
            assertTrue(scene.servesSlots("cache-1"));
            end(scene, "patch");
        }
    }

    @Test
    void no_failover_begins_while_the_migrations_of_others_cannot_be_seen() {
        try (Scene scene = scene(1, " -cluster|getslotmigrations")) {
            begin(scene, "patch", "cache-1");

            assertTrue(stalled(scene, "patch", Reason.GateRefused)
                    .contains("lacks +cluster|getslotmigrations on cache-0"));
            assertEquals(List.of(), scene.steps());
        }
    }

    @Test
    void slots_move_only_with_known_permissions() {
        try (Scene scene = scene(0, "")) {
            begin(scene, "patch", "cache-1");

            String message = stalled(scene, "patch", Reason.GateRefused);

            assertTrue(message.contains("slots move only with known permissions"), message);
            scene.assertRestored();

            setUser(scene, "+@all ~*");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            end(scene, "patch");
        }
    }

    @Test
    void a_replica_needs_no_permission_for_a_failover_or_a_reset() {
        try (Scene scene =
                scene(1, " +acl|dryrun -cluster|failover -cluster|replicate -cluster|meet -cluster|forget")) {
            begin(scene, "patch", "cache-4");

            scene.maintenances.awaitReady("patch", Reason.InMaintenance);

            end(scene, "patch");
        }
    }
}
