package dev.redismaintenance.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerFaultsTest {
    private static NodeReport server(Flavour flavour, String version) {
        Topology topology = Topology.of(3, 0, 0);
        Simulation simulation = new Simulation(topology, new InMemoryCluster(topology, flavour, Timing.PROMPT));
        return Values.withVersion(simulation.view().reports().findFirst().orElseThrow(), version);
    }

    @ParameterizedTest
    @CsvSource({
        "9.0.0, false", "9.0.8, false", "9.0.9, true", "9.0.11, true", "9.1.0, false", "9.1.4, false", "9.1.5, true",
        "9.2.0, false", "9.2.1, false", "9.2.2, true", "9.3.0, true", "10.0.0, true", "9.1.2-vendor, false",
                "unstable, true"
    })
    void valkey_migrates_atomically_only_if_both_ends_have_all_fixes(String version, boolean atomic) {
        NodeReport one = server(Flavour.VALKEY_9, version);
        NodeReport fixed = server(Flavour.VALKEY_9, "9.1.5");
        MoveWay expected = atomic ? MoveWay.ATOMIC_FROM_SOURCE : MoveWay.KEY_BY_KEY;
        assertEquals(List.of(expected, expected), List.of(one.wayTo(fixed), fixed.wayTo(one)));
    }

    @ParameterizedTest
    @CsvSource({
        "8.4.0, 0, 1, KEY_BY_KEY",
        "8.10.5, 0, 2, KEY_BY_KEY",
        "8.10.5, 1, 0, ATOMIC_FROM_TARGET",
        "8.12.0, 1, 1, ATOMIC_FROM_TARGET"
    })
    void redis_before_8_12_migrates_atomically_only_to_a_target_that_needs_no_replica(
            String version, String ofSource, String ofTarget, MoveWay way) {
        NodeReport redis = server(Flavour.REDIS_8, version);
        assertEquals(
                way,
                redis.with(Setting.MIN_REPLICAS_TO_WRITE, ofSource)
                        .wayTo(redis.with(Setting.MIN_REPLICAS_TO_WRITE, ofTarget)));
    }

    @ParameterizedTest
    @CsvSource({"9.0.8, false", "9.1.0, true", "9.1.4, true", "9.1.5, false", "9.2.0, false"})
    void only_valkey_9_1_before_9_1_5_mishandles_msetex(String version, boolean faulty) {
        assertEquals(faulty, server(Flavour.VALKEY_9, version).needs(Precaution.NO_MOVE_UNDER_MSETEX));
    }

    @ParameterizedTest
    @CsvSource({
        "9.1.0, 8.1.1, false", "9.1.1, 9.0.6, false", "9.1.1, 9.1.3, false", "9.0.5, 9.1.2, false",
        "9.1.0, 9.1.2, true", "9.1.2, 8.1.1, true", "9.1.3, 9.1.0, true", "9.0.5, 8.1.1, true"
    })
    void a_server_that_does_not_validate_listpacks_reads_only_those_of_its_own_encoding(
            String reader, String writer, boolean reads) {
        assertEquals(reads, server(Flavour.VALKEY_9, reader).readsKeysOf(server(Flavour.VALKEY_9, writer)));
    }

    @Test
    void the_fixes_of_each_fault_are_ascending_and_follow_its_first_version() {
        for (ServerFault fault : ServerFaults.ALL) {
            List<ServerVersion> later = fault.fixedIn().stream()
                    .filter(fix -> fix.compareTo(fault.since()) > 0)
                    .sorted()
                    .toList();
            assertEquals(later, fault.fixedIn(), fault.effect());
        }
    }
}
