package dev.redismaintenance.operator.scenario.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.ShardSubscribersAnnotation;
import dev.redismaintenance.operator.support.RedirectedClient;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.operator.support.ShardSubscriber;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;

/**
 * Tests that {@code SSUBSCRIBE} clients get messages again after their slot has moved to another server, and that the
 * operator closes no other connection.
 */
class ShardSubscribersIT {
    private static final String NAME = "patch";

    private Scene scene;

    @AfterEach
    void stop() {
        scene.close();
    }

    private ShardSubscriber subscriberOf(String pod) {
        return new ShardSubscriber(scene.cluster, RedirectedClient.keyOf(scene.cluster, pod));
    }

    private void end() {
        scene.mode(NAME, Mode.Off);
        NodeMaintenance ended = scene.maintenances.awaitReady(NAME, Reason.Restored);
        assertEquals("", ShardSubscribersAnnotation.text(ended));
    }

    @Core
    @ParameterizedTest
    @Variants({"valkey:9.1", "valkey:8.1", "redis:7.0", "redis:8.0", "redis:8.8"})
    void a_subscriber_that_reconnects_gets_messages_after_the_handover_and_after_the_failback(String image) {
        scene = new Scene(image);
        try (ShardSubscriber moved = subscriberOf("cache-0");
                ShardSubscriber elsewhere = subscriberOf("cache-1");
                Jedis plain = scene.cluster.jedis("cache-0");
                Jedis classic = scene.cluster.jedis("cache-3")) {
            long id = plain.clientId();
            classic.sendCommand(Protocol.Command.SUBSCRIBE, "news");
            scene.maintenances.on(NAME, "cache-0");
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            moved.awaitMessage();
            end();
            moved.awaitMessage();

            assertEquals(3, moved.connections());
            assertEquals(1, elsewhere.connections());
            assertEquals(id, plain.clientId());
            assertEquals(2, ((List<?>) classic.sendCommand(Protocol.Command.PING)).size());
        }
    }

    @ParameterizedTest
    @Variants({"valkey:9.1", "valkey:8.1", "redis:7.0", "redis:8.8"})
    void subscribers_follow_their_slots_away_and_back_and_those_of_the_takers_stay_connected(String image) {
        scene = new Scene(image, spec -> spec.replicasPerPrimary(0));
        try (ShardSubscriber moved = subscriberOf("cache-0");
                ShardSubscriber first = subscriberOf("cache-1");
                ShardSubscriber second = subscriberOf("cache-2")) {
            scene.maintenances.on(NAME, "cache-0");
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            moved.awaitMessage();
            end();
            moved.awaitMessage();

            assertEquals(List.of(3, 1, 1), List.of(moved.connections(), first.connections(), second.connections()));
        }
    }

    @Test
    void another_process_closes_the_subscribers_if_the_first_ends_just_after_the_failover() {
        scene = new Scene("valkey:9.1");
        try (ShardSubscriber moved = subscriberOf("cache-0")) {
            scene.brake.hold("closeClients");
            scene.maintenances.on(NAME, "cache-0");
            scene.brake.awaitHeld("closeClients");
            scene.stopOperator();
            scene.brake.release("closeClients");
            assertEquals(1, moved.connections());

            scene.startOperator();
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            moved.awaitMessage();
        }
    }

    @Test
    void without_the_permissions_the_maintenance_works_and_says_what_is_off() {
        scene = new Scene("valkey:9.1");
        try (ShardSubscriber moved = subscriberOf("cache-0")) {
            deny("-client|kill");
            scene.maintenances.on(NAME, "cache-0", spec -> spec.setDryRun(true));
            awaitNote(
                    ConditionType.ClientsAffected,
                    "Sharded subscribers are not closed: the Redis user of the operator lacks a permission; "
                            + "grant +client|kill");

            deny("-client|list");
            scene.edit(NAME, spec -> {
                spec.setDryRun(false);
                spec.setWaitForClientsSeconds(3600);
            });
            scene.maintenances.awaitReady(NAME, Reason.InMaintenance);
            awaitNote(ConditionType.StaleClients, "grant +client|list");
            assertEquals(
                    ConditionStatus.Unknown,
                    scene.maintenances
                            .condition(NAME, ConditionType.StaleClients)
                            .orElseThrow()
                            .getStatus());
            end();

            assertEquals(1, moved.connections());
            try (Jedis jedis = scene.cluster.jedis("cache-0")) {
                assertEquals(List.of(), jedis.aclLog());
            }
        }
    }

    private void deny(String rule) {
        for (String pod : scene.cluster.pods()) {
            try (Jedis jedis = scene.cluster.jedis(pod)) {
                jedis.aclSetUser("default", rule);
            }
        }
    }

    private void awaitNote(ConditionType type, String part) {
        scene.maintenances.await(
                NAME,
                part,
                m -> ConditionList.find(m, type)
                        .filter(c -> c.getMessage().contains(part))
                        .isPresent());
    }
}
