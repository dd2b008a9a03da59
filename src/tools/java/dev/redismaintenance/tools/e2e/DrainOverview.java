package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.Markdown;
import dev.redismaintenance.tools.bench.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the summary at the top of {@code docs/benchmarks/drain.md}. The summary is built from the tables of that
 * page, because each case can be measured by a separate command.
 */
final class DrainOverview {
    /**
     * Write pauses that differ by less than this are reported as equal. A handover waits for a 100 ms timer in the
     * servers, so its pause varies that much by chance.
     */
    private static final Duration CHANCE = Duration.ofMillis(100);

    private final List<OverviewRow> rows;
    private final List<Protection> protections;

    private DrainOverview(List<OverviewRow> rows) {
        this.rows = rows;
        this.protections =
                rows.stream().map(OverviewRow::protection).distinct().sorted().toList();
    }

    static String of(String page) {
        return new DrainOverview(OverviewRow.allOn(page)).text();
    }

    private String text() {
        StringBuilder text = new StringBuilder(operator())
                .append(" The table shows the longest time without a write.\n")
                .append(kindOfFigures())
                .append("\n\n")
                .append(table(DrainOverview::described, OverviewRow::pauseWithWarnings))
                .append("\nThe next table shows how long the drains, the deletion or the update of a case took.\n\n")
                .append(table(DrainOverview::named, row -> Table.text(row.took())))
                .append('\n');
        protections.stream()
                .filter(protection -> protection != Protection.PLAIN && !protection.annotated())
                .forEach(protection -> text.append(alternative(protection)));
        return text.toString();
    }

    private String table(Function<DisruptionCase, String> label, Function<OverviewRow, String> figure) {
        List<String> headings = Stream.concat(
                        Stream.of("case"), protections.stream().map(Protection::text))
                .toList();
        List<List<String>> lines = rows.stream()
                .map(OverviewRow::disruption)
                .distinct()
                .map(disruption -> Stream.concat(Stream.of(label.apply(disruption)), cells(disruption, figure))
                        .toList())
                .toList();
        return Markdown.table(headings, lines);
    }

    private Stream<String> cells(DisruptionCase disruption, Function<OverviewRow, String> figure) {
        return protections.stream()
                .map(protection -> find(disruption, protection).map(figure).orElse("-"));
    }

    private static String described(DisruptionCase disruption) {
        return named(disruption) + ": " + disruption.benchmark().orElseThrow();
    }

    private static String named(DisruptionCase disruption) {
        return "`" + disruption.text() + "`";
    }

    private String kindOfFigures() {
        if (rows.stream().allMatch(OverviewRow::singleRun)) {
            return "Each figure is a single run.";
        }
        return cases(Protection.WEBHOOK, OverviewRow::singleRun)
                .map("The figures of %s are single runs. The other figures are medians, with their range."::formatted)
                .orElse("Each figure is the median of several runs, with their range.");
    }

    private String operator() {
        Duration longest = with(Protection.WEBHOOK)
                .map(OverviewRow::longestPause)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        String losses = cases(Protection.WEBHOOK, OverviewRow::lost)
                .map("**Data were lost in %s.**"::formatted)
                .orElse("Nothing was lost.");
        String failures = cases(Protection.WEBHOOK, OverviewRow::hasFailedRun)
                .map(" **A run failed in %s.**"::formatted)
                .orElse("");
        return "With the operator, writes paused for at most %s. %s%s".formatted(Table.text(longest), losses, failures);
    }

    private String alternative(Protection protection) {
        List<String> sentences = new ArrayList<>();
        cases(protection, row -> !row.lost() && isAsQuick(row))
                .ifPresent(names -> sentences.add("It is as good as the operator in " + names + "."));
        cases(protection, row -> !row.lost() && !isAsQuick(row))
                .ifPresent(names -> sentences.add("It pauses writes for longer in " + names + "."));
        cases(protection, OverviewRow::lost).ifPresent(names -> sentences.add("It loses data in " + names + "."));
        DoubleSummaryStatistics factors = with(protection)
                .filter(row -> !row.lost())
                .mapToDouble(
                        row -> (double) ours(row).took().toMillis() / row.took().toMillis())
                .summaryStatistics();
        if (factors.getCount() > 0) {
            sentences.add("Where it loses nothing, a case takes %s times as long with the operator."
                    .formatted(range(factors)));
        }
        return "- **%s.** %s\n".formatted(protection.text(), String.join(" ", sentences));
    }

    private static String range(DoubleSummaryStatistics factors) {
        return String.join(
                " to ",
                Stream.of(factors.getMin(), factors.getMax())
                        .map(factor -> Text.of("%.1f", factor))
                        .distinct()
                        .toList());
    }

    private boolean isAsQuick(OverviewRow row) {
        return row.medianPause().compareTo(ours(row).medianPause().plus(CHANCE)) <= 0;
    }

    private Optional<String> cases(Protection protection, Predicate<OverviewRow> test) {
        List<String> names = with(protection)
                .filter(test)
                .map(row -> named(row.disruption()))
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Markdown.and(names));
    }

    private OverviewRow ours(OverviewRow other) {
        return find(other.disruption(), Protection.WEBHOOK).orElseThrow();
    }

    private Optional<OverviewRow> find(DisruptionCase disruption, Protection protection) {
        return with(protection).filter(row -> row.disruption() == disruption).findFirst();
    }

    private Stream<OverviewRow> with(Protection protection) {
        return rows.stream().filter(row -> row.protection() == protection);
    }
}
