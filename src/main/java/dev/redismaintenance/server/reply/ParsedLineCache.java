package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.node.NodeRow;
import java.lang.ref.SoftReference;
import java.util.function.Function;

/**
 * Caches parsed lines of {@code CLUSTER NODES}. The servers of a cluster report nearly the same lines: of 300 answers with 300 lines each,
 * only a few hundred lines differ. The times of ping and pong change constantly and are not used, so the comparison skips them.
 *
 * <p>A node id selects a bucket of a few lines, in which a new line replaces the oldest. Threads need no lock: entries are immutable, so a
 * reader sees a complete entry or an older one.
 */
final class ParsedLineCache {
    private static final int BUCKETS = 1 << 12;
    /**
     * The number of cached lines in each hash bucket. One is not enough, because node IDs collide, and servers describe
     * the same node differently: for example, the node itself adds the flag "myself".
     */
    private static final int BUCKET_SIZE = 4;
    /** The fields before the times: id, address, flags and primary. */
    private static final int HEAD_FIELDS = 4;
    /** The fields of the times: ping sent and pong received. */
    private static final int TIME_FIELDS = 2;

    private static final int DIGITS = 8;

    /** The references are soft, because a server can answer with long lines that differ each time. */
    private final SoftReference<?>[] entries = new SoftReference<?>[BUCKETS * BUCKET_SIZE];

    private final Function<String, NodeRow> parser;

    /**
     * @param head the text before the times
     * @param tail the text after the times
     */
    private record Entry(String head, String tail, NodeRow row) {
        boolean matches(String text, int begin, int times, int rest, int end) {
            return times - begin == head.length()
                    && end - rest == tail.length()
                    && text.startsWith(head, begin)
                    && text.startsWith(tail, rest);
        }
    }

    /** @param parser parses a line that is not cached */
    ParsedLineCache(Function<String, NodeRow> parser) {
        this.parser = parser;
    }

    /** Returns the parsed line between {@code begin} and {@code end}, which has no white space at either end. */
    NodeRow row(String text, int begin, int end) {
        int times = skip(text, begin, end, HEAD_FIELDS);
        int rest = skip(text, times, end, TIME_FIELDS);
        if (rest >= end) {
            return parser.apply(text.substring(begin, end));
        }
        int first = bucket(text, begin) * BUCKET_SIZE;
        for (int index = first; index < first + BUCKET_SIZE; index++) {
            SoftReference<?> cached = entries[index];
            if (cached != null && cached.get() instanceof Entry entry && entry.matches(text, begin, times, rest, end)) {
                return entry.row();
            }
        }
        Entry fresh = new Entry(
                text.substring(begin, times), text.substring(rest, end), parser.apply(text.substring(begin, end)));
        System.arraycopy(entries, first, entries, first + 1, BUCKET_SIZE - 1);
        entries[first] = new SoftReference<>(fresh);
        return fresh.row();
    }

    /** Node ids are random, so their first digits give a good hash. */
    private static int bucket(String text, int begin) {
        int hash = 0;
        for (int i = begin; i < begin + DIGITS; i++) {
            hash = 31 * hash + text.charAt(i);
        }
        return (hash ^ hash >>> 15) & BUCKETS - 1;
    }

    /** Returns the index after this many fields, or {@code end} if they are missing or not separated by single spaces. */
    private static int skip(String text, int begin, int end, int fields) {
        int at = begin;
        for (int i = 0; i < fields && at < end; i++) {
            int blank = text.indexOf(' ', at);
            at = blank < 0 || blank >= end || text.charAt(blank + 1) == ' ' ? end : blank + 1;
        }
        return at;
    }
}
