package dev.redismaintenance.operator.memory;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What automatic drains remember about a namespace. Only their check uses it. */
public final class DrainMemory {
    private final Map<String, Instant> lastTurn = new HashMap<>();
    private final Map<String, Instant> emptySince = new HashMap<>();
    private Set<String> followedSets = Set.of();
    private Optional<String> awaitedHolder = Optional.empty();
    private Instant pauseEnd = Instant.MIN;

    /** Returns when an automatic maintenance of each Kubernetes Node was last seen. */
    public Map<String, Instant> lastTurn() {
        return lastTurn;
    }

    /** Returns since when none of its maintenance's pods has run on each Kubernetes Node. */
    public Map<String, Instant> emptySince() {
        return emptySince;
    }

    public boolean follows(Set<String> statefulSets) {
        return followedSets.equals(statefulSets);
    }

    /** Records the opted-in StatefulSets whose pods have been read. */
    public void follow(Set<String> statefulSets) {
        followedSets = statefulSets;
    }

    /** Records who else holds the Lease, and returns whether that is a new holder. */
    public boolean waitsForNew(Optional<String> holder) {
        boolean isNew = holder.isPresent() && !holder.equals(awaitedHolder);
        awaitedHolder = holder;
        return isNew;
    }

    public void pauseUntil(Instant end) {
        pauseEnd = end;
    }

    public boolean pausedAt(Instant now) {
        return now.isBefore(pauseEnd);
    }

    public boolean isEmpty() {
        return lastTurn.isEmpty() && followedSets.isEmpty();
    }
}
