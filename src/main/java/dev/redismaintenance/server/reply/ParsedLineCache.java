package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.node.NodeRow;
import java.util.function.Function;

/**
 * Lines of {@code CLUSTER NODES} that were read before, and what they say. The servers of a cluster say nearly the same of each other: of
 * 300 that tell 300 lines each, a few hundred lines are new, and all others are only compared. What differs each time, when the two have
 * last heard of each other, is passed over, since nobody asks for it.
 *
 * <p>Each node has room for a few lines, of which the oldest makes way for a new one. For any number of threads: who reads a place sees a
 * whole entry or an older one.
 */
final class ParsedLineCache {
    private static final int ROWS = 1 << 12;
    /** Those who share a row, and lines about one node that differ: its own, and those of servers that have lost it. */
    private static final int IN_A_ROW = 4;
    /** Id, address, flags, primary. */
    private static final int BEFORE_HEARD = 4;
    /** Ping sent, pong received. */
    private static final int HEARD = 2;

    private static final int DIGITS = 8;

    private final Known[] places = new Known[ROWS * IN_A_ROW];
    private final Function<String, NodeRow> reader;

    /**
     * @param head up to when it was heard of
     * @param tail what comes after that
     */
    private record Known(String head, String tail, NodeRow row) {
        boolean is(String text, int begin, int heard, int rest, int end) {
            return heard - begin == head.length()
                    && end - rest == tail.length()
                    && text.startsWith(head, begin)
                    && text.startsWith(tail, rest);
        }
    }

    /** @param reader of a line that is not known */
    ParsedLineCache(Function<String, NodeRow> reader) {
        this.reader = reader;
    }

    /** @param end of the line, which begins and ends with no blank */
    NodeRow row(String text, int begin, int end) {
        int heard = skip(text, begin, end, BEFORE_HEARD);
        int rest = skip(text, heard, end, HEARD);
        if (rest >= end) {
            return reader.apply(text.substring(begin, end));
        }
        int first = row(text, begin) * IN_A_ROW;
        for (int place = first; place < first + IN_A_ROW; place++) {
            Known known = places[place];
            if (known != null && known.is(text, begin, heard, rest, end)) {
                return known.row();
            }
        }
        Known fresh = new Known(
                text.substring(begin, heard), text.substring(rest, end), reader.apply(text.substring(begin, end)));
        System.arraycopy(places, first, places, first + 1, IN_A_ROW - 1);
        places[first] = fresh;
        return fresh.row();
    }

    /** Ids are random, so their first digits spread well. */
    private static int row(String text, int begin) {
        int hash = 0;
        for (int i = begin; i < begin + DIGITS; i++) {
            hash = 31 * hash + text.charAt(i);
        }
        return (hash ^ hash >>> 15) & ROWS - 1;
    }

    /** Where the field after so many others begins; the end where there is none, or where they are not written as servers write them. */
    private static int skip(String text, int begin, int end, int fields) {
        int at = begin;
        for (int i = 0; i < fields && at < end; i++) {
            int blank = text.indexOf(' ', at);
            at = blank < 0 || blank >= end || text.charAt(blank + 1) == ' ' ? end : blank + 1;
        }
        return at;
    }
}
