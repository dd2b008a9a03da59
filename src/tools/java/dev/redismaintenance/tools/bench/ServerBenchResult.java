package dev.redismaintenance.tools.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the summary at the top of the page of {@code make bench}. The summary names each alternative that is as good
 * as the operator or better.
 */
final class ServerBenchResult {
    private static final String OURS = "ours";
    /**
     * Write pauses that differ by less than this are reported as equal. A handover waits for a 100 ms timer in the
     * servers, so its pause varies that much by chance.
     */
    private static final double CHANCE_MILLIS = 100;

    private final List<String> servers;
    private final Results results;

    ServerBenchResult(List<String> servers, Results results) {
        this.servers = servers;
        this.results = results;
    }

    String text() {
        return slots() + handovers();
    }

    private String slots() {
        List<String> compared = servers.stream()
                .filter(server ->
                        Ratio.of(results, server, Ratio.TOOL, Direction.OUT).isPresent())
                .toList();
        if (compared.isEmpty()) {
            return "";
        }
        List<String> faster = compared.stream()
                .filter(server -> !isSlower(server, Ratio.TOOL))
                .map(Options::title)
                .toList();
        List<String> findings = new ArrayList<>();
        if (!faster.isEmpty()) {
            findings.add("The operator is faster than the servers' own tool on " + Markdown.and(faster) + ".");
        }
        compared.forEach(server -> findings.addAll(fasterAlternatives(server)));
        return "\n**Moving slots.** Pairs of figures are for the way out and the way back.\n"
                + "On Valkey 9, the operator migrates this fast only [where it does so atomically](../slot-migration.md#method).\n\n"
                + Markdown.table(
                        List.of(
                                "server",
                                "operator, MB/s",
                                "fastest mode of the tool, MB/s",
                                "ratio",
                                "longest wait of a client: operator",
                                "longest wait: tool"),
                        compared.stream().map(this::slotRow).toList())
                + bullets(findings);
    }

    private List<String> slotRow(String server) {
        String tool = Ratio.fastestTool(results, server);
        return List.of(
                Options.title(server),
                rates(server, OURS),
                rates(server, tool),
                ratios(server, Ratio.TOOL),
                longestWait(server, OURS),
                longestWait(server, tool));
    }

    private List<String> fasterAlternatives(String server) {
        List<String> findings = new ArrayList<>();
        String title = Options.title(server);
        if (isSlower(server, Ratio.TOOL)) {
            findings.add(Text.of(
                    "The tool is faster on %s. Its clients wait for up to %s, and the operator's for up to %s.",
                    title, longestWait(server, Ratio.fastestTool(results, server)), longestWait(server, OURS)));
        }
        if (Ratio.of(results, server, Ratio.SMALL_JOBS, Direction.OUT).isPresent()) {
            findings.add(Text.of(
                    "With [jobs of the operator's size](#job-size-on-valkey-9), the tool's clients wait for up to %s on %s."
                            + " The ratio is then %s.",
                    longestWait(server, Ratio.SMALL_JOBS), title, ratios(server, Ratio.SMALL_JOBS)));
        }
        Stream.of(Ratio.BY_HAND, ManualSlotImport.NAME)
                .filter(byHand -> isSlower(server, byHand))
                .forEach(byHand -> findings.add(Text.of(
                        "Atomic migration by hand is faster on %s, with a ratio of %s."
                                + " Its clients wait for up to %s.",
                        title, ratios(server, byHand), longestWait(server, byHand))));
        return findings;
    }

    private boolean isSlower(String server, String than) {
        return Stream.of(Direction.values())
                .flatMap(direction -> Ratio.of(results, server, than, direction).stream())
                .anyMatch(ratio -> ratio.value() < 1);
    }

    private String rates(String server, String contender) {
        return pair(direction -> results.rate(server, contender, direction).stream()
                .mapToObj(rate -> Text.of("%.0f", rate))
                .findFirst());
    }

    private String ratios(String server, String against) {
        return pair(direction ->
                Ratio.of(results, server, against, direction).map(ratio -> Text.of("%.2f", ratio.value())));
    }

    private static String pair(Function<Direction, Optional<String>> figure) {
        return Stream.of(Direction.values())
                .map(direction -> figure.apply(direction).orElse("-"))
                .collect(Collectors.joining(" / "));
    }

    private String longestWait(String server, String contender) {
        return time(Stream.of(Direction.values())
                .flatMap(direction -> results.of(server, contender, direction).stream())
                .mapToDouble(move -> Text.millis(move.client().felt().worst()))
                .max());
    }

    private String handovers() {
        List<String> measured = servers.stream()
                .filter(server -> gap(server, Outage.OURS).isPresent())
                .toList();
        if (measured.isEmpty()) {
            return "";
        }
        List<String> ways = Outage.WAYS.stream()
                .filter(way ->
                        measured.stream().anyMatch(server -> gap(server, way).isPresent()))
                .toList();
        List<List<String>> rows = measured.stream()
                .map(server -> Stream.concat(
                                Stream.of(Options.title(server)), ways.stream().map(way -> time(gap(server, way))))
                        .toList())
                .toList();
        return "\n**Stopping a primary whose replica is in sync.** The table shows the longest time without a write in any round.\n\n"
                + Markdown.table(
                        Stream.concat(Stream.of("server"), ways.stream()).toList(), rows)
                + bullets(ways.stream()
                        .filter(way -> !way.equals(Outage.OURS))
                        .flatMap(way -> asQuick(measured, way).stream())
                        .toList());
    }

    private Optional<String> asQuick(List<String> measured, String way) {
        List<String> where = measured.stream()
                .filter(server -> gap(server, way).stream()
                        .anyMatch(gap -> gap <= gap(server, Outage.OURS).orElseThrow() + CHANCE_MILLIS))
                .map(Options::title)
                .toList();
        return where.isEmpty()
                ? Optional.empty()
                : Optional.of(Text.of(
                        "`%s` is as quick as the operator on %s, within %.0f ms.",
                        way, Markdown.and(where), CHANCE_MILLIS));
    }

    private OptionalDouble gap(String server, String way) {
        return results.outages().stream()
                .filter(outage -> outage.server().equals(server) && outage.way().equals(way))
                .mapToDouble(outage -> Text.millis(outage.client().longestGap()))
                .max();
    }

    private static String time(OptionalDouble millis) {
        if (millis.isEmpty()) {
            return "-";
        }
        return millis.getAsDouble() < 1000
                ? Text.of("%.0f ms", millis.getAsDouble())
                : Text.of("%.1f s", millis.getAsDouble() / 1000);
    }

    private static String bullets(List<String> sentences) {
        return sentences.isEmpty() ? "" : sentences.stream().collect(Collectors.joining("\n- ", "\n- ", "\n"));
    }
}
