package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.bench.operator.PlanCost.Figures;
import dev.redismaintenance.tools.bench.operator.PlanCost.Question;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds the measurements of {@link PlannerBench}, compares them with their limits, and writes their section of the
 * page.
 */
record PlannerFindings(Size small, Size large, Duration took) {
    private static final String TEXT = """

            - Date: %s; commit: %s
            - Command: `BENCH_PARTS=planners BENCH_NODES=%d make bench-operator`; took %d s
            - Machine: %s

            The clusters exist only in memory. Each primary has one replica, and each worker has %d pods. Each task runs in a process of
            its own, with `%s %s`.
            Times are CPU time: the median of %d calls after a warm-up, or of as many as fit into %d s.

            Each of N servers answers `CLUSTER NODES` with N lines. The factors compare each task's growth with theirs.
            Reading the answers cannot grow more slowly than they do.

            | | %,d nodes | %,d nodes | factor |
            |---|---|---|---|
            | **the answers, lines** | %,d | %,d | %.1f |
            | **the answers, MB** | %.1f | %.1f | **%.1f** |
            %s
            With %,d nodes:

            | task | first call, ms | slowest later call, ms | allocated by a call, MB |
            |---|---|---|---|
            %s""";

    /** @param answerBytes the size of {@code CLUSTER NODES} of all servers together */
    record Size(int nodes, long answerBytes, Map<Question, Figures> figures) {
        long answerLines() {
            return (long) nodes * nodes;
        }

        double millis(Question question) {
            return figures.get(question).median();
        }
    }

    List<Bar> bars() {
        return Stream.of(Question.values())
                .filter(Question::plans)
                .map(question -> new Bar(
                        "operator",
                        Text.of(
                                "%s: growth of the time from %d to %d nodes, against that of the answers",
                                question.words, small.nodes(), large.nodes()),
                        OptionalDouble.of(growth(question)),
                        answersGrowth(),
                        false))
                .toList();
    }

    /** Returns the one-line summary for the top of {@code docs/benchmarks/operator.md}. */
    String result() {
        return Text.of(
                "With %,d nodes, whose answers have %.0f MB, choosing a step takes %.0f ms of CPU time, and planning a worker"
                        + " %.0f ms.",
                large.nodes(),
                large.answerBytes() / 1e6,
                large.millis(Question.ENTER),
                large.millis(Question.MACHINE_PLAN));
    }

    String text() {
        return Text.of(
                TEXT,
                LocalDate.now(ZoneOffset.UTC),
                Machine.commit(),
                large.nodes(),
                took.toSeconds(),
                Machine.description(),
                BigCluster.ON_A_MACHINE,
                JavaOptions.ofImage(),
                PlannerBench.HEAP,
                PlanCost.RUNS,
                PlanCost.LONG_ENOUGH.toSeconds(),
                small.nodes(),
                large.nodes(),
                small.answerLines(),
                large.answerLines(),
                (double) large.answerLines() / small.answerLines(),
                small.answerBytes() / 1e6,
                large.answerBytes() / 1e6,
                answersGrowth(),
                Stream.of(Question.values()).map(this::growthRow).collect(Collectors.joining()),
                large.nodes(),
                Stream.of(Question.values()).map(this::detailRow).collect(Collectors.joining()));
    }

    private String growthRow(Question question) {
        return Text.of(
                "| %s, ms | %.1f | %.1f | %.1f |\n",
                question.words, small.millis(question), large.millis(question), growth(question));
    }

    private String detailRow(Question question) {
        Figures figures = large.figures().get(question);
        return Text.of(
                "| %s | %.1f | %.1f | %.1f |\n", question.words, figures.first(), figures.worst(), figures.megabytes());
    }

    private double growth(Question question) {
        return large.millis(question) / small.millis(question);
    }

    private double answersGrowth() {
        return (double) large.answerBytes() / small.answerBytes();
    }
}
