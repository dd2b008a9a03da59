package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.plan.client.ShardSubscribers;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Stores in an annotation which connections use {@code SSUBSCRIBE}. A failover ends their subscriptions, and most
 * clients subscribe again only if their connection is closed. With the annotation, another operator pod can close them
 * too.
 *
 * <p>Each line has the node ID, the run ID, the digest of the shard, and the connections. A connection is its client ID
 * minus the previous client ID, followed by {@code x} and the number of channels if it has several. For example,
 * {@code 100,5x3} means client 100 with one channel, and client 105 with three.
 */
public final class ShardSubscribersAnnotation {
    public static final String ANNOTATION = "redis-maintenance.dev/shard-subscribers";
    /**
     * The length limit of this annotation. It is half of the 256 KiB that Kubernetes allows for all annotations of an
     * object.
     */
    public static final int LONGEST = 128 * 1024;

    private static final Pattern LINE = Pattern.compile("([0-9a-f]{40}) (\\S+) ([0-9a-f]+) ([0-9x,]+)");
    private static final Pattern CONNECTION = Pattern.compile("(\\d{1,15})(?:x(\\d{1,9}))?");

    private ShardSubscribersAnnotation() {}

    public static String text(NodeMaintenance resource) {
        return MaintenanceIntent.annotation(resource, ANNOTATION).orElse("");
    }

    /** Parses the annotation, and skips any line that is malformed, for example after an edit by hand. */
    public static List<ShardSubscribers> parse(String text) {
        return text.lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new ShardSubscribers(
                        new NodeId(line.group(1)), line.group(2), line.group(3), connections(line.group(4))))
                .toList();
    }

    private static Map<Long, Integer> connections(String text) {
        Map<Long, Integer> channels = new HashMap<>();
        long id = 0;
        Matcher connection = CONNECTION.matcher(text);
        while (connection.find()) {
            id += Long.parseLong(connection.group(1));
            channels.put(id, connection.group(2) == null ? 1 : Integer.parseInt(connection.group(2)));
        }
        return channels;
    }

    /** Returns an empty text if no server has a subscriber. The text may be longer than {@link #LONGEST}. */
    public static String write(Collection<ShardSubscribers> servers) {
        return servers.stream()
                .filter(server -> !server.channels().isEmpty())
                .sorted(Comparator.comparing(ShardSubscribers::node))
                .map(server -> String.join(
                        " ", server.node().value(), server.runId(), server.shard(), write(server.channels())))
                .collect(Collectors.joining("\n"));
    }

    private static String write(Map<Long, Integer> channels) {
        StringJoiner text = new StringJoiner(",");
        long previous = 0;
        for (Map.Entry<Long, Integer> connection : new TreeMap<>(channels).entrySet()) {
            text.add(
                    (connection.getKey() - previous) + (connection.getValue() == 1 ? "" : "x" + connection.getValue()));
            previous = connection.getKey();
        }
        return text.toString();
    }

    /** Cuts the text after the last connection that fits. */
    public static String limited(String text) {
        return text.length() <= LONGEST ? text : text.substring(0, text.lastIndexOf(',', LONGEST));
    }
}
