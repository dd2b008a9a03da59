package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.server.wire.Line;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import redis.clients.jedis.util.JedisClusterCRC16;

/**
 * A key that the operator writes into a slot on the target of a migration, while it deletes stale keys of an earlier
 * migration there ({@link Leftovers}). If the operator is killed meanwhile, the marker tells its successor that the
 * slot's keys are stale, and not the only copy. The name contains the source node's ID, so a forgotten marker does not
 * apply to a later migration from another source.
 */
record StaleKeysMarker(String name) {
    /**
     * The marker's value: a DUMP of the string "10" in RDB version 9, which all supported servers read. The marker is
     * written with RESTORE, because the ACL permissions for a migration include RESTORE but not SET.
     */
    private static final String PAYLOAD = "00c00a0900be6d06895a28000a";

    static StaleKeysMarker of(int slot, NodeId source) {
        String prefix = "redis-maintenance:deleting:" + source.value() + ":";
        int suffix = 0;
        while (JedisClusterCRC16.getSlot(prefix + suffix) != slot) {
            suffix++;
        }
        return new StaleKeysMarker(prefix + suffix);
    }

    byte[] key() {
        return Line.bytes(name);
    }

    boolean is(byte[] key) {
        return Arrays.equals(key, key());
    }

    /** Returns the commands that store the marker. The slot must be IMPORTING. */
    List<byte[][]> store() {
        byte[][] restore = {
            Line.bytes("RESTORE"), key(), Line.bytes("0"), HexFormat.of().parseHex(PAYLOAD), Line.bytes("REPLACE")
        };
        return List.of(Line.words("ASKING"), restore);
    }
}
