package dev.redismaintenance.kubernetes.pod;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits a shell script into its commands. Words keep their quotes for {@link ShellWords}. A condition, loop or case
 * becomes a plain group of all its commands. No script is an error, because the real shell may know more syntax.
 */
final class ShellSyntax {
    private static final Map<String, String> CLOSERS =
            Map.of("{", "}", "if", "fi", "for", "done", "while", "done", "until", "done", "case", "esac");
    private static final Set<String> FILLERS = Set.of("then", "else", "elif", "do", "!", "function");
    private static final Pattern REDIRECTION = Pattern.compile("(\\d?|&)(<<<|<<-?|>>|[<>]&|>\\|?|<)");
    private static final Pattern FUNCTION = Pattern.compile("\\([ \t]*+\\)\\s*+(?=\\{)");
    private static final String ENDS_WORD = " \t\n;&|()<>";

    sealed interface Command {}

    record Simple(List<String> words, List<Redirection> redirections) implements Command {}

    record Group(List<Pipeline> body, List<Redirection> redirections) implements Command {}

    record Function(String name, Command body) implements Command {}

    record Pipeline(List<Command> commands) {}

    /**
     * @param operator with its file descriptor, if the script names one
     * @param document the lines of a here-document, which follow the line of the command
     */
    record Redirection(String operator, String word, List<String> document) {}

    private final String text;
    private final ReadingLimits limits;
    private final List<Redirection> awaited = new ArrayList<>();
    private int at;

    private ShellSyntax(String text, ReadingLimits limits) {
        this.text = limits.counted(text);
        this.limits = limits;
    }

    static List<Pipeline> parse(String script, ReadingLimits limits) {
        return new ShellSyntax(script, limits).until("");
    }

    private List<Pipeline> until(String closer) {
        List<Pipeline> all = new ArrayList<>();
        List<Command> piped = new ArrayList<>();
        while (skipToCommand() && !closes(closer)) {
            command().ifPresent(piped::add);
            if (text.startsWith("|", at) && !text.startsWith("||", at)) {
                at++;
            } else if (!piped.isEmpty()) {
                all.add(new Pipeline(List.copyOf(piped)));
                piped.clear();
            }
        }
        return all;
    }

    private boolean closes(String closer) {
        int end = closer.equals(")") ? at + 1 : endOfWord();
        if (closer.isEmpty() || !text.substring(at, end).equals(closer)) {
            return false;
        }
        at = end;
        return true;
    }

    /** Always consumes something. Returns empty for a keyword, and for the end of a pattern of {@code case}. */
    private Optional<Command> command() {
        if (text.charAt(at) == '(' || text.charAt(at) == ')') {
            return text.charAt(at++) == '(' ? Optional.of(group(")")) : Optional.empty();
        }
        String first = text.substring(at, endOfWord());
        if (FILLERS.contains(first) || CLOSERS.containsKey(first)) {
            at += first.length();
            return Optional.ofNullable(CLOSERS.get(first)).map(this::group);
        }
        Simple simple = simple();
        Matcher function = FUNCTION.matcher(text).region(at, text.length());
        if (simple.words().size() == 1 && function.lookingAt()) {
            at = function.end() + 1;
            return Optional.of(new Function(first, group("}")));
        }
        return Optional.of(simple);
    }

    private Command group(String closer) {
        return new Group(limits.nested(() -> until(closer)), simple().redirections());
    }

    private Simple simple() {
        List<String> words = new ArrayList<>();
        List<Redirection> redirections = new ArrayList<>();
        while (skipBlanks()) {
            Matcher operator = REDIRECTION.matcher(text).region(at, text.length());
            if (operator.lookingAt()) {
                at = operator.end();
                skipBlanks();
                redirections.add(new Redirection(operator.group(), word(), new ArrayList<>()));
                if (operator.group(2).equals("<<") || operator.group(2).equals("<<-")) {
                    awaited.add(redirections.getLast());
                }
            } else if (ENDS_WORD.indexOf(text.charAt(at)) < 0) {
                words.add(word());
            } else {
                break;
            }
        }
        return new Simple(words, redirections);
    }

    private String word() {
        int start = at;
        at = endOfWord();
        return text.substring(start, at);
    }

    private int endOfWord() {
        int end = at;
        while (end < text.length() && ENDS_WORD.indexOf(text.charAt(end)) < 0) {
            // The elements of an array, as in ARGS+=(--port 7000), belong to the word.
            end = text.startsWith("=(", end)
                    ? closing(text, end + 2, ')', limits) + 1
                    : after(text, end, false, limits);
        }
        return Math.min(end, text.length());
    }

    /** Returns where the character at this place ends, with all that it quotes or encloses. */
    private static int after(String text, int at, boolean quoted, ReadingLimits limits) {
        limits.spend(1);
        char c = text.charAt(at);
        if (text.startsWith("$(", at) || text.startsWith("${", at)) {
            return closing(text, at + 2, text.charAt(at + 1) == '(' ? ')' : '}', limits) + 1;
        }
        if (c == '\'' && !quoted) {
            int end = text.indexOf('\'', at + 1);
            return end < 0 ? text.length() : end + 1;
        }
        if (c == '"' || c == '`') {
            return closing(text, at + 1, c, limits) + 1;
        }
        return c == '\\' ? at + 2 : at + 1;
    }

    /** Returns the place of the character that closes a quotation or a substitution, or else the end of the text. */
    static int closing(String text, int from, char closer, ReadingLimits limits) {
        return limits.nested(() -> {
            int at = from;
            while (at < text.length() && text.charAt(at) != closer) {
                at = closer == ')' && text.charAt(at) == '('
                        ? closing(text, at + 1, ')', limits) + 1
                        : after(text, at, closer == '"', limits);
            }
            return Math.min(at, text.length());
        });
    }

    /** Skips blanks, joined lines and a comment. Returns whether any text is left. */
    private boolean skipBlanks() {
        while (text.startsWith(" ", at) || text.startsWith("\t", at) || text.startsWith("\\\n", at)) {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        if (text.startsWith("#", at)) {
            at = endOfLine();
        }
        return at < text.length();
    }

    private boolean skipToCommand() {
        while (skipBlanks() && "\n;&|".indexOf(text.charAt(at)) >= 0) {
            if (text.charAt(at++) == '\n') {
                awaited.forEach(this::readDocument);
                awaited.clear();
            }
        }
        return at < text.length();
    }

    private void readDocument(Redirection redirection) {
        String last = redirection.word().replaceAll("['\"\\\\]", "");
        while (at < text.length()) {
            String whole = text.substring(at, endOfLine());
            String line = redirection.operator().endsWith("-") ? whole.replaceFirst("^\t+", "") : whole;
            at = Math.min(endOfLine() + 1, text.length());
            if (line.equals(last)) {
                return;
            }
            redirection.document().add(line);
        }
    }

    private int endOfLine() {
        int end = text.indexOf('\n', at);
        return end < 0 ? text.length() : end;
    }
}
