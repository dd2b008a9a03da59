package dev.redismaintenance.ground;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Everything that a client can read of a key, apart from idle times.
 *
 * @param expiresInMinute {@code MIGRATE} sends the time that is left, so a key expires later by as long as it was on its way
 */
public record WholeValue(String type, Object content, long expiresInMinute) {
    private static final long MINUTE = 60_000;

    /** @param fieldsExpire whether the server knows {@code HPEXPIRETIME} */
    public static WholeValue of(RedirectedCommands client, String key, boolean fieldsExpire) {
        String type = (String) client.send("TYPE", key);
        Object content = switch (type) {
            case "string" -> client.send("GET", key);
            case "list" -> client.send("LRANGE", key, 0, -1);
            case "set" ->
                list(client.send("SMEMBERS", key)).stream()
                        .map(String::valueOf)
                        .sorted()
                        .toList();
            case "zset" -> client.send("ZRANGE", key, 0, -1, "WITHSCORES");
            case "hash" -> hash(client, key, fieldsExpire);
            case "stream" ->
                List.of(
                        client.send("XRANGE", key, "-", "+"),
                        client.send("XINFO", "GROUPS", key),
                        pending(client, key));
            default -> throw new AssertionError("the key " + key + " has the type " + type);
        };
        return new WholeValue(type, content, Math.floorDiv((Long) client.send("PEXPIRETIME", key), MINUTE));
    }

    /** Returns the group, ID, consumer and number of deliveries of each pending entry. */
    public static List<String> pending(RedirectedCommands client, String stream) {
        return list(client.send("XINFO", "GROUPS", stream)).stream()
                .map(group -> list(group).get(1))
                .flatMap(group -> list(client.send("XPENDING", stream, group, "-", "+", Integer.MAX_VALUE)).stream()
                        .map(WholeValue::list)
                        .map(entry -> group + " " + entry.get(0) + " " + entry.get(1) + " " + entry.get(3)))
                .toList();
    }

    private static Map<Object, Object> hash(RedirectedCommands client, String key, boolean fieldsExpire) {
        List<?> pairs = list(client.send("HGETALL", key));
        Map<Object, Object> fields = new TreeMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            fields.put(pairs.get(i), pairs.get(i + 1));
        }
        if (!fieldsExpire) {
            return fields;
        }
        List<Object> names = List.copyOf(fields.keySet());
        List<?> expiries =
                list(client.send(Stream.concat(Stream.of("HPEXPIRETIME", key, "FIELDS", names.size()), names.stream())
                        .toArray()));
        for (int i = 0; i < names.size(); i++) {
            fields.put(names.get(i), fields.get(names.get(i)) + " until " + expiries.get(i));
        }
        return fields;
    }

    private static List<?> list(Object answer) {
        return (List<?>) answer;
    }
}
