package dev.redismaintenance.server.slots;

import static dev.redismaintenance.server.ThreePrimaries.key;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.server.Refused;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.client.JedisSlotWork;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a migration to an older server, which cannot read the keys. */
class IncompatibleTargetRollbackIT {
    private static final SlotRanges SLOTS = SlotRanges.of(0, 3);

    private final JedisSlotWork work = new JedisSlotWork();

    /**
     * The test starts with slots that are already MIGRATING to a server too old to read their keys. redis-cli or an
     * earlier operator version can leave this state, because both notice the problem only at the first key.
     */
    @ParameterizedTest
    @CsvSource({"REDIS_80, REDIS_70", "VALKEY_91, VALKEY_81"})
    void no_slot_is_opened_and_one_that_is_open_goes_back_unless_some_of_it_has_arrived(Flavour newer, Flavour older)
            throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(newer)) {
            LocalServer target = cluster.addEmpty(older);
            cluster.fill(SLOTS, 3, 10);
            for (int slot : new int[] {1, 2}) {
                cluster.tell(
                        target,
                        "CLUSTER",
                        "SETSLOT",
                        String.valueOf(slot),
                        "IMPORTING",
                        cluster.id(cluster.source).value());
                cluster.tell(
                        cluster.source,
                        "CLUSTER",
                        "SETSLOT",
                        String.valueOf(slot),
                        "MIGRATING",
                        cluster.id(target).value());
            }
            // This key is written as a client would write it after an ASK redirection.
            try (Line client = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(10)).open(target.endpoint())) {
                client.requireOk(
                        "SET",
                        client.askAll(List.of(Line.words("ASKING"), Line.words("SET", key(2, 100), "new")))
                                .get(1));
            }
            Order order = Values.order(
                    new Transfer(cluster.id(cluster.source), cluster.id(target), SLOTS),
                    cluster.source.endpoint(),
                    target.endpoint(),
                    List.of(),
                    Optional.empty());
            Refused.as(
                    Kind.Refused,
                    () -> work.move(order, new Steps()),
                    newer.product + " " + newer.version,
                    older.product + " " + older.version,
                    "update it",
                    "slots 2 stay open");
            assertEquals(
                    Set.of("[2->-" + cluster.id(target) + "]"),
                    cluster.own(cluster.source).openSlots());
            assertEquals(
                    Set.of("[2-<-" + cluster.id(cluster.source) + "]"),
                    cluster.own(target).openSlots());
            assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
            for (int slot = 0; slot <= 3; slot++) {
                assertEquals(3, cluster.keys(cluster.source, slot));
            }
        }
    }
}
