package dev.redismaintenance.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.memory.Values;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Is a snapshot that people write by hand read, or is it said what is wrong with it? */
class SnapshotTextTest {
    private static final NodeId NODE = new NodeId("a".repeat(40));
    private static final Placement PLACEMENT = Values.placement(NODE, "cache-1", "uid", "patch", "2026-01-31T08:00:00Z", "kernel patch", "valkey 9.1.2", 6, 100, List.of(),
            Map.of(NODE, new Position(NODE, "cache-1", Optional.of("worker-1"), new Address("10.0.0.1", 6379), Role.PRIMARY, Optional.empty(), SlotRanges.of(0, 5460), 1)),
            Map.of(NODE, Map.of("cluster-replica-no-failover", "no")));

    private static String taken(String at) {
        return SnapshotText.write(PLACEMENT).replace("takenAt: \"2026-01-31T08:00:00Z\"", "takenAt: " + at);
    }

    @Test
    void what_was_written_is_read_again() {
        assertEquals(PLACEMENT, SnapshotText.read(SnapshotText.write(PLACEMENT)));
    }

    /** An operator that does not know the note reads over it. */
    @Test
    void a_note_of_how_nodes_stand_afterwards_is_read_again_and_is_there_only_where_there_is_one() {
        Position later = new Position(NODE, "cache-1", Optional.of("worker-1"), new Address("10.0.0.1", 6379), Role.REPLICA, Optional.of(new NodeId("b".repeat(40))), SlotRanges.NONE, 1);
        Placement noted = new Placement(NODE, "cache-1", "uid", "patch", "2026-01-31T08:00:00Z", "kernel patch", "valkey 9.1.2", 6, 100, List.of(), PLACEMENT.positions(),
                PLACEMENT.settings(), false, Map.of(NODE, later));
        assertEquals(noted, SnapshotText.read(SnapshotText.write(noted)));
        assertTrue(SnapshotText.write(noted).startsWith(SnapshotText.write(PLACEMENT)));
        assertFalse(SnapshotText.write(PLACEMENT).contains("afterwards"));
    }

    @Test
    void what_may_make_the_pod_anew_under_another_name_is_noted_where_there_is_such_a_thing() {
        Placement owned = new Placement(NODE, "cache-1", "uid", "patch", "2026-01-31T08:00:00Z", "kernel patch", "valkey 9.1.2", 6, 100,
                List.of(), PLACEMENT.positions(), PLACEMENT.settings(), false, Map.of(), Optional.of("Deployment cache"));
        assertEquals(owned, SnapshotText.read(SnapshotText.write(owned)));
        assertFalse(SnapshotText.write(PLACEMENT).contains("controller"));
    }

    @Test
    void a_time_needs_no_quotes_and_may_be_of_any_zone() {
        assertEquals("2026-01-31T08:00:00Z", SnapshotText.read(taken("2026-01-31T08:00:00Z")).takenAt());
        assertEquals("2026-01-31T09:00:00+01:00", SnapshotText.read(taken("2026-01-31T09:00:00+01:00")).takenAt());
    }

    @ParameterizedTest
    @ValueSource(strings = {"yesterday", "2026-01-31", "2026-01-31 08:00", "1767225600"})
    void a_time_that_is_none_is_named_with_an_example(String at) {
        assertEquals("the field 'takenAt' is not a time such as 2026-01-31T08:00:00Z: " + at,
                assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(taken(at))).getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody", "nobody=", "=", "\u0000"})
    void a_note_beside_it_into_which_somebody_has_written_nonsense_is_named(String note) {
        for (String annotation : List.of(SnapshotMap.LOANS, SnapshotMap.TRANSFERS, SnapshotMap.SUCCESSORS)) {
            ConfigMap map = SnapshotMap.of("cache", "one", SnapshotMap.MAINTENANCE, PLACEMENT);
            map.getMetadata().setAnnotations(Map.of(annotation, note));
            Snapshot read = SnapshotMap.read(map);
            assertTrue(read.placement().isEmpty() && read.problem().orElseThrow().contains("note of"), read::toString);
        }
    }

    /** The parser throws something else at each of them. */
    @ParameterizedTest
    @ValueSource(strings = {"pod: \"cache-1", "\tpod: cache-1", "pod: a: b", "a: 1\na: 2", "pod: @x", "pod: %x", "pod: *x", "pod: `x",
    "a: 1\n---\nb: 2", "5", "[]",
            "a: 1\n  b: 2"})
    void a_slip_in_the_yaml_is_told(String text) {
        assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(text));
        assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(SnapshotText.write(PLACEMENT) + "\n" + text + "\n" + text));
    }

    @Test
    void a_slip_is_told_in_one_line_with_its_place() {
        assertEquals("it is empty, or holds no names with values", assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(""))
                .getMessage());
        String message = assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read("format: 1\n\tpod: cache-1")).getMessage();
        assertTrue(message.startsWith("it is not YAML: ") && message.contains("line 2, column 1") && !message.contains("\n"), message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        a: 1/\\tb: s3cret      | a tab is used for indentation; use spaces (line 2, column 1)
        a: 1/b: "s3cret/c: 2   | a quote is not closed (line 2, column 4)
        a: 1/s3cret/c: 2       | a colon is missing after a name (line 2, column 1)
        a: b: s3cret           | a colon stands in a value without quotes, or the indentation is wrong (line 1, column 5)
        a: [s3cret/b: 2        | a comma or a closing bracket is missing (line 2, column 2)
        a:/  b: 1/ c: s3cret   | the indentation is wrong, or a value needs quotes (line 3, column 2)
        s3cret: 1/s3cret: 2    | a name appears twice (line 2, column 7)
        a: *s3cret             | a value begins with *; quote it, or write the value instead of an alias (line 1, column 4)
        a: 1/---/b: s3cret     | more text follows the end of the document (line 3, column 1)
        a: "s3cret\\\\q"        | a backslash in double quotes begins no valid escape; use single quotes (line 1, column 12)
        a: 1/b: s3cret\\0       | it has a control character, or is not saved as UTF-8 (line 2, column 10)
        {"a": 1/ "b": "s3cret"} | a comma or a closing bracket is missing (line 2, column 5)
        """)
    void invalid_yaml_is_told_with_cause_line_and_column_and_is_not_quoted(String lines, String expected) {
        String text = lines.replace('/', '\n').translateEscapes();
        assertEquals("it is not YAML: " + expected, assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(text)).getMessage());
    }

    @Test
    void what_is_said_twice_has_to_be_said_alike() {
        String text = SnapshotText.write(PLACEMENT);
        assertEquals("the field 'slots' says 0-100 and the list 'cluster' says 0-5460 of the same node; write the same in both",
                assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(text.replaceFirst("0-5460", "0-100"))).getMessage());
        assertEquals("the field 'role' says replica and the list 'cluster' says primary of the same node; write the same in both",
                assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(text.replaceFirst("primary", "replica"))).getMessage());
        assertEquals("the field 'cluster[0].role' is master; it is primary or replica",
                assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(text.replace("primary", "master"))).getMessage());
    }

    private static Position at(String pod, String digit, Role role, SlotRanges slots) {
        return new Position(new NodeId(digit.repeat(40)), pod, Optional.empty(), new Address("10.0.0.1", 6379), role,
                role == Role.REPLICA ? Optional.of(NODE) : Optional.empty(), slots, 1);
    }

    /** Of a whole cluster, as the operator writes it. */
    private static String whole() {
        Map<NodeId, Position> all = Stream.of(at("cache-1", "a", Role.PRIMARY, SlotRanges.of(5461, 10922)),
                at("cache-0", "b", Role.PRIMARY, SlotRanges.of(0, 5460)),
                at("cache-2", "c", Role.PRIMARY, SlotRanges.of(10923, 16383)), at("cache-4", "d", Role.REPLICA, SlotRanges.NONE))
                .collect(Collectors.toMap(Position::id, p -> p));
        return SnapshotText.write(Values.placement(NODE, "cache-1", "uid", "patch", "2026-01-31T08:00:00Z", "", "valkey 9.1.2", 6, 100,
                List.of(), all, PLACEMENT.settings()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "0-5460|0-5470|its list 'cluster' gives the slots 5461-5470 both to cache-0 (cluster[0].slots: 0-5470) and to cache-1 "
        + "(cluster[1].slots: 5461-10922); a slot has one owner",
        "0-5460|0-54600|the field 'cluster[0].slots' cannot be read: slots go from 0 to 16383: 0-54600",
        "0-5460|0–5460|the field 'cluster[0].slots' cannot be read: 0–5460"})
    void slots_that_do_not_add_up_are_told_with_their_place(String was, String becomes, String message) {
        assertEquals(message, assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(whole().replace(was, becomes))).getMessage());
    }

    @Test
    void an_entry_that_was_copied_and_kept_its_id_is_told() {
        String text = whole().replace("d".repeat(40), "c".repeat(40));
        assertEquals("the field 'cluster[3].nodeId' has the id of another entry: " + "c".repeat(40),
                assertThrows(UnreadableSnapshot.class, () -> SnapshotText.read(text)).getMessage());
    }

    /** An earlier version wrote such ones, where ClusterHealthy was passed over. */
    @Test
    void slots_that_nobody_had_are_nobodys() {
        String text = whole().replace("10923-16383", "10923-16000");
        assertEquals(SlotRanges.of(5461, 10922), SnapshotText.read(text).own().slots());
    }
}
