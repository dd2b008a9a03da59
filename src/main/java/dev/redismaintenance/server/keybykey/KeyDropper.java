package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Deletes the keys of open slots at the source, where the target has no room for them and they may be lost. Clients find each key until it
 * goes, and write it anew at the target, to which the source then sends them: they miss keys and get no errors.
 */
final class KeyDropper {
    /**
     * A list of so many holds the source for less than a millisecond, and so do their deletions: their memory is freed by another thread.
     */
    private static final int AT_ONCE = 200;

    private final Line source;

    KeyDropper(Line source) {
        this.source = source;
    }

    /** @return how many keys of the selected database were deleted; it has none left in these slots */
    long drop(SlotRanges open) throws ServerException {
        long dropped = 0;
        for (int slot : SlotCommands.count(source, open).keySet()) {
            for (List<byte[]> keys = some(slot); !keys.isEmpty(); keys = some(slot)) {
                for (Object answer : source.askAll(keys.stream()
                        .map(key -> new byte[][] {SlotCommands.UNLINK, key})
                        .toList())) {
                    dropped += hasExpired(answer) ? 0 : Answers.number(source, "UNLINK", answer);
                }
            }
        }
        return dropped;
    }

    private List<byte[]> some(int slot) throws ServerException {
        return Answers.keys(source, SlotCommands.KEYS, source.ask(SlotCommands.keys(slot, AT_ONCE)));
    }

    /** Of an open slot the source sends everybody to the target for what it has no more. */
    private static boolean hasExpired(Object answer) {
        return answer instanceof JedisDataException error
                && String.valueOf(error.getMessage()).startsWith("ASK ");
    }
}
