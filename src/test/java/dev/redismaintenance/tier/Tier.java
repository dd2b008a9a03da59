package dev.redismaintenance.tier;

import java.util.List;
import java.util.Locale;

/**
 * Selects how many random cases and variants the tests run. The Maven profiles {@code short} and {@code long} each
 * select a tier.
 */
public enum Tier {
    /** {@code make test-fast} and {@code make test}. */
    SHORT(60, 17),
    /** {@code make test-all}. */
    LONG(10, 5),
    /** {@code make test-all SEEDS=all}, and Maven without a profile. */
    ALL(1, 1);

    private final int seedDivisor;
    private final int interruptionStride;

    Tier(int seedDivisor, int interruptionStride) {
        this.seedDivisor = seedDivisor;
        this.interruptionStride = interruptionStride;
    }

    public static Tier current() {
        return valueOf(System.getProperty("tests.tier", "all").toUpperCase(Locale.ROOT));
    }

    /**
     * Returns n for the tests that repeat a maintenance and interrupt the operator at a different call each time. They
     * try only every n-th call, because trying all calls takes quadratic time.
     */
    public int interruptionStride() {
        return interruptionStride;
    }

    /** Returns how many of a property's random cases this tier runs. */
    public int share(int cases) {
        return Math.max(1, cases / seedDivisor);
    }

    /** Returns the variants of a test that this tier runs: the first {@code inShortTier}, or all. */
    public <T> List<T> select(List<T> variants, int inShortTier) {
        return this == SHORT ? variants.stream().limit(inShortTier).toList() : variants;
    }
}
