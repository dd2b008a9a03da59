package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Anybody who may write ConfigMaps can choose the values in a snapshot. */
class ForgedSettingsTest {
    private final World world = new World(Topology.of(3, 1, 0), Flavour.VALKEY_9, Timing.PROMPT);

    @ParameterizedTest
    @CsvSource({
        "repl-backlog-size, 67108864, 107374182400",
        "repl-backlog-size, 67108864, 100gb",
        "cluster-node-timeout, 501, 1",
        "hz, 499, 500",
        "loglevel, warning, debug",
        "repl-diskless-load, on-empty-db, swapdb",
        "slot-migration-max-failover-repl-bytes, 1000000, -1",
        "slot-migration-max-failover-repl-bytes, 1000000, 1000001",
        "cluster-slot-migration-log-max-len, 21, 0",
        "cluster-allow-replica-migration, no, perhaps"
    })
    void a_value_that_no_version_would_have_changed_is_not_set(String name, String present, String recorded) {
        assertEquals(present, valueAfterMaintenance(name, present, recorded));
    }

    @ParameterizedTest
    @CsvSource({
        "repl-backlog-size, 67108864, 16384",
        "repl-backlog-size, 67108864, 67108863",
        "cluster-node-timeout, 501, 502",
        "cluster-node-timeout, 501, 3600000",
        "hz, 499, 1",
        "hz, 19, 100",
        "loglevel, warning, notice",
        "rdbcompression, no, yes",
        "repl-diskless-load, on-empty-db, disabled",
        "slot-migration-max-failover-repl-bytes, 1000000, 0",
        "slot-migration-max-failover-repl-bytes, 1000000, 999999",
        "cluster-slot-migration-log-max-len, 21, 22",
        "cluster-slot-migration-log-max-len, 21, 2147483647",
        "cluster-allow-replica-migration, no, yes"
    })
    void a_value_that_a_version_has_changed_is_restored(String name, String present, String recorded) {
        assertEquals(recorded, valueAfterMaintenance(name, present, recorded));
    }

    private String valueAfterMaintenance(String name, String present, String recorded) {
        MaintenanceLoop operator = world.operator();
        world.kubernetes.apply("patch", "cache-3", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        ConfigMap snapshot =
                world.kubernetes.map(world.kubernetes.snapshotNames().getFirst());
        Map<String, String> data = new TreeMap<>(snapshot.getData());
        data.replaceAll((key, text) -> text.replaceAll(" +" + name + ": .*\n", "")
                .replaceAll("( +)cluster-replica-no-failover: .*\n", "$0$1" + name + ": \"" + recorded + "\"\n"));
        world.kubernetes.put(new ConfigMapBuilder(snapshot).withData(data).build());
        world.cluster.personSets("cache-3", name, present);
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.names().isEmpty());
        return world.cluster.setting("cache-3", name);
    }
}
