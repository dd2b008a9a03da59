package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.bench.Markdown;
import dev.redismaintenance.tools.bench.Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Computes the result with which the page of drains opens. It reads the page's own tables, because each case can be measured alone. */
final class DrainOverview {
    /** A handover waits for a timer of 100 ms in the servers, so smaller differences between pauses are chance. */
    private static final Duration CHANCE = Duration.ofMillis(100);

    private final List<Run> runs;

    /** One row of {@link DisruptionResult#table}. */
    private record Run(DisruptionCase disruption, Protection protection, Duration gap, boolean lost, Duration took) {
        static Run of(DisruptionCase disruption, Protection protection, String row) {
            String[] cells = row.split(" \\| ");
            return new Run(
                    disruption,
                    protection,
                    time(cells[2]),
                    !cells[3].equals("0") || !cells[4].equals("0"),
                    Stream.of(cells[6].split("; ")).map(Run::time).reduce(Duration.ZERO, Duration::plus));
        }

        private static Duration time(String text) {
            double number = Double.parseDouble(text.substring(0, text.indexOf(' ')));
            return Duration.ofMillis(Math.round(text.endsWith(" ms") ? number : number * 1000));
        }

        String cell() {
            return Table.text(gap) + (lost ? ", **data lost**" : "");
        }
    }

    private DrainOverview(List<Run> runs) {
        this.runs = runs;
    }

    static String of(String page) {
        List<Run> runs = new ArrayList<>();
        for (DisruptionCase disruption : DisruptionCase.values()) {
            for (Protection protection : Protection.values()) {
                String start = Table.cells(disruption.text(), protection.text());
                page.lines()
                        .filter(line -> line.startsWith(start))
                        .forEach(row -> runs.add(Run.of(disruption, protection, row)));
            }
        }
        return new DrainOverview(runs).text();
    }

    private String text() {
        List<Protection> protections =
                runs.stream().map(Run::protection).distinct().sorted().toList();
        List<List<String>> rows = runs.stream()
                .map(Run::disruption)
                .distinct()
                .map(disruption -> row(disruption, protections))
                .toList();
        StringBuilder text = new StringBuilder(operator())
                .append(" The table shows the longest time without a write.\n\n")
                .append(Markdown.table(
                        Stream.concat(Stream.of("case"), protections.stream().map(Protection::text))
                                .toList(),
                        rows))
                .append('\n');
        protections.stream()
                .filter(protection -> protection != Protection.PLAIN && !protection.annotated())
                .forEach(protection -> text.append(alternative(protection)));
        return text.toString();
    }

    private List<String> row(DisruptionCase disruption, List<Protection> protections) {
        return Stream.concat(
                        Stream.of("`" + disruption.text() + "`: "
                                + disruption.benchmark().orElseThrow()),
                        protections.stream()
                                .map(protection -> find(disruption, protection)
                                        .map(Run::cell)
                                        .orElse("-")))
                .toList();
    }

    private String operator() {
        Duration longest = with(Protection.WEBHOOK)
                .map(Run::gap)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        return "With the operator, writes paused for at most %s. %s"
                .formatted(
                        Table.text(longest),
                        cases(Protection.WEBHOOK, Run::lost)
                                .map("**Data were lost in %s.**"::formatted)
                                .orElse("Nothing was lost."));
    }

    private String alternative(Protection protection) {
        List<String> sentences = new ArrayList<>();
        cases(protection, run -> !run.lost() && isAsQuick(run))
                .ifPresent(names -> sentences.add("It is as good as the operator in " + names + "."));
        cases(protection, run -> !run.lost() && !isAsQuick(run))
                .ifPresent(names -> sentences.add("It pauses writes for longer in " + names + "."));
        cases(protection, Run::lost).ifPresent(names -> sentences.add("It loses data in " + names + "."));
        DoubleSummaryStatistics factors = with(protection)
                .filter(run -> !run.lost())
                .mapToDouble(
                        run -> (double) ours(run).took().toMillis() / run.took().toMillis())
                .summaryStatistics();
        if (factors.getCount() > 0) {
            sentences.add("Where it loses nothing, drains and restarts take %s times as long with the operator."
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

    private boolean isAsQuick(Run run) {
        return run.gap().compareTo(ours(run).gap().plus(CHANCE)) <= 0;
    }

    private Optional<String> cases(Protection protection, Predicate<Run> test) {
        List<String> names = with(protection)
                .filter(test)
                .map(run -> "`" + run.disruption().text() + "`")
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Markdown.and(names));
    }

    private Run ours(Run other) {
        return find(other.disruption(), Protection.WEBHOOK).orElseThrow();
    }

    private Optional<Run> find(DisruptionCase disruption, Protection protection) {
        return with(protection).filter(run -> run.disruption() == disruption).findFirst();
    }

    private Stream<Run> with(Protection protection) {
        return runs.stream().filter(run -> run.protection() == protection);
    }
}
