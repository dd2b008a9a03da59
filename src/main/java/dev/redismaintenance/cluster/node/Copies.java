package dev.redismaintenance.cluster.node;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How far are the replicas of a cluster with the copies that they receive?
 *
 * @param received bytes, by pod
 * @param loading  whether a server is reading its data, as at the end of a copy; how far it is with that not all of them tell
 */
public record Copies(Map<String, Long> received, boolean loading) {
    public static final Copies NONE = new Copies(Map.of(), false);

    /** One that begins anew again and again gets no further. */
    public boolean furtherThan(Copies before) {
        return loading || received.entrySet().stream().anyMatch(e -> e.getValue() > before.received.getOrDefault(e.getKey(), 0L));
    }

    /** The most that was seen of each. */
    public Copies and(Copies before) {
        return new Copies(Stream.of(received, before.received).flatMap(m -> m.entrySet().stream())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue, Math::max)), loading);
    }
}
