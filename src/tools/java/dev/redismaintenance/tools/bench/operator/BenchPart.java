package dev.redismaintenance.tools.bench.operator;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The parts of the benchmark. Each can be run alone, and then replaces only its own text on the page. */
enum BenchPart {
    RESOURCES,
    UNRELATED,
    WEBHOOK;

    static final String UNRELATED_HEADING = "\n## Beside unrelated pods\n";
    static final String WEBHOOK_HEADING = "\n## The webhook\n";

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
                        "BENCH_PARTS: \"" + word + "\" is not resources, unrelated or webhook"));
    }

    /** Returns the page with this part's section replaced by the text. */
    String replaced(String page, String text) {
        int webhook = page.contains(WEBHOOK_HEADING) ? page.indexOf(WEBHOOK_HEADING) : page.length();
        int unrelated = page.contains(UNRELATED_HEADING) ? page.indexOf(UNRELATED_HEADING) : webhook;
        return switch (this) {
            case RESOURCES -> text + page.substring(unrelated);
            case UNRELATED -> page.substring(0, unrelated) + text + page.substring(webhook);
            case WEBHOOK -> page.substring(0, webhook) + text;
        };
    }
}
