package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.client.ClientConnection;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads the answer to {@code CLIENT LIST}. The servers allow no space or line break in a value, so no client can forge a field. */
public final class ClientListText {
    /** Names are cut to this length, because the servers let a client choose a name of any length. */
    private static final int LONGEST_NAME = 64;

    private static final Pattern UNPRINTABLE = Pattern.compile("[^!-~]");

    private ClientListText() {}

    /** @throws IllegalArgumentException if a line lacks a number that all supported servers have */
    public static List<ClientConnection> parse(String text) {
        return text.lines()
                .filter(line -> !line.isBlank())
                .map(line -> connection(" " + line))
                .toList();
    }

    private static ClientConnection connection(String line) {
        String command = field(line, "cmd");
        int bar = command.indexOf('|');
        return new ClientConnection(
                number(line, "id"),
                host(name(line, "addr")),
                name(line, "name"),
                name(line, "lib-name"),
                name(line, "lib-ver"),
                Duration.ofSeconds(number(line, "idle")),
                field(line, "flags"),
                (bar < 0 ? command : command.substring(0, bar)).toLowerCase(Locale.ROOT),
                (int) (number(line, "sub") + number(line, "psub")),
                shardChannels(line));
    }

    /** Redis lists {@code ssub} only since 7.0.3. */
    private static int shardChannels(String line) {
        return field(line, "ssub").isEmpty() ? 0 : (int) number(line, "ssub");
    }

    /** Removes the port, and the brackets around an IPv6 address. */
    private static String host(String address) {
        return address.substring(0, Math.max(0, address.lastIndexOf(':')))
                .replace("[", "")
                .replace("]", "");
    }

    private static String name(String line, String key) {
        String value = field(line, key);
        String cut = value.length() > LONGEST_NAME ? value.substring(0, LONGEST_NAME) + "~" : value;
        return UNPRINTABLE.matcher(cut).replaceAll("?");
    }

    private static long number(String line, String key) {
        try {
            return Long.parseLong(field(line, key));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("a line of CLIENT LIST has no number for " + key, e);
        }
    }

    /**
     * Returns an empty text for a missing field. For example, Redis 7.0 has no {@code lib-name} and {@code lib-ver}.
     */
    private static String field(String line, String key) {
        int at = line.indexOf(" " + key + "=");
        if (at < 0) {
            return "";
        }
        int start = at + key.length() + 2;
        int end = line.indexOf(' ', start);
        return line.substring(start, end < 0 ? line.length() : end);
    }
}
