package dev.redismaintenance.kubernetes.pod;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * Splits a line of a server's configuration as the servers do ({@code loadServerConfigFromString} and
 * {@code sdssplitargs}). A {@code #} starts a comment only at the beginning of a line, and no variable is expanded.
 */
final class ConfigurationLine {
    private static final String BLANKS = " \t\r\n";

    private final byte[] line;
    private int at;

    private ConfigurationLine(String line) {
        this.line = line.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the directive in lower case, and its arguments. A comment and a line with an open quote have no words. */
    static List<String> words(String text) {
        ConfigurationLine line = new ConfigurationLine(text);
        List<String> words = new ArrayList<>();
        while (line.skipBlanks() && !(words.isEmpty() && line.is(0, '#'))) {
            ByteArrayOutputStream word = new ByteArrayOutputStream();
            if (!line.readWord(word)) {
                return List.of();
            }
            String decoded = word.toString(StandardCharsets.UTF_8);
            words.add(words.isEmpty() ? decoded.toLowerCase(Locale.ROOT) : decoded);
        }
        return List.copyOf(words);
    }

    private boolean skipBlanks() {
        while (at < line.length && (BLANKS.indexOf(line[at]) >= 0 || is(0, '\f') || is(0, '\013'))) {
            at++;
        }
        return at < line.length;
    }

    /** A quote can open in the middle of a word. Most servers do not start if text follows the closing quote. */
    private boolean readWord(ByteArrayOutputStream word) {
        while (at < line.length && BLANKS.indexOf(line[at]) < 0) {
            byte next = line[at++];
            if (next != '"' && next != '\'') {
                word.write(next);
            } else if (!readQuoted(word, (char) next)) {
                return false;
            }
        }
        return true;
    }

    private boolean readQuoted(ByteArrayOutputStream word, char quote) {
        while (at < line.length && !is(0, quote)) {
            if (!is(0, '\\') || at + 1 == line.length || (quote == '\'' && !is(1, '\''))) {
                word.write(line[at++]);
            } else if (is(1, 'x') && isHex(2) && isHex(3)) {
                word.write(HexFormat.fromHexDigit(line[at + 2]) * 16 + HexFormat.fromHexDigit(line[at + 3]));
                at += 4;
            } else {
                word.write(unescaped(line[at + 1]));
                at += 2;
            }
        }
        return at++ < line.length;
    }

    private static int unescaped(byte letter) {
        return switch (letter) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'b' -> '\b';
            case 'a' -> 7;
            default -> letter;
        };
    }

    private boolean is(int ahead, char wanted) {
        return at + ahead < line.length && line[at + ahead] == wanted;
    }

    private boolean isHex(int ahead) {
        return at + ahead < line.length && HexFormat.isHexDigit(line[at + ahead]);
    }
}
