package dev.redismaintenance.operator.scenario.matrix;

import java.util.HashMap;
import java.util.Map;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Generates key names that hash to a chosen slot. */
final class SlotKeys {
    static final int SLOTS = 16384;
    private static final Map<Integer, String> TAGS = tags();

    private SlotKeys() {}

    static String in(int slot, String name) {
        return "{" + TAGS.get(slot) + "}:" + name;
    }

    private static Map<Integer, String> tags() {
        Map<Integer, String> tags = new HashMap<>();
        for (int i = 0; tags.size() < SLOTS; i++) {
            String tag = Integer.toString(i, Character.MAX_RADIX);
            tags.putIfAbsent(JedisClusterCRC16.getSlot(tag), tag);
        }
        return Map.copyOf(tags);
    }
}
