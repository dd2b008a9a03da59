package dev.redismaintenance.tools.e2e;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the lines of a command's output that a page shows, and compares them with the page. The comparison ignores
 * the order of the lines, and the names, times and sizes in them.
 */
sealed interface OutputRule {
    String OMISSION = "...";

    /**
     * Matches the parts of a command's output that differ between runs, such as times and IDs, so that the comparison
     * ignores them. "acknowledged 0" is not ignored, because it means that the client has written nothing.
     */
    Pattern VARYING = Pattern.compile(String.join(
            "|",
            "(\\d{4}-\\d\\d-\\d\\dT)?\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z?",
            "(?<=\\b(worker|cache)-)\\d+",
            "(?<=webhook \")(disruptions|held)(?=\\.redis-maintenance\\.dev\")",
            "(?<=acknowledged )[1-9]\\d*",
            "\\b\\d+(\\.\\d+){2,3}\\b",
            "\\b([0-9a-f]{40}|[0-9a-f]{8})\\b",
            "\\b\\d+(\\.\\d+)? (B|[KMG]iB|m?s)\\b",
            "\\b(\\d+[hms])+\\b"));

    /** Returns what the page should show of this output. */
    default List<String> select(List<String> printed) {
        return printed;
    }

    /** Returns how the lines on the page differ from this output, or empty if they match. */
    default Optional<String> difference(List<String> shown, List<String> printed) {
        return Optional.of("the page shows another output")
                .filter(why -> !stable(shown)
                        .sorted()
                        .toList()
                        .equals(stable(printed).sorted().toList()));
    }

    /** The page shows every line. */
    record Whole() implements OutputRule {}

    /** The page shows the whole output, and all commands with this rule must print exactly the same within one run. */
    record Unchanged() implements OutputRule {}

    /** The page shows the first line with each of these texts, because the other lines are many or depend on timing. */
    record Excerpt(List<String> texts) implements OutputRule {
        @Override
        public List<String> select(List<String> printed) {
            Set<Integer> chosen = texts.stream()
                    .flatMap(text -> IntStream.range(0, printed.size())
                            .filter(i -> printed.get(i).contains(text))
                            .limit(1)
                            .boxed())
                    .collect(Collectors.toSet());
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < printed.size(); i++) {
                if (chosen.contains(i)) {
                    lines.add(printed.get(i));
                } else if (i == 0 || chosen.contains(i - 1)) {
                    lines.add(OMISSION);
                }
            }
            return lines;
        }

        @Override
        public Optional<String> difference(List<String> shown, List<String> printed) {
            Set<String> all = stable(printed).collect(Collectors.toSet());
            return missing(printed)
                    .map(text -> "no printed line has '" + text + "'")
                    .or(() -> missing(shown).map(text -> "no line of the page has '" + text + "'"))
                    .or(() -> shown.stream()
                            .filter(line -> !line.equals(OMISSION) && !all.contains(stable(line)))
                            .findFirst()
                            .map(line -> "this line is not printed: " + line));
        }

        private Optional<String> missing(List<String> lines) {
            return texts.stream()
                    .filter(text -> lines.stream().noneMatch(line -> line.contains(text)))
                    .findFirst();
        }
    }

    /** Parses the text of a comment {@code <!-- e2e: TEXT -->}. */
    static OutputRule parse(String text) {
        if (text.equals("unchanged")) {
            return new Unchanged();
        }
        if (text.startsWith("excerpt ")) {
            return new Excerpt(List.of(text.substring("excerpt ".length()).split(" \\| ")));
        }
        throw new IllegalArgumentException("'" + text + "' is neither 'unchanged' nor 'excerpt TEXT | TEXT'");
    }

    private static Stream<String> stable(List<String> lines) {
        return lines.stream().map(OutputRule::stable);
    }

    private static String stable(String line) {
        return VARYING.matcher(line).replaceAll("*").replaceAll("\\s+", " ").strip();
    }
}
