package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the figures in the README match the pages to which it links. */
class HeadlineFiguresTest {
    private static final Path DRAINS = Path.of("docs/benchmarks/drain.md");
    private static final Path OPERATOR = Path.of("docs/benchmarks/operator.md");

    @Test
    void the_longest_times_without_a_write_are_those_of_all_single_drains() throws IOException {
        List<String[]> drains = rows(DRAINS, "| valkey ", "| redis ");
        assertEquals(16, drains.size());
        DoubleSummaryStatistics with = millis(drains, "maintenance").summaryStatistics();
        DoubleSummaryStatistics plain = millis(drains, "plain drain").summaryStatistics();
        assertTrue(
                readme().contains(String.format(
                        Locale.ROOT,
                        "| %.0f to %.0f ms | %.1f to %.1f s |",
                        with.getMin(),
                        with.getMax(),
                        plain.getMin() / 1000,
                        plain.getMax() / 1000)),
                readme());
    }

    @Test
    void what_it_costs_to_drain_all_workers_is_that_of_the_sample_cluster() throws IOException {
        List<String[]> rolls = rows(DRAINS, "| sample: ").stream().skip(2).toList();
        assertEquals(2, rolls.size(), "after those of automatic maintenance");
        String with = cell(rolls.get(0), 5).replaceFirst(" \\(.*", "");
        assertTrue(readme().contains("| " + with + " | " + cell(rolls.get(1), 5) + " |"), readme());
        assertTrue(readme().contains("| " + cell(rolls.get(0), 6) + " | " + cell(rolls.get(1), 6) + " |"), readme());
    }

    @Test
    void the_memory_is_that_with_a_hundred_maintenances() throws IOException {
        String most = cell(rows(OPERATOR, "| 100 | ").get(1), 3);
        assertTrue(
                readme().contains("[at most " + most + " MiB](docs/benchmarks/operator.md) with 100 maintenances"),
                readme());
    }

    private static String readme() throws IOException {
        return Files.readString(Path.of("README.md"));
    }

    private static List<String[]> rows(Path page, String... beginnings) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> Stream.of(beginnings).anyMatch(line::startsWith))
                .map(line -> line.split("\\|"))
                .toList();
    }

    private static String cell(String[] row, int column) {
        return row[column].strip();
    }

    private static DoubleStream millis(List<String[]> drains, String way) {
        return drains.stream()
                .filter(drain -> cell(drain, 4).equals(way))
                .map(drain -> cell(drain, 8))
                .mapToDouble(time ->
                        Double.parseDouble(time.substring(0, time.indexOf(' '))) * (time.endsWith(" ms") ? 1 : 1000));
    }
}
