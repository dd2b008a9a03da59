package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The deadline of an end with {@code skipShardsRestore}. Without progress, it goes on without the servers; otherwise the finalizer would
 * hang as long as a server does not answer. A new step is progress, and so are bytes that arrive.
 */
public final class ForcedOpening {
    /** One observation of silent servers can outlast the deadline, so this many have to show no progress. */
    private static final int LOOKS = 3;

    /** The steps and the amounts of moved slots that have counted as progress. */
    private final Set<Object> seen = new HashSet<>();

    private Optional<Instant> lastProgress = Optional.empty();
    private int looks;
    private boolean over;

    public boolean outOfPatience(NodeMaintenance resource, Situation situation, Duration patience, Instant now) {
        if (Intent.wants(resource)
                || Intent.dryRun(resource)
                || !resource.getSpec().isSkipShardsRestore()) {
            reset();
            return false;
        }
        lastProgress = lastProgress.or(() -> Optional.of(now));
        situation.slots().working().ifPresent(work -> progress(List.of(work.transfers(), work.moved()), now));
        over |= looks >= LOOKS && !lastProgress.get().plus(patience).isAfter(now);
        looks++;
        return over;
    }

    /** Restarts the deadline if it runs, and if this step or amount is new. */
    public void progress(Object sign, Instant now) {
        if (lastProgress.isPresent() && seen.add(sign)) {
            lastProgress = Optional.of(now);
            looks = 0;
        }
    }

    public void reset() {
        seen.clear();
        lastProgress = Optional.empty();
        looks = 0;
        over = false;
    }
}
