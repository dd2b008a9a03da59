package dev.redismaintenance.plan.pod;

import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.settings.SettingsBack;
import java.util.Optional;

/**
 * Restores the settings that only earlier operator versions changed. This is the first step of a maintenance on which such a version
 * has worked.
 */
public final class LegacySettingsRestorer {
    private LegacySettingsRestorer() {}

    /**
     * Returns the next step, or empty if no such setting is left. A dry run restores only the settings that its own
     * maintenance changed before dryRun was set.
     */
    public static Optional<Decision> decide(Situation s, boolean dryRun, boolean byEarlierVersion) {
        return s.recorded()
                .filter(r -> r.thisActivation() && (!dryRun || r.admission().listed()))
                .flatMap(r -> new SettingsBack(s, r).ofEarlierVersions(byEarlierVersion));
    }
}
