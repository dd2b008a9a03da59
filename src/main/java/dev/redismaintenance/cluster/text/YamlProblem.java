package dev.redismaintenance.cluster.text;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * Says why a text is no valid YAML or JSON, and where. The parsers' own messages quote the text, which may be a password
 * that somebody has pasted by mistake. So they only select one of the sentences here.
 */
public final class YamlProblem {
    private static final int DEEPEST_CAUSE = 10;
    private static final Pattern FORBIDDEN = Pattern.compile("[\\p{Cc}\\x{fffe}\\x{ffff}&&[^\\t\\n\\r\\x85]]");

    private record Cause(String sentence, List<String> signs) {
        Cause(String sentence, String... signs) {
            this(sentence, List.of(signs));
        }
    }

    /** The first cause with a sign in the parser's message applies. */
    private static final List<Cause> CAUSES = List.of(
            new Cause("a name appears twice", "duplicate key", "duplicate field"),
            new Cause("a value begins with *; quote it, or write the value instead of an alias", "has an alias"),
            new Cause("a tab is used for indentation; use spaces", "(tab)"),
            new Cause("a backslash in double quotes begins no valid escape; use single quotes", "escape"),
            new Cause("a quote is not closed", "quoted scalar", "closing quote", "illegal unquoted character"),
            new Cause("a colon is missing after a name", "could not find expected ':'", "expecting a colon"),
            new Cause(
                    "a colon stands in a value without quotes, or the indentation is wrong",
                    "mapping values are not allowed"),
            new Cause(
                    "a comma or a closing bracket is missing",
                    "expected ',' or",
                    "expecting comma",
                    "close marker",
                    "end-of-input"),
            new Cause("a value or a closing bracket is missing", "expected the node content"),
            new Cause("the indentation is wrong, or a value needs quotes", "<block end>", "are not allowed here"),
            new Cause(
                    "a value begins with a special character, and needs quotes",
                    "cannot start any token",
                    "alias",
                    "anchor",
                    " tag",
                    "block scalar",
                    "directive"),
            new Cause(
                    "more text follows the end of the document",
                    "<document start>",
                    "single document",
                    "trailing token"),
            new Cause("it has a control character", "illegal character"),
            new Cause("it is too large or nested too deeply", "exceed"));

    private YamlProblem() {}

    /** Returns a clause such as "a quote is not closed (line 3, column 6)". */
    public static String of(Throwable failure, String text) {
        List<Throwable> innermostFirst = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(DEEPEST_CAUSE)
                .toList()
                .reversed();
        if (innermostFirst.getFirst() instanceof ReaderException) {
            return "it has a control character, or is not saved as UTF-8" + placeOfControlCharacter(text);
        }
        return innermostFirst.stream()
                .flatMap(one -> placed(one).stream())
                .findFirst()
                .orElseGet(() -> cause(String.valueOf(innermostFirst.getFirst().getMessage())));
    }

    /** Jackson reads YAML with SnakeYAML, which counts lines and columns from 0. */
    private static Optional<String> placed(Throwable failure) {
        return switch (failure) {
            case MarkedYAMLException e ->
                Optional.ofNullable(startsEarlier(e.getContext()) ? e.getContextMark() : e.getProblemMark())
                        .map(mark -> cause(e.getContext() + " " + e.getProblem())
                                + place(mark.getLine() + 1, mark.getColumn() + 1));
            case JsonProcessingException e -> Optional.of(cause(e) + place(e.getLocation()));
            default -> Optional.empty();
        };
    }

    /** The parser notices an open quote or a missing colon only lines later. The place to correct is where that began. */
    private static boolean startsEarlier(String context) {
        return "while scanning a quoted scalar".equals(context) || "while scanning a simple key".equals(context);
    }

    private static String cause(JsonProcessingException failure) {
        if (failure instanceof UnrecognizedPropertyException unknown) {
            return unknown.getKnownPropertyIds().stream()
                    .map(String::valueOf)
                    .sorted()
                    .collect(Collectors.joining(", ", "a field is none of ", ""));
        }
        if (failure instanceof JsonMappingException wrong && !wrong.getPath().isEmpty()) {
            return wrong.getPath().stream()
                    .map(JsonMappingException.Reference::getFieldName)
                    .filter(Objects::nonNull)
                    .collect(Collectors.joining(".", "the value of ", " has the wrong type"));
        }
        String message = String.valueOf(failure.getOriginalMessage());
        return failure instanceof MismatchedInputException && !message.startsWith("Trailing token")
                ? "it holds no names with values"
                : cause(message);
    }

    private static String cause(String message) {
        String lower = message.toLowerCase(Locale.ROOT);
        return CAUSES.stream()
                .filter(cause -> cause.signs().stream().anyMatch(lower::contains))
                .map(Cause::sentence)
                .findFirst()
                .orElse("its syntax is wrong");
    }

    /** The parsers give no line for a character that YAML forbids. */
    private static String placeOfControlCharacter(String text) {
        return FORBIDDEN
                .matcher(text)
                .results()
                .findFirst()
                .map(found -> text.substring(0, found.start()))
                .map(before -> place(
                        1 + (int) before.chars().filter(c -> c == '\n').count(),
                        before.length() - before.lastIndexOf('\n')))
                .orElse("");
    }

    private static String place(JsonLocation location) {
        return location == null || location.getLineNr() < 1 ? "" : place(location.getLineNr(), location.getColumnNr());
    }

    private static String place(int line, int column) {
        return " (line " + line + ", column " + column + ")";
    }
}
