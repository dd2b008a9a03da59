package dev.redismaintenance.server.slots;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork.Listener;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Finds the slots that hold a stream on a Redis server, which has one database in a cluster. */
public final class StreamSlots {
    /** The number of keys that one {@code SCAN} looks at. */
    private static final String PORTION = "1000";

    private StreamSlots() {}

    /** The result is incomplete if the listener has stopped the work. */
    public static SlotRanges on(Line server, Listener listener) throws ServerException {
        Set<Integer> slots = new TreeSet<>();
        String cursor = "0";
        do {
            List<?> answer =
                    Answers.list(server, "SCAN", server.ask("SCAN", cursor, "COUNT", PORTION, "TYPE", "stream"));
            cursor = Answers.text(server, "SCAN", answer.get(0));
            Answers.keys(server, "SCAN", answer.get(1)).forEach(key -> slots.add(JedisClusterCRC16.getSlot(key)));
        } while (!cursor.equals("0") && !listener.stopped());
        return SlotRanges.of(slots);
    }
}
