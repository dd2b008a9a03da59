package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the table in the README is an excerpt of the one that the benchmark writes. */
class HeadlineFiguresTest {

    @Test
    void each_figure_of_the_readme_is_the_measured_one_of_its_case_and_protection() throws IOException {
        List<List<String>> measured = table("docs/benchmarks/drain.md");
        List<List<String>> shown = table("README.md");
        List<List<String>> cases = shown.subList(2, shown.size());
        assertFalse(cases.isEmpty());
        for (List<String> row : cases) {
            List<String> source = measured.stream()
                    .filter(one -> one.get(0).endsWith(": " + row.get(0)))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("not measured: " + row.get(0)));
            List<String> expected = shown.get(0).stream()
                    .skip(1)
                    .map(protection -> source.get(measured.get(0).indexOf(protection)))
                    .toList();
            assertEquals(expected, row.subList(1, row.size()), row.get(0));
        }
    }

    @Test
    void the_sentence_on_30_pods_has_the_pauses_of_the_benchmark_with_many_pods() throws IOException {
        String sentence = "for " + pauseWith30Pods("operator") + " with the operator, and for "
                + pauseWith30Pods("`preStop` hook") + " with an untuned hook";
        assertTrue(Files.readString(Path.of("README.md")).replace('\n', ' ').contains(sentence), sentence);
    }

    private static String pauseWith30Pods(String protection) throws IOException {
        return Files.readAllLines(Path.of("docs/benchmarks/scale.md")).stream()
                .filter(line -> line.startsWith("| 30 pods, drain | " + protection + " |"))
                .map(line -> line.split("\\|")[5].strip())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the cells of the first table of cases. */
    private static List<List<String>> table(String page) throws IOException {
        return Files.readAllLines(Path.of(page)).stream()
                .dropWhile(line -> !line.startsWith("| case |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
    }
}
