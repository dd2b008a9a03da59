package dev.redismaintenance.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.ground.Program;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.atomic.AtomicMove;
import dev.redismaintenance.server.atomic.UnderWay;
import dev.redismaintenance.server.atomic.ValkeyJobs;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests Valkey 9 with a module that does not declare support for atomic migrations, like the modules of valkey-bundle.
 */
class ModulesIT {
    private final Exchange exchange = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(10));

    /** The smallest module: it only registers its name. */
    private static final String SOURCE = """
            typedef int (*Find)(const char *name, void *function);
            typedef void (*Name)(void *context, const char *name, int version, int api);
            int ValkeyModule_OnLoad(void *context, void **arguments, int count) {
                Find find = *(Find *) context;
                Name name;
                find("ValkeyModule_SetModuleAttribs", &name);
                name(context, "plain", 1, 1);
                return 0;
            }
            """;

    @TempDir
    private static Path directory;

    @BeforeAll
    static void build() throws Exception {
        Files.writeString(directory.resolve("plain.c"), SOURCE);
        try {
            Program.run(
                    "",
                    List.of(
                            "cc",
                            "-shared",
                            "-fPIC",
                            "-nostdlib",
                            "-o",
                            directory.resolve("plain.so").toString(),
                            directory.resolve("plain.c").toString()));
        } catch (IOException none) {
            Assumptions.abort("a module cannot be built: " + none.getMessage());
        }
    }

    @Test
    void slots_move_key_by_key() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(
                Flavour.VALKEY_91, "--loadmodule", directory.resolve("plain.so").toString())) {
            SlotRanges slots = SlotRanges.of(0, 20);
            cluster.fill(slots, 5, 10);
            assertEquals(
                    MoveWay.KEY_BY_KEY,
                    new JedisServers().report(cluster.source.endpoint()).way());
            // If the operator starts an atomic migration anyway, the server's refusal must name the module as the
            // cause.
            try (Line source = exchange.open(cluster.source.endpoint());
                    Line target = exchange.open(cluster.target.endpoint())) {
                ServerException refusal = Refused.as(
                        Kind.Refused,
                        () -> new ValkeyJobs(source, target).issue(slots, cluster.id(cluster.target)),
                        "plain");
                assertTrue(ValkeyJobs.refusedForModule(refusal.getMessage()), refusal::getMessage);
            }
            FixedValkey.slotWork().move(cluster.order(slots), new Steps());
            KeyByKey.assertMoved(cluster, slots);
        }
    }

    /**
     * The module rules out atomic slot migration, but only the target has loaded it. The server refuses an atomic
     * migration, and the operator must move the slots key by key instead.
     */
    @Test
    void slots_move_key_by_key_if_only_the_target_has_the_module() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(Flavour.VALKEY_91)) {
            SlotRanges slots = SlotRanges.of(0, 20);
            cluster.fill(slots, 5, 10);
            cluster.target.restart("--loadmodule", directory.resolve("plain.so").toString());
            ThreePrimaries.eventually(
                    "back",
                    () -> cluster.tell(cluster.target, "CLUSTER", "INFO").contains("cluster_state:ok"));
            cluster.awaitAgreement();
            SlotWork.Order order = cluster.order(slots);
            UnderWay underWay = new UnderWay();
            underWay.begins(order);
            try (Line source = exchange.open(order.source());
                    Line target = exchange.open(order.target())) {
                ServerException refusal = Refused.as(
                        Kind.Refused,
                        () -> new AtomicMove(source, target, order, new Steps(), underWay, exchange).run());
                assertTrue(ValkeyJobs.refusedForModule(refusal.getMessage()), refusal::getMessage);
            }
            FixedValkey.slotWork().move(cluster.order(slots), new Steps());
            KeyByKey.assertMoved(cluster, slots);
        }
    }
}
