package dev.redismaintenance.tier;

import java.util.List;
import java.util.Locale;

/** The extent of a test run. The Maven profile {@code short} selects {@link #SHORT}. */
public enum Tier {
    /** {@code make test-fast} and {@code make test}. */
    SHORT,
    /** {@code make test-all}, and Maven without the profile. */
    ALL;

    public static Tier current() {
        return valueOf(System.getProperty("tests.tier", "all").toUpperCase(Locale.ROOT));
    }

    /** Returns the distance between the calls at which a replayed maintenance is interrupted. The cost of a replay at each is quadratic. */
    public int interruptionStride() {
        return this == ALL ? 1 : 7;
    }

    /** Returns the variants of a test that this tier runs: the first {@code inShortTier}, or all. */
    public <T> List<T> select(List<T> variants, int inShortTier) {
        return this == ALL ? variants : variants.stream().limit(inShortTier).toList();
    }
}
