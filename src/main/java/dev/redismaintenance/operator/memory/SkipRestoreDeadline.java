package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the deadline of a maintenance that ends with {@code skipShardsRestore}. If there is no progress until the
 * deadline, the maintenance ends without waiting for the servers. Otherwise its finalizer would stay for as long as a
 * server does not answer. A new step counts as progress, and so do further bytes of a slot migration.
 */
public final class SkipRestoreDeadline {
    /**
     * The deadline expires only after this many observations without progress, because a single observation of servers
     * that do not answer can take longer than the whole deadline.
     */
    private static final int MIN_OBSERVATIONS = 3;

    /** The steps and the amounts of moved slots that have counted as progress. */
    private final Set<Object> seen = new HashSet<>();

    private Optional<Instant> lastProgress = Optional.empty();
    private int observations;
    private boolean over;

    public boolean outOfPatience(NodeMaintenance resource, Situation situation, Duration patience, Instant now) {
        if (MaintenanceIntent.wants(resource)
                || MaintenanceIntent.dryRun(resource)
                || !resource.getSpec().isSkipShardsRestore()) {
            reset();
            return false;
        }
        lastProgress = lastProgress.or(() -> Optional.of(now));
        situation.slots().working().ifPresent(work -> progress(List.of(work.transfers(), work.moved()), now));
        over |= observations >= MIN_OBSERVATIONS
                && !lastProgress.get().plus(patience).isAfter(now);
        observations++;
        return over;
    }

    /**
     * Restarts the deadline because the maintenance has made progress. Repeating the same step is no progress.
     *
     * @param sign identifies the progress: a step, or the amount of data that has moved so far
     */
    public void progress(Object sign, Instant now) {
        if (lastProgress.isPresent() && seen.add(sign)) {
            lastProgress = Optional.of(now);
            observations = 0;
        }
    }

    public void reset() {
        seen.clear();
        lastProgress = Optional.empty();
        observations = 0;
        over = false;
    }
}
