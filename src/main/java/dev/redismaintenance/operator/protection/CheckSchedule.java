package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.RepairRecord;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Decides when one cluster is checked: at once if it is new, soon after a change, and otherwise by the age of its verdict. */
final class CheckSchedule {
    /** A verdict is at most five minutes old. The rest is for the spread, the queue and the check itself. */
    static final Duration PERIOD = Duration.ofSeconds(210);

    /** Nothing reports the fix of a server or of the network. Somebody is likely to work on it while the verdict is new. */
    static final Duration NEW_PROBLEM_PERIOD = Duration.ofSeconds(30);

    /** Nothing reports the end of a repair's last copy either. */
    private static final Duration REPAIR_PERIOD = Duration.ofSeconds(10);

    private static final Duration NEW_PROBLEM = Duration.ofMinutes(10);
    private static final int SPREAD_SECONDS = 45;

    /** Pods change several times within seconds, and a rolling update changes them all the time. */
    private static final Duration QUIET = Duration.ofSeconds(3);

    private static final Duration LONGEST_DELAY = Duration.ofSeconds(30);
    private static final Duration RETRY = Duration.ofSeconds(3);

    private final Duration spread;
    private final Instant firstSeen;
    private List<OptedInWorkload> seen;
    private RepairRecord repair;
    private Instant lastChange;
    private Optional<Instant> uncheckedSince = Optional.empty();
    private Optional<Instant> forcedAt;
    private Instant lastCheck;
    private Duration pause = RETRY;
    private boolean running;
    private boolean inDoubt;
    private boolean hadReport;

    /** A report without workloads gets a moment, in which its creator may write the first status. */
    CheckSchedule(String name, WorkloadGroup group, Instant now) {
        this.spread = Duration.ofSeconds(Math.floorMod(name.hashCode(), SPREAD_SECONDS));
        this.firstSeen = now;
        this.seen = group.watched();
        this.repair = group.repair();
        this.lastChange = now;
        this.lastCheck = now;
        this.forcedAt =
                Optional.of(group.workloads().isEmpty() && group.status().isEmpty() ? now.plus(LONGEST_DELAY) : now);
    }

    /** Returns whether a check is due. The caller then has to report its end. */
    synchronized boolean starts(WorkloadGroup group, Instant now) {
        if (!group.watched().equals(seen)
                || !group.repair().equals(repair)
                || (hadReport && group.report().isEmpty())) {
            seen = group.watched();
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

    /** The operator pod that has checked last goes first, and its check counts for the other one too. */
    private boolean isDue(WorkloadGroup group, Instant now) {
        // a clock that is far ahead would suspend the checks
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

    /** Servers without a report may be about to form their cluster. */
    private boolean hasNewProblem(WorkloadGroup group, Instant now) {
        return group.status()
                .map(status -> status.conditions().stream()
                        .anyMatch(condition -> ProtectionStatus.needsAttention(condition)
                                && !passed(time(condition.lastTransitionTime()), NEW_PROBLEM, now)))
                .orElse(!passed(firstSeen, NEW_PROBLEM, now));
    }

    /** Returns whether the verdict may stand a little longer. */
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

    synchronized void ended(ClusterCheck.Result result, Instant now) {
        running = false;
        inDoubt = result == ClusterCheck.Result.IN_DOUBT;
        forcedAt = Optional.of(now.plus(RETRY)).filter(at -> result != ClusterCheck.Result.DONE);
        lastCheck = result == ClusterCheck.Result.POSTPONED ? lastCheck : now;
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
