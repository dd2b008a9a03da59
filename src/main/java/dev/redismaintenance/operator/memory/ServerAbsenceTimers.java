package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Measures how long each server of a cluster has been absent without making progress. After a restart of the operator,
 * the times begin again.
 */
public final class ServerAbsenceTimers {
    /**
     * The times are discarded if two observations are further apart than this, because a server may have returned and
     * failed again in between.
     */
    private static final Duration LONGEST_GAP = Duration.ofMinutes(1);

    private final Duration initial;
    private final Map<NodeId, ServerAbsenceTimers> byPrimary = new HashMap<>();
    private Map<NodeId, Duration> absent = Map.of();
    private Instant observed = Instant.EPOCH;

    public ServerAbsenceTimers() {
        this(Duration.ZERO);
    }

    /** @param initial the time of absence with which a server starts when it is first found absent */
    public ServerAbsenceTimers(Duration initial) {
        this.initial = initial;
    }

    /**
     * Returns the timers that measure how long this primary has waited for its absent replicas. Each primary has its
     * own timers, because only its maintenance knows why those replicas are absent.
     */
    public synchronized ServerAbsenceTimers awaitedBy(NodeId primary, Instant now) {
        byPrimary.values().removeIf(times -> times.isOutdated(now));
        return byPrimary.computeIfAbsent(primary, id -> new ServerAbsenceTimers(initial));
    }

    private synchronized boolean isOutdated(Instant now) {
        return Duration.between(observed, now).compareTo(LONGEST_GAP) > 0;
    }

    /**
     * Records an observation, and returns how long each of the given servers has been absent.
     *
     * @param servers the servers that are absent now
     * @param excused the absent servers whose timers are paused, for example because they copy or load their data
     */
    public synchronized Map<NodeId, Duration> observe(Set<NodeId> servers, Set<NodeId> excused, Instant now) {
        // The maintenance of a worker observes concurrently with the maintenances of its pods, so "now" may be earlier
        // than the last observation.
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
