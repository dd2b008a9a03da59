package dev.redismaintenance.tools.bench.operator;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The parts of the benchmark. Each can be run alone, and then replaces only its own text on the page. */
enum BenchPart {
    RESOURCES,
    UNRELATED;

    static final String UNRELATED_HEADING = "\n## Beside unrelated pods\n";

    /** @param words as in {@code BENCH_PARTS}; none means all */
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
                .orElseThrow(() -> new IllegalArgumentException(
                        "BENCH_PARTS: \"" + word + "\" is neither resources nor unrelated"));
    }

    /** Returns the page with this part's section replaced by the text. */
    String replaced(String page, String text) {
        int border = page.contains(UNRELATED_HEADING) ? page.indexOf(UNRELATED_HEADING) : page.length();
        return this == RESOURCES ? text + page.substring(border) : page.substring(0, border) + text;
    }
}
