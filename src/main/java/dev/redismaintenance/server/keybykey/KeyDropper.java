package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Deletes the keys of MIGRATING slots at the source instead of moving them. That is done if the target has no room for
 * the keys and the user allows their loss. Clients find a key at the source until it is deleted, and are then
 * redirected to the target. So clients get cache misses, but no errors.
 */
final class KeyDropper {
    /** Listing or unlinking this many keys blocks the source for less than a millisecond, because another thread frees their memory. */
    private static final int BATCH = 200;

    private final Line source;

    KeyDropper(Line source) {
        this.source = source;
    }

    /** Deletes all keys of these slots in the selected database, and returns their number. */
    long drop(SlotRanges open) throws ServerException {
        long dropped = 0;
        for (int slot : SlotCommands.count(source, open).keySet()) {
            for (List<byte[]> keys = nextKeys(slot); !keys.isEmpty(); keys = nextKeys(slot)) {
                for (Object answer : source.askAll(keys.stream()
                        .map(key -> new byte[][] {SlotCommands.UNLINK, key})
                        .toList())) {
                    dropped += hasExpired(answer) ? 0 : Answers.number(source, "UNLINK", answer);
                }
            }
        }
        return dropped;
    }

    private List<byte[]> nextKeys(int slot) throws ServerException {
        return Answers.keys(source, SlotCommands.KEYS, source.ask(SlotCommands.keys(slot, BATCH)));
    }

    /**
     * Returns whether the key has expired since it was listed. For a missing key of a MIGRATING slot, the source
     * answers with an ASK redirection.
     */
    private static boolean hasExpired(Object answer) {
        return answer instanceof JedisDataException error
                && String.valueOf(error.getMessage()).startsWith("ASK ");
    }
}
