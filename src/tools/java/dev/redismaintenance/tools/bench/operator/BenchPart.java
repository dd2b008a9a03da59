package dev.redismaintenance.tools.bench.operator;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parts of the operator benchmark. Each part can run alone, and then replaces only its own summary line and section
 * in {@code docs/benchmarks/operator.md}.
 */
enum BenchPart {
    RESOURCES("Many maintenances"),
    WORKER("A worker with many pods"),
    PLANNERS("The planners"),
    UNRELATED("Beside unrelated pods"),
    WEBHOOK("The webhook"),
    PROTECTION("Protected clusters");

    private static final String TITLE = "# What the operator costs\n\n";
    private static final String METHOD = """

            The operator runs as one process, with the chart's ServiceAccount and permissions. It shares one machine with a real API
            server and real servers. Its times mean little where the machine's load is far above the number of cores.
            `make bench-operator` writes this page; do not edit it.
            """;

    private final String heading;

    BenchPart(String heading) {
        this.heading = heading;
    }

    /**
     * Returns the chosen parts.
     *
     * @param words the value of {@code BENCH_PARTS}; a blank value chooses all parts
     */
    static List<BenchPart> of(String words) {
        return words.isBlank()
                ? List.of(values())
                : Stream.of(words.strip().split("[\\s,]+"))
                        .map(BenchPart::named)
                        .toList();
    }

    private static BenchPart named(String word) {
        return Stream.of(values())
                .filter(part -> part.name().toLowerCase(Locale.ROOT).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("BENCH_PARTS: \"" + word
                        + "\" is not resources, worker, planners, unrelated, webhook or protection"));
    }

    /**
     * Returns the benchmark's Markdown page with a new summary line and a new section for this part.
     *
     * @param result the summary line, which stands at the top of the page
     */
    String replaced(String page, String result, String section) {
        String results = Stream.of(values())
                .flatMap(part -> (part == this ? Optional.of(resultStart() + result) : part.resultIn(page)).stream())
                .collect(Collectors.joining("\n", "", "\n"));
        String sections = Stream.of(values())
                .flatMap(part -> (part == this ? Optional.of(sectionStart() + section) : part.sectionIn(page)).stream())
                .collect(Collectors.joining());
        return TITLE + results + METHOD + sections;
    }

    private Optional<String> resultIn(String page) {
        return page.lines().filter(line -> line.startsWith(resultStart())).findFirst();
    }

    private Optional<String> sectionIn(String page) {
        return Stream.of(page.split("(?=\n## )"))
                .filter(section -> section.startsWith(sectionStart()))
                .findFirst();
    }

    private String resultStart() {
        return "- **[%s](#%s).** "
                .formatted(heading, heading.toLowerCase(Locale.ROOT).replace(' ', '-'));
    }

    private String sectionStart() {
        return "\n## " + heading + "\n";
    }
}
