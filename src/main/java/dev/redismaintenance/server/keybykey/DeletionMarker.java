package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.server.wire.Line;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * A key on the target which says that the other keys of its slot are {@link Leftovers}. The name contains the source, so that a marker
 * which another tool has kept says nothing about a migration from another node.
 */
record DeletionMarker(String name) {
    /** The payload is a DUMP of the string "10" in RDB version 9, which all supported servers read. Migrations may RESTORE, but not SET. */
    private static final String PAYLOAD = "00c00a0900be6d06895a28000a";

    static DeletionMarker of(int slot, NodeId source) {
        String prefix = "redis-maintenance:deleting:" + source.value() + ":";
        int suffix = 0;
        while (JedisClusterCRC16.getSlot(prefix + suffix) != slot) {
            suffix++;
        }
        return new DeletionMarker(prefix + suffix);
    }

    byte[] key() {
        return Line.bytes(name);
    }

    boolean is(byte[] key) {
        return Arrays.equals(key, key());
    }

    /** Returns the commands that store it in a slot that is IMPORTING. */
    List<byte[][]> store() {
        byte[][] restore = {
            Line.bytes("RESTORE"), key(), Line.bytes("0"), HexFormat.of().parseHex(PAYLOAD), Line.bytes("REPLACE")
        };
        return List.of(Line.words("ASKING"), restore);
    }
}
