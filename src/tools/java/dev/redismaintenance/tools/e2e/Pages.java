package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.Machine;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Puts the results where they are read: between the marks of {@code docs/benchmarks/drain.md}. {@code HeadlineFiguresTest} then fails until
 * the README says the same.
 */
public final class Pages {
    public static final Path CLIENTS = Path.of("docs", "benchmarks", "clients.md");
    private static final Path PAGE = Path.of("docs", "benchmarks", "drain.md");
    private static final String OVERVIEW = "<!-- e2e overview: written by make e2e with E2E_WRITE=true -->\n";
    private static final String ROLLING = "<!-- e2e rolling: written by make e2e with E2E_WRITE=true -->\n";
    private static final String COMPARISON = "<!-- e2e comparison %s: written by make e2e with E2E_WRITE=true -->\n";
    static final Path SCALE = Path.of("docs", "benchmarks", "scale.md");
    static final String SCALE_CASE = "<!-- e2e scale %s: written by make e2e with E2E_WRITE=true -->\n";
    private static final String END = "<!-- end -->\n";

    private Pages() {
    }

    /** The page has no table for the other stories, or for a run beside unrelated pods; {@link Options#TABLE} has their results. */
    static void write(Results results, int unrelated) throws IOException {
        if (unrelated == 0 && !results.rolls().isEmpty()) {
            put(PAGE, ROLLING, results.where() + "\n" + RollingTable.of(results.rolls()));
        }
    }

    /** Each case has a place of its own, which only a run with all protections fills, even if it misses a bar. */
    static void write(String where, List<Comparison> comparisons) throws IOException {
        List<Comparison> complete = comparisons.stream().filter(Comparison::complete).toList();
        for (Comparison comparison : complete) {
            put(PAGE, COMPARISON.formatted(comparison.disruption().text()), where + comparison.table());
            put(PAGE, OVERVIEW, DrainOverview.of(Files.readString(PAGE)));
        }
        // The picture comes last, so that a machine without fonts keeps the tables.
        for (Comparison comparison : complete) {
            if (comparison.disruption() == DisruptionCase.ONE_WORKER) {
                Files.writeString(PAGE.resolveSibling("writes.svg"), WritesChart.svg(comparison));
            }
        }
    }

    /** Only a run of all cases is written. A failed write is written too. */
    static void writeClients(String where, List<ClientResult> results) throws IOException {
        if (results.size() == ClientCase.values().length) {
            put(CLIENTS, "<!-- clients: written by make clients -->\n", where + ClientResult.tables(results));
        }
    }

    /** Each case has a place of its own, which only a run of all its trials fills. Failed trials are written too. */
    static void writeScale(String where, List<ScaleReport> reports) throws IOException {
        for (ScaleReport report : reports) {
            if (report.complete()) {
                put(SCALE, SCALE_CASE.formatted(report.scaleCase().text()), where + report.text());
            }
        }
    }

    /** A table is empty if its story has not run. The measured rows are replaced even if a check has failed. */
    static void writeDrains(String where, String loops, String costs) throws IOException {
        for (Map.Entry<String, String> table : Map.of("loop", loops, "cost", costs).entrySet()) {
            if (!table.getValue().isEmpty()) {
                String mark = "<!-- e2e %s: written by make e2e with E2E_WRITE=true -->\n".formatted(table.getKey());
                replace(SCALE, mark, shown -> MergedTable.of(shown, where, table.getValue()));
            }
        }
    }

    /** On what it was measured, and of what code. */
    static String where(KubernetesClient client) {
        return "%s, commit %s; %s.\n".formatted(LocalDate.now(ZoneOffset.UTC), Machine.commit(),
                client.nodes().list().getItems().stream().map(Pages::described).collect(Collectors.groupingBy(text -> text, Collectors.counting())).entrySet().stream()
                        .map(same -> same.getValue() + " x " + same.getKey()).collect(Collectors.joining("; ")));
    }

    private static String described(Node node) {
        return "Kubernetes %s, %s, %s, %s CPUs, %s".formatted(node.getStatus().getNodeInfo().getKubeletVersion(), node.getStatus().getNodeInfo().getContainerRuntimeVersion(),
                node.getStatus().getNodeInfo().getOsImage(), node.getStatus().getCapacity().get("cpu"), node.getStatus().getCapacity().get("memory"));
    }

    public static void put(Path file, String mark, String text) throws IOException {
        replace(file, mark, _ -> text);
    }

    private static void replace(Path file, String mark, UnaryOperator<String> change) throws IOException {
        String page = Files.readString(file);
        int begin = page.indexOf(mark) + mark.length();
        int end = page.indexOf(END, begin);
        if (begin < mark.length() || end < 0) {
            throw new IllegalStateException(file + " has no place for the results");
        }
        Files.writeString(file, page.substring(0, begin) + change.apply(page.substring(begin, end)) + page.substring(end));
    }
}
