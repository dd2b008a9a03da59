package dev.redismaintenance.operator.memory;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What automatic drains remember about a namespace. Only their check changes it. */
public final class DrainMemory {
    private final Map<String, Instant> lastTurn = new HashMap<>();
    private final Map<String, Instant> emptySince = new HashMap<>();
    private final Map<String, Integer> fruitlessTurns = new HashMap<>();
    private final Map<String, Instant> lastRequest = new HashMap<>();
    private final Map<String, Instant> releasedSince = new HashMap<>();
    private final Map<String, Instant> heldSince = new HashMap<>();
    private volatile Map<String, String> causes = Map.of();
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

    /** Returns how many turns of each Kubernetes Node have ended without an eviction. */
    public Map<String, Integer> fruitlessTurns() {
        return fruitlessTurns;
    }

    /** Returns the time of the last request for each running maintenance, by its UID. The annotations end with their pods. */
    public Map<String, Instant> lastRequest() {
        return lastRequest;
    }

    /** Returns since when the pod of each single-pod maintenance may leave, by the UID of the maintenance. */
    public Map<String, Instant> releasedSince() {
        return releasedSince;
    }

    /** Returns since when the webhook has held a pod of each Kubernetes Node. */
    public Map<String, Instant> heldSince() {
        return heldSince;
    }

    /** Returns what each pod that was asked to leave is waiting for. The webhook's threads read this. */
    public Map<String, String> causes() {
        return causes;
    }

    public void explain(Map<String, String> byPod) {
        causes = Map.copyOf(byPod);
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
