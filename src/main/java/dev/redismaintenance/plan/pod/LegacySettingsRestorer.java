package dev.redismaintenance.plan.pod;

import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.settings.SettingsBack;
import java.util.Optional;

/**
 * Restores Redis settings that an earlier version of the operator changed during a maintenance, and that this version
 * no longer uses. After an upgrade in the middle of a maintenance, this is the first step.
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
