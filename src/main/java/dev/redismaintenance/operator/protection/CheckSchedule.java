package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Decides when the ProtectedCluster of one cluster is checked. A new cluster is checked at once, and a changed cluster
 * soon after the change. Otherwise a check is due when the last result has reached a certain age.
 */
final class CheckSchedule {
    /**
     * The status should never be older than five minutes. This period leaves the rest of that time for the offset
     * between clusters, the wait in the queue, and the check itself.
     */
    static final Duration PERIOD = Duration.ofSeconds(210);

    /**
     * A cluster with a new problem is checked this often, because somebody is likely to be working on the problem. No
     * Kubernetes event tells the operator that a server or the network was fixed.
     */
    static final Duration NEW_PROBLEM_PERIOD = Duration.ofSeconds(30);

    /**
     * How often a cluster with a problem is checked after the operator has begun to spread its replicas. A moved
     * replica needs a full synchronization, and no Kubernetes event tells when that has finished.
     */
    private static final Duration REPAIR_PERIOD = Duration.ofSeconds(10);

    private static final Duration NEW_PROBLEM = Duration.ofMinutes(10);
    private static final int SPREAD_SECONDS = 45;

    /**
     * After a change, the check waits until nothing has changed for this long, because pods change several times within
     * seconds. A rolling update changes pods all the time, so {@link #LONGEST_DELAY} limits the wait.
     */
    private static final Duration QUIET = Duration.ofSeconds(3);

    private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(3);

    private final Duration spread;
    private final Instant firstSeen;
    private List<OptedInWorkload> seen;
    private PlacementRepairProgress repair;
    private Instant lastChange;
    private Optional<Instant> uncheckedSince = Optional.empty();
    private Optional<Instant> forcedAt;
    private Instant lastCheck;
    private Duration pause = RETRY;
    private boolean running;
    private boolean inDoubt;
    private boolean hadReport;

    /**
     * The first check is due at once, unless the ProtectedCluster has neither workloads nor a status. Another operator
     * pod may just have created it, and gets time to write the status before the resource is judged obsolete.
     */
    CheckSchedule(String name, WorkloadGroup group, Instant now) {
        this.spread = Duration.ofSeconds(Math.floorMod(name.hashCode(), SPREAD_SECONDS));
        this.firstSeen = now;
        this.seen = group.workloads();
        this.repair = group.repair();
        this.lastChange = now;
        this.lastCheck = now;
        this.forcedAt =
                Optional.of(group.workloads().isEmpty() && group.status().isEmpty() ? now.plus(LONGEST_DELAY) : now);
    }

    /**
     * Returns whether a check is due, and marks that check as running. The caller must then call {@link #ended} or
     * {@link #failed}.
     */
    synchronized boolean starts(WorkloadGroup group, Instant now) {
        if (!group.workloads().equals(seen)
                || !group.repair().equals(repair)
                || (hadReport && group.report().isEmpty())) {
            seen = group.workloads();
            repair = group.repair();
            changed(now);
        }
        hadReport = group.report().isPresent();
        if (running || !isDue(group, now)) {
            return false;
        }
        running = true;
        uncheckedSince = Optional.empty();
        return true;
    }

    /** Notes a change that calls for a check. */
    synchronized void changed(Instant now) {
        lastChange = now;
        uncheckedSince = uncheckedSince.or(() -> Optional.of(now));
    }

    /**
     * Returns whether this operator pod should check the cluster now. Two operator pods should not both do the work. If
     * the other pod has made the last check, this pod waits a little longer, so that the other pod makes the next one
     * too.
     */
    private boolean isDue(WorkloadGroup group, Instant now) {
        // A time far in the future is ignored. Otherwise a wrong clock in the other operator pod would suspend the
        // checks.
        Optional<Instant> byOtherPod = group.status()
                .map(status -> time(status.checkedAt()))
                .filter(at -> at.isAfter(lastCheck) && at.isBefore(now.plus(LONGEST_DELAY)));
        if (!inDoubt && byOtherPod.filter(lastChange::isBefore).isPresent()) {
            uncheckedSince = Optional.empty();
            forcedAt = Optional.empty();
        }
        Instant turn = byOtherPod.isPresent() ? now.minus(QUIET) : now;
        if (forcedAt.isPresent()) {
            return !turn.isBefore(forcedAt.get());
        }
        boolean outdated = uncheckedSince
                .filter(since -> passed(lastChange, QUIET, turn) || passed(since, LONGEST_DELAY, turn))
                .isPresent();
        boolean repaired = repair.attempts().stream().anyMatch(step -> !passed(step.at(), NEW_PROBLEM, now));
        Duration ofProblem = repaired ? REPAIR_PERIOD : NEW_PROBLEM_PERIOD;
        Duration period = hasNewProblem(group, now) ? ofProblem : PERIOD.plus(spread);
        return outdated || passed(byOtherPod.orElse(lastCheck), period, turn);
    }

    /**
     * Returns whether a condition of the ProtectedCluster has recently begun to show a problem. The result is also true
     * for a new workload without a status, because its servers may be about to form their cluster.
     */
    private boolean hasNewProblem(WorkloadGroup group, Instant now) {
        return group.status()
                .map(status -> status.conditions().stream()
                        .anyMatch(condition -> ProtectionStatus.needsAttention(condition)
                                && !passed(time(condition.lastTransitionTime()), NEW_PROBLEM, now)))
                .orElse(!passed(firstSeen, NEW_PROBLEM, now));
    }

    /** Returns whether the status is recent enough for the next check to be postponed. */
    static boolean isRecent(WorkloadGroup group, Instant now) {
        return group.status()
                .filter(status -> !passed(time(status.checkedAt()), PERIOD, now))
                .isPresent();
    }

    private static Instant time(String text) {
        return text != null && TimeText.isTime(text) ? Instant.parse(text) : Instant.EPOCH;
    }

    private static boolean passed(Instant since, Duration time, Instant now) {
        return !now.isBefore(since.plus(time));
    }

    synchronized boolean isInDoubt() {
        return inDoubt;
    }

    synchronized void ended(ProtectedClusterCheck.Result result, Instant now) {
        running = false;
        inDoubt = result == ProtectedClusterCheck.Result.IN_DOUBT;
        forcedAt = Optional.of(now.plus(RETRY)).filter(at -> result != ProtectedClusterCheck.Result.DONE);
        lastCheck = result == ProtectedClusterCheck.Result.POSTPONED ? lastCheck : now;
        pause = RETRY;
    }

    /** Returns whether this is the first failure in a row. */
    synchronized boolean failed(Instant now) {
        boolean first = pause.equals(RETRY);
        running = false;
        forcedAt = Optional.of(now.plus(pause));
        pause = Collections.min(List.of(pause.multipliedBy(2), PERIOD));
        return first;
    }
}
