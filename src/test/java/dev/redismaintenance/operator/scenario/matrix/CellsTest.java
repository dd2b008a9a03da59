package dev.redismaintenance.operator.scenario.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CellsTest {
    /**
     * The possible values in the first seven columns of the tables in {@link Cells}. Every possible pair of values from
     * two columns must occur in some test case.
     */
    private static final List<String> DIMENSIONS = List.of(
            "handover spare-copies key-by-key atomic-valkey atomic-redis ready pod-away return",
            "replica spare slots",
            "source target other-copy other-primary",
            "frozen back-with-data back-empty cut-off",
            "running stopped",
            "aof none",
            "0 1 2");

    @Test
    void every_pair_of_values_that_can_exist_occurs() {
        Set<String> missing =
                pairs(combinations().filter(cell -> cell.obstacle().isEmpty()));
        missing.removeAll(pairs(Cells.PAIRWISE.stream()));

        assertEquals(Set.of(), missing);
    }

    @Test
    void only_these_pairs_cannot_exist() {
        Set<String> impossible = pairs(combinations());
        impossible.removeAll(pairs(combinations().filter(cell -> cell.obstacle().isEmpty())));

        assertEquals(
                new TreeSet<>(List.of(
                        // Each pair is a moment and what replaces the node in maintenance. For example, no handover
                        // happens if the slots are migrated instead.
                        "handover slots",
                        "spare-copies replica",
                        "spare-copies slots",
                        "key-by-key replica",
                        "key-by-key spare",
                        "atomic-valkey replica",
                        "atomic-valkey spare",
                        "atomic-redis replica",
                        "atomic-redis spare",
                        // The node in maintenance (the source) cannot fail while its pod is deleted.
                        "pod-away source",
                        // With 0 replicas, no replica can take over, and the shard has no other copy that could fail.
                        "replica 0",
                        "other-copy 0",
                        // Without persistence ("none"), a server cannot come back with its data.
                        "back-with-data none")),
                impossible);
    }

    @Test
    void every_cell_can_exist_and_occurs_once() {
        Cells.ALL.forEach(cell -> assertEquals(Optional.empty(), cell.obstacle(), cell::toString));
        assertEquals(Cells.ALL.size(), Set.copyOf(Cells.ALL).size());
    }

    @Test
    void every_way_runs_near_the_memory_limit_and_under_heavy_writes() {
        long kinds = Cells.WITHOUT_FAILURE.stream()
                .map(cell -> List.of(cell.way(), cell.failure()))
                .distinct()
                .count();

        assertEquals(Cell.Way.values().length * 2L, kinds);
    }

    @Test
    void every_supported_server_is_used() {
        assertEquals(
                Set.copyOf(Servers.ALL),
                Cells.PAIRWISE.stream().map(cell -> cell.setup().image()).collect(Collectors.toSet()));
    }

    @Test
    void the_cells_of_make_test_are_in_the_table_and_need_no_root() {
        FailureMatrixIT.CELLS.forEach(
                cell -> assertTrue(Cells.ALL.contains(cell) && !cell.failure().needsOwnNetwork(), cell::toString));
    }

    @Test
    void the_page_has_a_result_for_each_cell_and_for_no_other() throws IOException {
        String page = Files.readString(MatrixPage.FILE);
        int columns = Cells.ALL.get(0).words().size();
        List<Cell> shown = page.substring(page.indexOf(MatrixPage.MARK))
                .lines()
                .filter(line -> line.startsWith("| ") && !line.startsWith("| moment") && !line.startsWith("| ---"))
                .map(line -> Stream.of(line.split("\\|")).skip(1).limit(columns).collect(Collectors.joining()))
                .map(Cell::parse)
                .toList();

        assertEquals(Cells.ALL, shown, "make failure-matrix writes the page again");
    }

    @Test
    void a_run_of_one_cell_changes_only_its_row_and_the_summary() throws IOException {
        String page = Files.readString(MatrixPage.FILE);
        Cell cell = Cells.OF_WORKERS.get(0);
        Outcome whole = new Outcome(Set.of(), Set.of(), List.of(), List.of(), true, true);
        Outcome lossy = new Outcome(Set.of("key"), Set.of("key"), List.of(), List.of(), true, true);
        Control control = new Control(cell.setup(), cell.failure(), List.of(), Optional.empty());
        List<Comparison> results = List.of(new Comparison(
                cell,
                new CellRun.Result(lossy, control, Set.of(), Optional.empty(), false),
                new Control.Result(whole, true)));

        String written = MatrixPage.with(page, results, "^one", "took a minute.");

        List<String> added = written.lines()
                .filter(line -> page.lines().noneMatch(line::equals))
                .toList();
        assertEquals(3, added.size(), added::toString);
        assertTrue(added.get(0).matches("Of " + Cells.ALL.size() + " cells, .* and 1 fail\\."), added.get(0));
        assertEquals("The cells that match `^one` ran later. They took a minute.", added.get(1));
        assertEquals(MatrixPage.columns(cell) + "1 / 0 + 0 / yes | 0 / 0 + 0 / yes | **worse**: keys |", added.get(2));
        assertEquals(page.lines().count() + 2, written.lines().count());
        assertEquals(written, MatrixPage.with(written, results, "^one", "took a minute."));
    }

    private static Stream<Cell> combinations() {
        List<String> lines = List.of("");
        for (String values : DIMENSIONS) {
            lines = lines.stream()
                    .flatMap(line -> Stream.of(values.split(" ")).map(value -> line + " " + value))
                    .toList();
        }
        return lines.stream()
                .flatMap(line -> Servers.ALL.stream().map(image -> Cell.parse(line + " 3 " + image + " 1")));
    }

    private static Set<String> pairs(Stream<Cell> cells) {
        return cells.map(cell -> cell.words().subList(0, DIMENSIONS.size()))
                .distinct()
                .flatMap(words -> pairsOf(words).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> pairsOf(List<String> words) {
        List<String> pairs = new ArrayList<>();
        for (int first = 0; first < words.size(); first++) {
            for (int second = first + 1; second < words.size(); second++) {
                pairs.add(words.get(first) + " " + words.get(second));
            }
        }
        return pairs;
    }
}
