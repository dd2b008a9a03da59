package dev.redismaintenance.server.keybykey;

import static dev.redismaintenance.server.KeyByKey.assertMoved;
import static dev.redismaintenance.server.KeyByKey.assertNothingLost;
import static dev.redismaintenance.server.KeyByKey.assertNothingOpen;
import static dev.redismaintenance.server.KeyByKey.carry;
import static dev.redismaintenance.server.KeyByKey.open;
import static dev.redismaintenance.server.KeyByKey.setSlot;
import static dev.redismaintenance.server.KeyByKey.traffic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.AllKinds;
import dev.redismaintenance.server.Certificates;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Flavour;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.server.PairWriter;
import dev.redismaintenance.server.Refused;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.Steps;
import dev.redismaintenance.server.Tags;
import dev.redismaintenance.server.ThreePrimaries;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.slots.KeyCount;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import dev.redismaintenance.tier.Core;
import dev.redismaintenance.tier.Variants;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slots of real servers, moved key by key. Redis 8.0 does here as 7.0 does. */
@ParameterizedClass
@Variants({"REDIS_70", "REDIS_88", "VALKEY_81", "VALKEY_91"})
class KeyByKeyMoveIT {
    private static final Duration CONNECT = Duration.ofSeconds(2);
    private static final Duration READ = Duration.ofSeconds(3);

    @Parameter
    Flavour flavour;

    private final KeyByKeyMove mover = new KeyByKeyMove(new Exchange(CONNECT, READ));

    private static Inventory counted(ThreePrimaries cluster, SlotRanges slots) throws ServerException {
        return new KeyCount(new Exchange(CONNECT, READ)).count(cluster.source.endpoint(), cluster.id(cluster.source), slots, new Steps());
    }

    @Core
    @Test
    void all_kinds_of_keys_arrive_as_they_were() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour);
                Line at = new Exchange(CONNECT, Duration.ofSeconds(20)).open(cluster.source.endpoint())) {
            List<byte[]> keys = AllKinds.write(at, List.of(Tags.of(5), Tags.of(6), Tags.of(99)), flavour);
            cluster.fill(SlotRanges.of(100, 130), 50, 100);
            cluster.fill(SlotRanges.of(131, 131), 3000, 10);
            SlotRanges slots = SlotRanges.of(0, 511).plus(SlotRanges.of(8000, 8000));
            Map<String, List<String>> before = AllKinds.look(at, keys, flavour);
            Inventory inventory = counted(cluster, slots);
            assertEquals(keys.size() + 31 * 50 + 3000, inventory.keys(slots));

            Steps steps = new Steps();
            mover.move(cluster.order(cluster.source, slots, ConnectionSettings.PLAIN, Optional.of(inventory)), steps);

            assertMoved(cluster, slots);
            assertEquals(slots, steps.moved);
            assertEquals(inventory.keys(slots), steps.keys);
            assertEquals(inventory.bytes(slots), steps.bytes);
            try (Line target = new Exchange(CONNECT, Duration.ofSeconds(20)).open(cluster.target.endpoint())) {
                Map<String, List<String>> after = AllKinds.look(target, keys, flavour);
                before.forEach((key, facts) -> assertEquals(facts, after.get(key)));
            }
        }
    }

    @Test
    void the_inventory_tells_bytes_big_keys_and_libraries() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            cluster.fill(SlotRanges.of(10, 12), 20, 1000);
            cluster.fill(SlotRanges.of(13, 13), 6000, 10);
            cluster.fill(SlotRanges.of(14, 14), 1, 20_000_000);
            cluster.tell(cluster.source, "FUNCTION", "LOAD", "#!lua name=mylib\nredis.register_function('f', function() return 1 end)");
            Inventory inventory = counted(cluster, SlotRanges.of(11, 20));
            assertEquals(Set.of(11, 12, 13, 14), inventory.slots().keySet());
            assertEquals(20, inventory.keys(11));
            assertTrue(inventory.bytes(11) > 20_000 && inventory.bytes(11) < 30_000, () -> inventory.slots().toString());
            assertEquals(6000, inventory.keys(13));
            assertEquals(1, inventory.bigKeys().size());
            assertEquals(14, inventory.bigKeys().get(0).slot());
            assertEquals("string", inventory.bigKeys().get(0).type());
            assertEquals(Set.of("mylib"), inventory.libraries());
            assertTrue(inventory.exact());
        }
    }

    @Test
    void nothing_is_lost_and_no_client_sees_an_error_under_load() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour); Traffic traffic = traffic(cluster)) {
            traffic.awaitWrites(2000);
            SlotRanges slots = SlotRanges.of(0, 1999);
            cluster.fill(slots, 10, 1000);
            mover.move(cluster.order(slots), new Steps());
            traffic.awaitWrites(500);
            Traffic.Report report = traffic.stop();
            assertNothingLost(report);
            assertEquals(0, report.failed(), report::toString);
            assertMoved(cluster, slots);
        }
    }

    @Test
    void commands_on_several_keys_of_a_slot_change_all_of_them_or_are_told_to_try_again() throws Exception {
        SlotRanges slots = SlotRanges.of(0, 19);
        List<String> tags = slots.stream().mapToObj(Tags::of).toList();
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            // older than what takes several MIGRATE, the other key of each pair is younger: Redis 7.0 lists keys by age, and they would go together
            tags.forEach(tag -> cluster.tell(cluster.source, "MSET", PairWriter.key(tag, "a"), "0", PairWriter.key(tag, "c"), "0"));
            cluster.fill(slots, 100, 10_000);
            try (PairWriter writer = new PairWriter(cluster.servers(), tags)) {
                writer.awaitRound();
                mover.move(cluster.order(slots), new Steps());
                writer.awaitRound();
                assertTrue(writer.stopAndCheck() > 0, "it met no slot that was half-way, so this shows nothing");
            }
            assertMoved(cluster, slots);
        }
    }

    @Test
    void under_load_with_replicas_too() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            LocalServer copy = cluster.addReplica(flavour, cluster.source, "--cluster-allow-replica-migration", "no");
            LocalServer other = cluster.addReplica(flavour, cluster.target, "--cluster-allow-replica-migration", "no");
            SlotRanges slots = SlotRanges.of(0, 999);
            try (Traffic traffic = traffic(cluster)) {
                traffic.awaitWrites(1000);
                cluster.fill(slots, 10, 1000);
                mover.move(cluster.order(slots), new Steps());
                Traffic.Report report = traffic.stop();
                assertNothingLost(report);
                assertEquals(0, report.failed(), report::toString);
            }
            assertMoved(cluster, slots);
            for (LocalServer replica : List.of(copy, other)) {
                ThreePrimaries.eventually("no replica keeps a slot open", () -> cluster.own(replica).openSlots().isEmpty());
            }
            ThreePrimaries.eventually("the copy has let go", () -> slots.stream().limit(50).allMatch(slot -> cluster.keys(copy, slot) == 0));
            ThreePrimaries.eventually("the other has them", () -> slots.stream().limit(50).allMatch(slot -> cluster.keys(other, slot) >= 10));
        }
    }

    @Core
    @Test
    void goes_on_from_each_state_that_a_cut_leaves() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            SlotRanges slots = SlotRanges.of(0, 9);
            cluster.fill(slots, 4, 10);
            String from = cluster.id(cluster.source).value();
            String to = cluster.id(cluster.target).value();
            // 1: only the target was told
            setSlot(cluster, cluster.target, 1, "IMPORTING", from);
            // 2: both were
            open(cluster, 2);
            // 3: the target has forgotten
            setSlot(cluster, cluster.source, 3, "MIGRATING", to);
            // 4: half of the keys have gone, and one was written anew on the target
            open(cluster, 4);
            carry(cluster, 4, 0, 1);
            assertEquals(new Reply.Text("OK"), asking(cluster, "SET", ThreePrimaries.key(4, 0), "newer").get(0));
            // 5: a key on both sides, changed on the source since
            open(cluster, 5);
            cluster.tell(cluster.source, "MIGRATE", cluster.target.address(), "6379", "", "0", "1000", "COPY", "KEYS", ThreePrimaries.key(5, 0));
            cluster.tell(cluster.source, "SET", ThreePrimaries.key(5, 0), "newer");
            // 6: all gone, nobody was told
            open(cluster, 6);
            carry(cluster, 6, 0, 1, 2, 3);
            // 7: the target owns it, the source was not told
            open(cluster, 7);
            carry(cluster, 7, 0, 1, 2, 3);
            setSlot(cluster, cluster.target, 7, "NODE", to);
            // 8: all done but for the witness
            open(cluster, 8);
            carry(cluster, 8, 0, 1, 2, 3);
            setSlot(cluster, cluster.target, 8, "NODE", to);
            setSlot(cluster, cluster.source, 8, "NODE", to);

            mover.move(cluster.order(slots), new Steps());

            assertMoved(cluster, slots);
            for (int slot = 0; slot <= 9; slot++) {
                assertEquals(4, cluster.keys(cluster.target, slot), "keys in slot " + slot);
            }
            assertEquals("newer", cluster.tell(cluster.target, "GET", ThreePrimaries.key(4, 0)));
            assertEquals("newer", cluster.tell(cluster.target, "GET", ThreePrimaries.key(5, 0)));
            mover.move(cluster.order(slots), new Steps());
        }
    }

    /** Each answer but that of ASKING. */
    private static List<Reply> asking(ThreePrimaries cluster, String... words) throws ServerException {
        return new Exchange(CONNECT, READ).with(cluster.target.endpoint(), List.of(Command.of("ASKING"), Command.of(words))).subList(1, 2);
    }

    @Test
    void what_an_earlier_failure_left_on_the_target_does_not_come_back() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            cluster.fill(SlotRanges.of(3, 3), 3, 10);
            open(cluster, 3);
            for (String key : List.of(ThreePrimaries.key(3, 0), ThreePrimaries.key(3, 77))) {
                assertEquals(new Reply.Text("OK"), asking(cluster, "SET", key, "left over").get(0));
            }
            cluster.tell(cluster.target, "CLUSTER", "SETSLOT", "3", "STABLE");
            cluster.tell(cluster.source, "CLUSTER", "SETSLOT", "3", "STABLE");
            assertEquals(2, cluster.held(cluster.target, SlotRanges.of(3, 3)));
            mover.move(cluster.order(SlotRanges.of(0, 10)), new Steps());
            assertMoved(cluster, SlotRanges.of(0, 10));
            assertEquals(3, cluster.keys(cluster.target, 3));
            assertEquals("0", cluster.tell(cluster.target, "EXISTS", ThreePrimaries.key(3, 77)));
            assertEquals("x".repeat(10), cluster.tell(cluster.target, "GET", ThreePrimaries.key(3, 0)));
        }
    }

    /** As on the heir of a target that was failed over while slots were being closed. Valkey clears by itself when it is promoted. */
    @Test
    void copies_that_a_failover_left_on_a_third_node_are_deleted_by_a_redis_and_what_only_that_node_has_stays() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            cluster.fill(SlotRanges.of(3, 4), 150, 10);
            cluster.fill(SlotRanges.of(20, 20), 1, 10);
            leave(cluster, 3, 150);
            for (int slot : List.of(4, 5, 20)) {
                leave(cluster, slot, 1);
            }
            setSlot(cluster, cluster.witness, 4, "IMPORTING", cluster.id(cluster.source).value());

            mover.move(cluster.order(SlotRanges.of(0, 10)), new Steps());

            boolean clears = flavour.product.equals("redis");
            assertEquals(clears ? 0 : 150, cluster.held(cluster.witness, SlotRanges.of(3, 3)));
            assertEquals(1, cluster.held(cluster.witness, SlotRanges.of(4, 4)), "somebody has it open");
            assertEquals(1, cluster.held(cluster.witness, SlotRanges.of(5, 5)), "nobody else has it");
            assertEquals(1, cluster.held(cluster.witness, SlotRanges.of(20, 20)), "not moved");
            assertEquals(150, cluster.keys(cluster.target, 3));
            assertEquals(150, cluster.keys(cluster.target, 4));
            assertEquals("x".repeat(10), cluster.tell(cluster.target, "GET", ThreePrimaries.key(3, 0)));
            cluster.tell(cluster.witness, "CLUSTER", "SETSLOT", "4", "STABLE");
            assertMoved(cluster, SlotRanges.of(0, 10));
        }
    }

    /** As where its pod has the address that another one had before. */
    @Test
    void a_target_that_is_taken_for_a_third_node_keeps_its_keys() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            SlotRanges slots = SlotRanges.of(0, 10);
            cluster.fill(slots, 3, 10);
            Order order = cluster.order(slots);
            mover.move(Values.order(order.transfer(), order.source(), order.target(), List.of(order.target(), cluster.witness.endpoint()), Optional.empty()), new Steps());
            assertMoved(cluster, slots);
            assertEquals(33, slots.stream().mapToLong(slot -> cluster.keys(cluster.target, slot)).sum());
        }
    }

    /** Keys on the witness, in a slot that it neither owns nor has open. */
    private static void leave(ThreePrimaries cluster, int slot, int keys) throws ServerException {
        setSlot(cluster, cluster.witness, slot, "IMPORTING", cluster.id(cluster.source).value());
        for (int i = 0; i < keys; i++) {
            List<Command> write = List.of(Command.of("ASKING"), Command.of("SET", ThreePrimaries.key(slot, i), "left over"));
            assertEquals(new Reply.Text("OK"), new Exchange(CONNECT, READ).with(cluster.witness.endpoint(), write).get(1));
        }
        cluster.tell(cluster.witness, "CLUSTER", "SETSLOT", String.valueOf(slot), "STABLE");
    }

    @Test
    void slots_that_are_not_the_sources_or_in_somebody_elses_hands_are_left_alone() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            Refused.as(Kind.Refused, () -> mover.move(cluster.order(SlotRanges.of(8190, 12290)), new Steps()), "does not own slots 12288-12290");
            setSlot(cluster, cluster.source, 4, "MIGRATING", cluster.id(cluster.witness).value());
            Refused.as(Kind.Refused, () -> mover.move(cluster.order(SlotRanges.of(0, 10)), new Steps()), "slot 4", "for someone else");
            assertEquals(ThreePrimaries.OF_SOURCE, cluster.own(cluster.source).slots());
        }
    }

    /** As one that died after the first word of a move and missed that the slots went elsewhere. */
    @Core
    @Test
    void a_target_that_believes_it_is_taking_a_slot_from_a_node_that_does_not_own_it_gets_it_from_the_owner() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            SlotRanges slots = SlotRanges.of(0, 10);
            cluster.fill(slots, 3, 10);
            setSlot(cluster, cluster.target, 4, "IMPORTING", cluster.id(cluster.witness).value());
            mover.move(cluster.order(slots), new Steps());
            assertMoved(cluster, slots);
            assertEquals(3, cluster.keys(cluster.target, 4));
        }
    }

    @Test
    void stopped_it_leaves_no_slot_open() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            cluster.fill(SlotRanges.of(0, 199), 5, 100);
            Steps steps = new Steps(s -> {
                if (s.moved.count() > 60) {
                    s.stop();
                }
            });
            mover.move(cluster.order(SlotRanges.of(0, 199)), steps);
            assertTrue(steps.moved.count() < 200, () -> steps.moved.toString());
            assertMoved(cluster, steps.moved);
        }
    }

    @Test
    void the_last_slots_of_a_source_go_as_well() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour, "--cluster-allow-replica-migration", "yes")) {
            cluster.fill(SlotRanges.of(8000, 8191), 2, 10);
            mover.move(cluster.order(ThreePrimaries.OF_SOURCE), new Steps());
            assertEquals(SlotRanges.of(0, 12287), cluster.own(cluster.target).slots());
            assertEquals(Set.of(), cluster.own(cluster.target).openSlots());
            assertEquals(192 * 2, Long.parseLong(cluster.tell(cluster.target, "DBSIZE")));
        }
    }

    @Test
    void a_source_that_gives_its_last_slots_to_an_empty_node_stays_a_primary() throws Exception {
        try (ThreePrimaries cluster = new ThreePrimaries(flavour, "--cluster-allow-replica-migration", "no")) {
            LocalServer empty = cluster.addEmpty(flavour, "--cluster-allow-replica-migration", "no");
            mover.move(cluster.order(SlotRanges.of(0, 8181)), new Steps());
            cluster.fill(SlotRanges.of(8182, 8191), 2, 10);
            Transfer rest = new Transfer(cluster.id(cluster.source), cluster.id(empty), SlotRanges.of(8182, 8191));
            mover.move(Values.order(rest, cluster.source.endpoint(), empty.endpoint(), List.of(cluster.target.endpoint(), cluster.witness.endpoint()), Optional.empty()), new Steps());
            assertEquals(rest.slots(), cluster.own(empty).slots());
            ThreePrimaries.eventually("the source knows it", () -> cluster.own(cluster.source).slots().isEmpty());
            assertEquals(Role.PRIMARY, cluster.own(cluster.source).role());
            assertEquals(20, Long.parseLong(cluster.tell(empty, "DBSIZE")));
        }
    }

    /** No more rights than these, on all servers; keys where a command touches some. */
    private static void makeUser(ThreePrimaries cluster, String password) {
        for (LocalServer server : cluster.servers()) {
            server.ask("ACL", "SETUSER", "mover", "reset", "on", ">" + password, "~*", "resetchannels", "-@all", "+info", "+config|get", "+cluster|nodes",
                    "+cluster|countkeysinslot", "+cluster|getkeysinslot", "+cluster|setslot", "+migrate", "+restore-asking", "+select", "+asking", "+unlink",
                    "+restore", "+memory|usage", "+type", "+scan", "+function|list");
        }
    }

    @Test
    void a_user_with_these_rights_and_no_others_can_do_it_and_the_password_is_never_told() throws Exception {
        String password = "s3cret-word";
        ConnectionSettings mover = new ConnectionSettings(Optional.of("mover"), Optional.of(password), Optional.empty());
        try (ThreePrimaries cluster = new ThreePrimaries(flavour)) {
            makeUser(cluster, password);
            cluster.fill(SlotRanges.of(0, 9), 5, 10);
            cluster.fill(SlotRanges.of(5, 5), 6000, 10);
            setSlot(cluster, cluster.target, 3, "IMPORTING", cluster.id(cluster.source).value());
            assertEquals(new Reply.Text("OK"), asking(cluster, "SET", ThreePrimaries.key(3, 77), "left over").get(0));
            cluster.tell(cluster.target, "CLUSTER", "SETSLOT", "3", "STABLE");
            SlotRanges slots = SlotRanges.of(0, 9);
            Inventory inventory = new KeyCount(new Exchange(CONNECT, READ))
                    .count(cluster.source.endpoint(mover), cluster.id(cluster.source), slots, new Steps());
            assertEquals(9 * 5 + 6000, inventory.keys(slots));

            for (String right : List.of("restore-asking", "select", "migrate")) {
                LocalServer server = right.equals("migrate") ? cluster.source : cluster.target;
                server.ask("ACL", "SETUSER", "mover", "-" + right);
                ServerException e = Refused.as(Kind.NotPermitted, () -> this.mover.move(cluster.order(cluster.source, slots, mover, Optional.of(inventory)), new Steps()), right, server.address());
                assertFalse(everything(e).contains(password), () -> everything(e));
                server.ask("ACL", "SETUSER", "mover", "+" + right);
            }
            this.mover.move(cluster.order(cluster.source, slots, mover, Optional.of(inventory)), new Steps());
            assertMoved(cluster, slots);
            assertEquals(5, cluster.keys(cluster.target, 3));
        }
    }

    private static String everything(Throwable e) {
        java.io.StringWriter text = new java.io.StringWriter();
        e.printStackTrace(new java.io.PrintWriter(text));
        return text.toString();
    }

    /** The source is given the word that its target took, and tries no other. */
    @ParameterizedTest
    @ValueSource(strings = {"s3cret", "s3cret\n"})
    void a_default_user_with_a_password_can_do_it(String saved) throws Exception {
        ConnectionSettings settings = new ConnectionSettings(Optional.empty(), Optional.of(saved), Optional.empty());
        try (ThreePrimaries cluster = new ThreePrimaries(flavour, settings, "--requirepass", "s3cret")) {
            cluster.fill(SlotRanges.of(0, 9), 5, 10);
            mover.move(cluster.order(SlotRanges.of(0, 9)), new Steps());
            assertEquals(5, cluster.keys(cluster.target, 9));
        }
    }

    @Test
    void over_tls_the_source_dials_the_target_with_tls(@TempDir Path directory) throws Exception {
        Certificates certificates = new Certificates("test authority");
        Certificates.Pair pair = certificates.issue("cache.example", "EC");
        String cert = Files.writeString(directory.resolve("tls.crt"), pair.cert()).toString();
        String key = Files.writeString(directory.resolve("tls.key"), pair.key()).toString();
        String ca = Files.writeString(directory.resolve("ca.crt"), certificates.authority()).toString();
        ConnectionSettings settings = certificates.settings(Optional.of(pair), Optional.of("cache.example"));
        try (ThreePrimaries cluster = new ThreePrimaries(flavour, settings, "--port", "0", "--tls-port", "6379", "--tls-cluster", "yes", "--tls-replication", "yes",
                "--tls-cert-file", cert, "--tls-key-file", key, "--tls-ca-cert-file", ca)) {
            cluster.fill(SlotRanges.of(0, 99), 20, 1000);
            mover.move(cluster.order(SlotRanges.of(0, 99)), new Steps());
            assertEquals(SlotRanges.of(8192, 12287).plus(SlotRanges.of(0, 99)), cluster.own(cluster.target).slots());
            assertEquals(20, cluster.keys(cluster.target, 99));
            assertNothingOpen(cluster);
        }
    }
}
