package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures how long the servers of a cluster have been absent without progress. A new process waits for them from the start. */
public final class Absences {
    /** After a longer time without an observation, a server may have returned and left again. */
    private static final Duration LONGEST_GAP = Duration.ofMinutes(1);

    private final Duration initial;
    private final Map<NodeId, Absences> byPrimary = new HashMap<>();
    private Map<NodeId, Duration> absent = Map.of();
    private Instant observed = Instant.EPOCH;

    public Absences() {
        this(Duration.ZERO);
    }

    /** @param initial the time that a server counts as absent when it is first missed */
    public Absences(Duration initial) {
        this.initial = initial;
    }

    /** Returns the times for which this primary has waited for its own copies. Only its maintenance knows what keeps them away. */
    public synchronized Absences awaitedBy(NodeId primary, Instant now) {
        byPrimary.values().removeIf(times -> times.isOutdated(now));
        return byPrimary.computeIfAbsent(primary, id -> new Absences(initial));
    }

    private synchronized boolean isOutdated(Instant now) {
        return Duration.between(observed, now).compareTo(LONGEST_GAP) > 0;
    }

    /**
     * Returns the time of each absent server.
     *
     * @param excused those whose time does not count now, such as one that copies or loads its data
     */
    public synchronized Map<NodeId, Duration> observe(Set<NodeId> servers, Set<NodeId> excused, Instant now) {
        // the maintenance of a worker observes beside those of its pods, so its time may be behind
        Instant latest = now.isAfter(observed) ? now : observed;
        Duration gap = Duration.between(observed, latest);
        Map<NodeId, Duration> before = isOutdated(now) ? Map.of() : absent;
        observed = latest;
        absent = servers.stream()
                .collect(Collectors.toUnmodifiableMap(
                        id -> id,
                        id -> Optional.ofNullable(before.get(id))
                                .map(time -> excused.contains(id) ? time : time.plus(gap))
                                .orElse(initial)));
        return absent;
    }
}
