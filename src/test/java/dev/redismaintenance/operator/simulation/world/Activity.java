package dev.redismaintenance.operator.simulation.world;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Simulates a program or a person that acts on a {@link SimulatedNamespace} once per simulated second, until it is done.
 */
@FunctionalInterface
public interface Activity {
    /** Acts for one second, and returns whether it is done. */
    boolean act();

    /** Returns an activity that completes this activity first, and then runs {@code next}. */
    default Activity then(Activity next) {
        List<Activity> left = new ArrayList<>(List.of(this, next));
        return () -> {
            while (!left.isEmpty() && left.get(0).act()) {
                left.remove(0);
            }
            return left.isEmpty();
        };
    }

    static Activity once(Runnable action) {
        return () -> {
            action.run();
            return true;
        };
    }

    /** Returns an activity that is skipped unless the condition holds at the moment when the activity would begin. */
    static Activity onlyIf(BooleanSupplier condition, Activity activity) {
        return new Activity() {
            private boolean begun;

            @Override
            public boolean act() {
                begun = begun || condition.getAsBoolean();
                return !begun || activity.act();
            }
        };
    }

    static Activity pause(int seconds) {
        return new Activity() {
            private int left = seconds;

            @Override
            public boolean act() {
                return left-- <= 0;
            }
        };
    }
}
