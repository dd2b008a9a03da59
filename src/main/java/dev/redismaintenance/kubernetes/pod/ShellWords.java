package dev.redismaintenance.kubernetes.pod;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Expands one word of a shell script: its quotes, variables and substituted commands. */
final class ShellWords {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*+|[0-9@*]");
    private static final Pattern BRACED = Pattern.compile("(?s)(\\w++|[@*])(\\[[@*]])?(?:(:?)([-=+?])(.*))?");

    /** What the running script knows. */
    interface Scope {
        /** Returns the elements of a variable: none if it is not set, and several for an array or {@code $@}. */
        List<String> variable(String name);

        void assign(String name, String value);

        String outputOf(String script);
    }

    private final Scope scope;
    private final ReadingLimits limits;
    private final boolean splits;
    private final List<String> fields = new ArrayList<>();
    private final StringBuilder field = new StringBuilder();
    private boolean begun;

    private ShellWords(Scope scope, ReadingLimits limits, boolean splits) {
        this.scope = scope;
        this.limits = limits;
        this.splits = splits;
    }

    /** Returns the arguments that the word gives. A value without quotes is split at its blanks. */
    static List<String> fields(String word, Scope scope, ReadingLimits limits) {
        ShellWords words = new ShellWords(scope, limits, true);
        words.unquoted(limits.counted(word));
        words.endField();
        return words.fields;
    }

    /** Returns the word as one text, as in an assignment. */
    static String text(String word, Scope scope, ReadingLimits limits) {
        ShellWords words = new ShellWords(scope, limits, false);
        words.unquoted(limits.counted(word));
        return words.field.toString();
    }

    /** Expands a here-document, in which quotes are plain characters. */
    static String document(String lines, Scope scope, ReadingLimits limits) {
        ShellWords words = new ShellWords(scope, limits, false);
        words.quoted(limits.counted(lines), "$`\\\n");
        return words.field.toString();
    }

    private void unquoted(String word) {
        int at = 0;
        while (at < word.length()) {
            char c = word.charAt(at);
            if (c == '\'') {
                int end = word.indexOf('\'', at + 1) < 0 ? word.length() : word.indexOf('\'', at + 1);
                append(word.substring(at + 1, end));
                at = end + 1;
            } else if (c == '"') {
                int end = ShellSyntax.closing(word, at + 1, '"', limits);
                String inside = word.substring(at + 1, end);
                // An empty "$@" or array gives no argument at all.
                begun |= !inside.contains("@");
                quoted(inside, "$`\\\n\"");
                at = end + 1;
            } else {
                at = c == '\\' && at + 1 < word.length() ? escaped(word, at) : substituted(word, at, false);
            }
        }
    }

    private void quoted(String text, String escapable) {
        int at = 0;
        while (at < text.length()) {
            boolean escapes =
                    text.charAt(at) == '\\' && at + 1 < text.length() && escapable.indexOf(text.charAt(at + 1)) >= 0;
            at = escapes ? escaped(text, at) : substituted(text, at, true);
        }
    }

    private int escaped(String text, int at) {
        if (text.charAt(at + 1) != '\n') {
            append(text.substring(at + 1, at + 2));
        }
        return at + 2;
    }

    /** Appends the variable, the command's output or the plain character at this place, and returns where it ends. */
    private int substituted(String text, int at, boolean quoted) {
        if (text.startsWith("$(", at) || text.charAt(at) == '`') {
            int from = text.charAt(at) == '`' ? at + 1 : at + 2;
            int end = ShellSyntax.closing(text, from, text.charAt(at) == '`' ? '`' : ')', limits);
            insert(List.of(withoutFinalLineEnds(scope.outputOf(text.substring(from, end)))), quoted);
            return end + 1;
        }
        if (text.startsWith("${", at)) {
            int end = ShellSyntax.closing(text, at + 2, '}', limits);
            insert(limits.nested(() -> braced(text.substring(at + 2, end))), quoted);
            return end + 1;
        }
        Optional<Matcher> name = Optional.of(text)
                .filter(all -> all.charAt(at) == '$')
                .map(all -> NAME.matcher(all).region(at + 1, all.length()))
                .filter(Matcher::lookingAt);
        if (name.isEmpty()) {
            append(text.substring(at, at + 1));
            return at + 1;
        }
        insert(scope.variable(name.get().group()), quoted);
        return name.get().end();
    }

    private List<String> braced(String inside) {
        Matcher form = BRACED.matcher(inside);
        if (!form.matches()) {
            return List.of(ContainerEnvironment.UNKNOWN);
        }
        List<String> value = scope.variable(form.group(1));
        if (form.group(4) == null || form.group(4).equals("?")) {
            return value;
        }
        boolean missing = value.isEmpty() || (form.group(3).equals(":") && value.equals(List.of("")));
        if (missing == form.group(4).equals("+")) {
            return value;
        }
        String other = text(form.group(5), scope, limits);
        if (form.group(4).equals("=")) {
            scope.assign(form.group(1), other);
        }
        return List.of(other);
    }

    private void insert(List<String> elements, boolean quoted) {
        for (int i = 0; i < elements.size(); i++) {
            if (i > 0) {
                separate();
            }
            String value = limits.counted(elements.get(i));
            if (quoted || !splits) {
                append(value);
                continue;
            }
            for (int at = 0; at < value.length(); at++) {
                char c = value.charAt(at);
                if (c == ' ' || c == '\t' || c == '\n') {
                    endField();
                } else {
                    append(String.valueOf(c));
                }
            }
        }
    }

    private void separate() {
        if (splits) {
            endField();
        } else {
            append(" ");
        }
    }

    private void append(String text) {
        field.append(text);
        begun = true;
    }

    private void endField() {
        if (begun) {
            fields.add(field.toString());
        }
        field.setLength(0);
        begun = false;
    }

    private static String withoutFinalLineEnds(String output) {
        int end = output.length();
        while (end > 0 && output.charAt(end - 1) == '\n') {
            end--;
        }
        return output.substring(0, end);
    }
}
