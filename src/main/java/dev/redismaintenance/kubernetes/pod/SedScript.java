package dev.redismaintenance.kubernetes.pod;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/**
 * Applies the command {@code s} of sed, with which start scripts fill a placeholder. A command with an address, a
 * group or any other feature leaves the text as it is: such commands usually set addresses, and not the password.
 */
final class SedScript {
    /** Java compiles and matches a pattern recursively, so its length is limited. */
    private static final int LONGEST_PATTERN = 256;

    private SedScript() {}

    static String apply(String script, boolean extended, String text, ReadingLimits limits) {
        String result = text;
        String rest = limits.counted(script).stripLeading();
        while (rest.length() > 1 && rest.charAt(0) == 's') {
            List<String> parts = parts(limits.counted(rest));
            if (parts.size() < 3) {
                return result;
            }
            String[] flagsAndRest = parts.get(2).split("[;\n]", 2);
            Optional<Pattern> pattern = pattern(parts.get(0), extended);
            if (pattern.isPresent()) {
                result = replaced(
                        result, pattern.get(), replacement(parts.get(1)), flagsAndRest[0].contains("g"), limits);
            }
            rest = flagsAndRest.length == 2 ? flagsAndRest[1].stripLeading() : "";
        }
        return result;
    }

    /** Returns the pattern, the replacement, and all that follows. */
    private static List<String> parts(String command) {
        List<String> parts = new ArrayList<>();
        int from = 2;
        for (int at = from; at < command.length() && parts.size() < 2; at += command.charAt(at) == '\\' ? 2 : 1) {
            if (command.charAt(at) == command.charAt(1)) {
                parts.add(command.substring(from, at));
                from = at + 1;
            }
        }
        parts.add(command.substring(from));
        return parts;
    }

    private static Optional<Pattern> pattern(String text, boolean extended) {
        if (text.isEmpty() || text.length() > LONGEST_PATTERN || text.contains(extended ? "(" : "\\(")) {
            return Optional.empty();
        }
        StringBuilder java = new StringBuilder();
        for (int at = 0; at < text.length(); at++) {
            boolean escaped = text.charAt(at) == '\\' && at + 1 < text.length();
            char c = text.charAt(escaped ? ++at : at);
            boolean anchor =
                    (c == '^' && (at == 0 || text.charAt(at - 1) == '[')) || (c == '$' && at == text.length() - 1);
            boolean special =
                    "+?".indexOf(c) >= 0 ? escaped != extended : !escaped && (anchor || ".*[]-".indexOf(c) >= 0);
            if (special || (escaped && "sSwt".indexOf(c) >= 0)) {
                java.append(special ? "" : "\\").append(c);
            } else {
                java.append("\\x{").append(Integer.toHexString(c)).append('}');
            }
        }
        try {
            return Optional.of(Pattern.compile(java.toString(), Pattern.UNIX_LINES));
        } catch (PatternSyntaxException _) {
            // Like the other features that this class lacks, such a pattern changes nothing.
            return Optional.empty();
        }
    }

    private static String replacement(String text) {
        StringBuilder java = new StringBuilder();
        for (int at = 0; at < text.length(); at++) {
            boolean escaped = text.charAt(at) == '\\' && at + 1 < text.length();
            char c = text.charAt(escaped ? ++at : at);
            java.append(
                    c == '&' && !escaped
                            ? "$0"
                            : escaped && c == 'n' ? "\n" : Matcher.quoteReplacement(String.valueOf(c)));
        }
        return java.toString();
    }

    private static String replaced(
            String text, Pattern pattern, String replacement, boolean all, ReadingLimits limits) {
        return List.of(limits.counted(text).split("\n", -1)).stream()
                .map(line -> {
                    Matcher found = pattern.matcher(limits.metered(line));
                    StringBuilder result = new StringBuilder();
                    boolean goesOn = true;
                    while (goesOn && found.find()) {
                        limits.spend((long) replacement.length()
                                * (replacement.contains("$0") ? 1 + found.end() - found.start() : 1));
                        found.appendReplacement(result, replacement);
                        goesOn = all && found.end() < line.length();
                    }
                    return found.appendTail(result).toString();
                })
                .collect(Collectors.joining("\n"));
    }
}
