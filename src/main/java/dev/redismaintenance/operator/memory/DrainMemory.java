package dev.redismaintenance.operator.memory;

import dev.redismaintenance.plan.DrainActivity;
import dev.redismaintenance.plan.DrainTarget;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the operator remembers about the automatic drains in one namespace. Only the periodic check for drains changes
 * this memory.
 */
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

    /** Returns, for each worker or pod, how many of its automatic maintenances have ended without an eviction. */
    public Map<DrainTarget, Integer> fruitlessTurns() {
        return fruitlessTurns;
    }

    /** Returns when the pods of each maintenance left their worker, by the UID of the maintenance. */
    public Map<String, Instant> awaySince() {
        return awaySince;
    }

    /**
     * Returns when a pod of each running maintenance was last asked to stop, by the UID of the maintenance. The webhook
     * notes these requests in annotations of the pods, but the annotations disappear with the pods.
     */
    public Map<String, Instant> lastRequest() {
        return lastRequest;
    }

    /** Returns since when no pod of each maintenance has made progress, by the UID of the maintenance. */
    public Map<String, Instant> quietSince() {
        return quietSince;
    }

    /**
     * Returns the workers that will shut down soon whether or not their pods have been evicted, such as spot instances
     * that the cloud reclaims. Other threads read this value.
     */
    public Set<String> forced() {
        return forced;
    }

    public void setForced(Set<String> workers) {
        forced = Set.copyOf(workers);
    }

    /** Returns what the last check for drains has observed. The threads of the passes read this value. */
    public DrainActivity activity() {
        return activity;
    }

    public void setActivity(DrainActivity observed) {
        activity = observed;
    }

    /** Clears the state of running drains, because no drain is in progress. */
    public void rest() {
        keep(Set.of());
        heldSince.clear();
        causes = Map.of();
        releases = new ExpectedReleases(Map.of());
        activity = DrainActivity.NONE;
    }

    /** Forgets the times of all maintenances except the maintenances with these UIDs. */
    public void keep(Set<String> uids) {
        Stream.of(awaySince, quietSince, lastRequest)
                .forEach(times -> times.keySet().retainAll(uids));
    }

    /** Returns since when the webhook has been holding a pod on each worker, by the name of the worker. */
    public Map<String, Instant> heldSince() {
        return heldSince;
    }

    /** Returns what each held pod is waiting for, by pod name. The webhook's threads read this value. */
    public Map<String, String> causes() {
        return causes;
    }

    public void explain(Map<String, String> byPod) {
        causes = Map.copyOf(byPod);
    }

    /** Returns which held pods will be released within seconds. The webhook's threads read this value. */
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

    /** Records the protected StatefulSets whose pods the operator's cache already watches. */
    public void follow(Set<String> statefulSets) {
        followedSets = statefulSets;
    }

    /**
     * Records which other operator pod holds the Lease that locks the namespace. Returns true if that is a different
     * pod than at the last call.
     */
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
