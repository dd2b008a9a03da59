package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks that the table in the README shows the medians of the tables that the benchmarks write. */
class HeadlineFiguresTest {
    private static final String LOOP = "a loop over all workers";

    @Test
    void each_figure_of_the_readme_is_the_measured_median_of_its_case_and_protection() throws IOException {
        List<Map<String, String>> shown = table("README.md", "case");
        assertFalse(shown.isEmpty());
        for (Map<String, String> row : shown) {
            String name = row.get("case");
            Map<String, String> measured = name.contains(LOOP) ? pausesOfTheLoop() : pausesOf(name);
            row.keySet().stream()
                    .filter(column -> !column.equals("case"))
                    .forEach(protection ->
                            assertEquals(withoutRange(measured.get(protection)), row.get(protection), name));
        }
    }

    @Test
    void a_figure_without_its_range_still_says_that_data_was_lost() {
        assertEquals("7.4 s, **data lost**", withoutRange("7.4 s (912 ms to 8.0 s), **data lost**"));
        assertEquals("70 ms", withoutRange("70 ms"));
    }

    private static String withoutRange(String cell) {
        return cell.replaceAll(" \\([^)]+ to [^)]+\\)", "");
    }

    private static Map<String, String> pausesOf(String name) throws IOException {
        return table("docs/benchmarks/drain.md", "case").stream()
                .filter(row -> row.get("case").endsWith(": " + name))
                .findFirst()
                .orElseThrow(() -> new AssertionError("not measured: " + name));
    }

    private static Map<String, String> pausesOfTheLoop() throws IOException {
        return table("docs/benchmarks/scale.md", "volumes").stream()
                .filter(row -> row.get("volumes").equals("movable"))
                .filter(row -> row.get("pause").equals("0 s"))
                .collect(
                        Collectors.toMap(row -> row.get("protection"), row -> row.get("longest time without a write")));
    }

    /** Returns the rows of the first table that begins with this column. A row maps each heading to its cell. */
    private static List<Map<String, String>> table(String page, String firstColumn) throws IOException {
        List<String[]> lines = Files.readAllLines(Path.of(page)).stream()
                .dropWhile(line -> !line.startsWith("| " + firstColumn + " |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> line.substring(1).split("\\|"))
                .toList();
        return lines.stream().skip(2).map(cells -> row(lines.get(0), cells)).toList();
    }

    private static Map<String, String> row(String[] headings, String[] cells) {
        return IntStream.range(0, headings.length)
                .boxed()
                .collect(Collectors.toMap(i -> headings[i].strip(), i -> cells[i].strip()));
    }
}
