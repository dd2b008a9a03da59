package dev.redismaintenance.operator.scenario.slots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.RedirectedCommands;
import dev.redismaintenance.ground.RepeatedWrites;
import dev.redismaintenance.ground.WholeValue;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Variants;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;

/**
 * Each key of the shard that moves has a twin in a shard that stays. Both get the same writes, so they must have the same
 * value at the end.
 */
class WholeValuesIT {
    /** Servers encode and migrate small and large values differently. Redis changes its method at 512 elements. */
    private static final int LARGE = 600;
    /** Ten seconds into a minute of the year 2100. */
    private static final long LATER = 4_102_444_810_000L;

    private enum Kind {
        STRING,
        BITMAP,
        HYPERLOGLOG,
        LIST,
        SET,
        INTEGER_SET,
        SORTED_SET,
        GEO,
        HASH,
        STREAM
    }

    private record Twins(RedirectedCommands client, Kind kind, String moves, String stays) {}

    private final List<RedirectedCommands> clients = new ArrayList<>();
    private Scene scene;
    private boolean fieldsExpire;
    /** Valkey's atomic migration keeps the pending entries of trimmed messages only from 9.1.5 on. */
    private boolean trimsStreams = true;

    @AfterEach
    void stop() {
        clients.forEach(RedirectedCommands::close);
        scene.close();
    }

    @ParameterizedTest
    @Variants({"valkey:9.1", "redis:8.8", "redis:7.0", "redis:8.0", "valkey:8.1"})
    void a_migration_there_and_back_keeps_every_value_while_a_client_writes(String image) {
        int databases = image.equals("valkey:9.1") ? 3 : 1;
        fieldsExpire = Set.of("valkey:9.1", "redis:8.8", "redis:8.0").contains(image);
        scene = new Scene(
                image, spec -> databases == 1 ? small(spec) : small(spec).args("--cluster-databases", "3"));
        movesThereAndBack(databases);
    }

    @Test
    void the_atomic_migration_of_valkey_keeps_the_values_that_its_known_faults_spare() {
        fieldsExpire = true;
        trimsStreams = false;
        scene = new Scene("valkey:9.1", WholeValuesIT::small).trustingValkey();
        movesThereAndBack(1);
    }

    private static ClusterSpec small(ClusterSpec spec) {
        return spec.replicasPerPrimary(0).smallSecondShard();
    }

    private void movesThereAndBack(int databases) {
        IntStream.range(0, databases)
                .forEach(database -> clients.add(new RedirectedCommands(scene.cluster.address("cache-1"), database)));
        List<Twins> written = create("written", LARGE);
        List<Twins> all = new ArrayList<>(written);
        all.addAll(create("small", 8));
        all.addAll(create("large", LARGE));

        try (RepeatedWrites writes =
                new RepeatedWrites(round -> written.forEach(twins -> write(twins, LARGE + round)))) {
            writes.awaitMore(5);
            scene.maintenances.on("patch", "cache-1");
            scene.maintenances.awaitReady("patch", Reason.InMaintenance);
            assertFalse(scene.servesSlots("cache-1"));
            writes.awaitMore(5);
            scene.maintenances.delete("patch");
            scene.maintenances.awaitGone("patch");
            writes.awaitMore(5);
        }

        scene.assertRestored();
        for (Twins twins : all) {
            assertEquals(
                    WholeValue.of(twins.client(), twins.stays(), fieldsExpire),
                    WholeValue.of(twins.client(), twins.moves(), fieldsExpire),
                    twins.moves() + " in database " + clients.indexOf(twins.client()));
        }
    }

    /** All databases have keys of the same names, with different values. Each kind has a slot of its own. */
    private List<Twins> create(String name, int elements) {
        List<String> moving = tagsOn("cache-1", Kind.values().length);
        String staying = tagsOn("cache-0", 1).getFirst();
        List<Twins> created = new ArrayList<>();
        for (int database = 0; database < clients.size(); database++) {
            for (Kind kind : Kind.values()) {
                String suffix = name + ":" + kind;
                Twins twins =
                        new Twins(clients.get(database), kind, moving.get(kind.ordinal()) + suffix, staying + suffix);
                fill(twins, twins.moves(), database, elements);
                fill(twins, twins.stays(), database, elements);
                created.add(twins);
            }
        }
        return created;
    }

    private List<String> tagsOn(String pod, int count) {
        try (Jedis owner = scene.cluster.jedis(pod)) {
            return RedirectedCommands.tagsOn(owner, count);
        }
    }

    private void fill(Twins twins, String key, int first, int end) {
        RedirectedCommands client = twins.client();
        if (twins.kind() == Kind.STREAM) {
            client.send("XGROUP", "CREATE", key, "readers", 0, "MKSTREAM");
            client.send("XGROUP", "CREATE", key, "idle", 0);
        }
        IntStream.range(first, end).forEach(number -> write(client, twins.kind(), key, number));
        if (twins.kind() == Kind.STREAM && trimsStreams) {
            client.send("XTRIM", key, "MINID", "1-6");
        }
        if ((twins.kind().ordinal() + first) % 2 == 0) {
            client.send("PEXPIREAT", key, LATER + 3_600_000L * twins.kind().ordinal());
        }
    }

    private void write(Twins twins, int number) {
        write(twins.client(), twins.kind(), twins.moves(), number);
        write(twins.client(), twins.kind(), twins.stays(), number);
    }

    private void write(RedirectedCommands client, Kind kind, String key, int number) {
        String word = "\u00ff\r\n" + number;
        switch (kind) {
            case STRING -> client.send("APPEND", key, word);
            case BITMAP -> client.send("SETBIT", key, 3 * number, 1);
            case HYPERLOGLOG -> client.send("PFADD", key, word);
            case LIST -> client.send("RPUSH", key, word);
            case SET -> client.send("SADD", key, word);
            case INTEGER_SET -> client.send("SADD", key, number);
            case SORTED_SET -> client.send("ZADD", key, number / 7.0, word);
            case GEO -> client.send("GEOADD", key, number % 180, number % 80, word);
            case HASH -> {
                client.send("HSET", key, number, word);
                if (fieldsExpire && number % 2 == 0) {
                    client.send("HPEXPIREAT", key, LATER + number, "FIELDS", 1, number);
                }
            }
            case STREAM -> {
                client.send("XADD", key, "1-" + (number + 1), "field", word);
                client.send("XREADGROUP", "GROUP", "readers", "consumer-" + number % 3, "STREAMS", key, ">");
                if (number % 4 == 0) {
                    client.send("XACK", key, "readers", "1-" + (number + 1));
                }
            }
        }
    }
}
