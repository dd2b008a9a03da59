package dev.redismaintenance.operator.memory;

import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainTarget;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What automatic drains remember about a namespace. Only their check changes it. */
public final class DrainMemory {
    private final Map<DrainTarget, Instant> lastTurn = new HashMap<>();
    private final Map<DrainTarget, Integer> fruitlessTurns = new HashMap<>();
    private final Map<String, Instant> awaySince = new HashMap<>();
    private final Map<String, Instant> quietSince = new HashMap<>();
    private final Map<String, Instant> lastRequest = new HashMap<>();
    private final Map<String, Instant> heldSince = new HashMap<>();
    private volatile Set<String> forced = Set.of();
    private volatile DrainActivity activity = DrainActivity.NONE;
    private volatile Map<String, String> causes = Map.of();
    private volatile ExpectedReleases releases = new ExpectedReleases(Map.of());
    private volatile Optional<String> obstacle = Optional.empty();
    private Set<String> followedSets = Set.of();
    private Optional<String> awaitedHolder = Optional.empty();
    private Instant pauseEnd = Instant.MIN;

    /** Returns when an automatic maintenance of each worker or pod was last seen. */
    public Map<DrainTarget, Instant> lastTurn() {
        return lastTurn;
    }

    /** Returns how many turns of each worker or pod have ended without an eviction. */
    public Map<DrainTarget, Integer> fruitlessTurns() {
        return fruitlessTurns;
    }

    /** Returns since when the pods of each maintenance have left, by its UID. */
    public Map<String, Instant> awaySince() {
        return awaySince;
    }

    /** Returns the time of the last request for each running maintenance, by its UID. The annotations end with their pods. */
    public Map<String, Instant> lastRequest() {
        return lastRequest;
    }

    /** Returns since when no pod of each maintenance has made progress, by its UID. */
    public Map<String, Instant> quietSince() {
        return quietSince;
    }

    /** Returns the workers that go down whether or not their pods have left. Reconciliations read this. */
    public Set<String> forced() {
        return forced;
    }

    public void setForced(Set<String> workers) {
        forced = Set.copyOf(workers);
    }

    /** Returns what the last check has observed. The passes read this. */
    public DrainActivity activity() {
        return activity;
    }

    public void setActivity(DrainActivity observed) {
        activity = observed;
    }

    /** Notes that nothing is drained. */
    public void rest() {
        keep(Set.of());
        heldSince.clear();
        causes = Map.of();
        releases = new ExpectedReleases(Map.of());
        activity = DrainActivity.NONE;
    }

    /** Forgets all maintenances but these. */
    public void keep(Set<String> uids) {
        Stream.of(awaySince, quietSince, lastRequest)
                .forEach(times -> times.keySet().retainAll(uids));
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

    /** The webhook's threads read this. */
    public ExpectedReleases releases() {
        return releases;
    }

    public void expect(Map<String, Boolean> underWay, Instant now) {
        releases = releases.next(underWay, now);
    }

    /** Returns why no automatic maintenance can start until a person acts. The webhook's threads read this. */
    public Optional<String> obstacle() {
        return obstacle;
    }

    public void setObstacle(Optional<String> why) {
        obstacle = why;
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
