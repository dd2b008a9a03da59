package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.bench.operator.Findings.Load;
import dev.redismaintenance.tools.bench.operator.Findings.Start;
import dev.redismaintenance.tools.bench.operator.Findings.Way;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The findings as a page to read; generated, never edited. */
final class OperatorPage {
    private static final String HOW = """

            - Date: %s; commit: %s
            - Command: `%s`; took %d s
            - Measured: %s
            - Machine: %s; %s

            The operator runs without automatic maintenance, and watches all namespaces. The servers run %s. The audit log of the API server
            counts the operator's requests, and every verb but get, list and watch counts as a write. Memory and CPU time come from the
            kernel (`VmRSS`, `VmHWM`, `utime` and `stime`). The benchmark runs with these numbers of `NodeMaintenance` resources:

            """;
    private static final String START = """

            ### Start

            The operator starts %d times with all resources in place. The table shows the median seconds since the start of the process.
            *First status* is that of one new resource among the others.

            | resources | ready | first reconciliation | first status |
            |---|---|---|---|
            """;
    private static final String IDLE = """

            ### Idle

            Nothing changes during this measurement. It begins %d s after the last start. The operator still looks for
            [stale clients](../clients.md#stale-clients) often then, so it needs less CPU time later.

            | resources | MiB resident, median | peak | CPU, %% of one core | threads | reads a minute | writes in %d s | load of the \
            machine |
            |---|---|---|---|---|---|---|---|
            """;
    private static final String WAYS = """

            ### Requests of one maintenance

            One more maintenance runs beside the others, in a namespace of its own with six servers. *In* lasts from creating the resource
            to `Ready=True`, and *back* from deleting it until it is gone. Only requests for objects of that namespace are counted.
            """;

    private final Findings findings;
    private final String what;
    private final String api;
    private final Duration took;

    OperatorPage(Findings findings, String what, String api, Duration took) {
        this.findings = findings;
        this.what = what;
        this.api = api;
        this.took = took;
    }

    /** Returns the line for the top of the page. */
    String result() {
        Load load = findings.loads().stream().filter(l -> l.resources() <= Findings.OF_THE_MEMORY_BAR).reduce((a, b) -> b).orElseThrow();
        return Text.of("With %d in maintenance, the operator is ready after %.1f s. While idle, it needs at most %d MiB"
                + " and %.1f %% of one core, and sends %.0f requests a minute to the API server.", load.resources(),
                load.median(Start::ready), load.peakResident(), load.cpu(), load.perMinute(load.requests().all().size()));
    }

    String text() {
        StringBuilder page = new StringBuilder(Text.of(HOW, LocalDate.now(ZoneOffset.UTC), Machine.commit(), OperatorBench.commandLine(),
                took.toSeconds(), what, Machine.description(), api, Population.IMAGE));
        findings.loads().forEach(l -> page.append(Text.of("- %d: %s.%n", l.resources(), l.state())));
        start(page);
        idle(page);
        ways(page);
        return page.toString();
    }

    private void start(StringBuilder page) {
        page.append(Text.of(START, OperatorBench.STARTS));
        findings.loads().forEach(l -> page.append(Text.of("| %d | %.2f | %.2f | %.2f |%n", l.resources(), l.median(Start::ready), l.median(Start::firstLook), l.median(Start::firstAnswer))));
    }

    private void idle(StringBuilder page) {
        page.append(Text.of(IDLE, OperatorBench.SETTLE_SECONDS, OperatorBench.WINDOW_SECONDS));
        for (Load l : findings.loads()) {
            int writes = l.requests().writes().all().size();
            page.append(Text.of("| %d | %d | %d | %.1f | %d | %.0f | %d | %.1f |%n", l.resources(), l.medianResident(),
                    l.peakResident(), l.cpu(), l.threads(),
                    l.perMinute(l.requests().all().size() - writes), writes, l.load()));
        }
        for (Load l : findings.loads()) {
            if (!l.requests().all().isEmpty()) {
                page.append(Text.of("%nWith %d resources, the requests a minute were: %s.%n", l.resources(),
                        l.requests().counted().entrySet().stream().map(e -> Text.of("%s %.0f", e.getKey(), l.perMinute(e.getValue())))
                                .collect(Collectors.joining(", "))));
            }
        }
    }

    private void ways(StringBuilder page) {
        page.append(WAYS);
        IntStream.range(0, findings.loads().get(0).ways().size()).forEach(i -> way(page, findings.loads().stream()
                .collect(Collectors.toMap(Load::resources, l -> l.ways().get(i), (a, b) -> a, TreeMap::new))));
    }

    /** One kind of maintenance, beside each number of others. */
    private static void way(StringBuilder page, SortedMap<Integer, Way> beside) {
        Collection<Way> ways = beside.values();
        page.append(Text.of("%n%s:%n%n|", capital(ways.iterator().next().what())));
        beside.keySet().forEach(n -> page.append(Text.of(" | in, beside %d | back", n)));
        page.append(" |\n|---").append("|---|---".repeat(ways.size())).append("|\n");
        ways.stream().flatMap(w -> Stream.of(w.in(), w.back())).flatMap(counts -> counts.keySet().stream()).distinct().sorted()
                .forEach(request -> row(page, request, ways, counts -> String.valueOf(counts.getOrDefault(request, 0L))));
        row(page, "together", ways, counts -> String.valueOf(counts.values().stream().mapToLong(Long::longValue).sum()));
        page.append("| seconds");
        ways.forEach(w -> page.append(Text.of(" | %.1f | %.1f", w.inSeconds(), w.backSeconds())));
        page.append(" |\n");
    }

    private static void row(StringBuilder page, String name, Collection<Way> ways, Function<Map<String, Long>, String> cell) {
        page.append("| ").append(name);
        ways.forEach(w -> page.append(" | ").append(cell.apply(w.in())).append(" | ").append(cell.apply(w.back())));
        page.append(" |\n");
    }

    private static String capital(String words) {
        return words.substring(0, 1).toUpperCase(java.util.Locale.ROOT) + words.substring(1);
    }
}
