package dev.redismaintenance.plan.pod;

import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.settings.SettingsBack;
import java.util.Optional;

/**
 * The first step of a maintenance that an earlier version began: settings that only that version changed are restored. Its snapshot has
 * their values, and a snapshot of today has none.
 */
public final class UpgradePlanner {
    private UpgradePlanner() {}

    /** A dry run restores only what it changed itself before it became one. Empty where nothing is left of an earlier version. */
    public static Optional<Decision> decide(Situation s, boolean dryRun) {
        return s.recorded()
                .filter(r -> r.thisActivation() && (!dryRun || r.by() == Recorded.By.ITSELF))
                .flatMap(r -> new SettingsBack(s, r).ofEarlierVersions());
    }
}
