package dev.redismaintenance.tier;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Provides the seeds of a property test. Each {@link Tier} runs its share of the seeds. System properties change the
 * choice: {@code properties.seed} runs one case, {@code properties.first} starts at another seed, and
 * {@code properties.cases} sets the number of cases.
 *
 * @param failedOnce seeds that have found a bug; every tier runs them
 * @param least the minimum number of random cases in every tier
 */
public record Seeds(long first, int cases, List<Long> failedOnce, int least) {
    /**
     * {@link #forAllReaching} checks its share only with at least this many cases. With fewer, the share varies too
     * much by chance.
     */
    private static final int SAMPLE = 60;

    public static Seeds from(long first, int cases, Long... failedOnce) {
        return new Seeds(first, cases, List.of(failedOnce), 1);
    }

    /**
     * Checks all cases in parallel. The first failure is thrown with its seed, and carries the later failures as
     * suppressed exceptions.
     */
    public void forAll(LongConsumer property) {
        // The failures are collected and thrown by the calling thread. ForkJoinTask would replace an error from another
        // thread with an error that has no message.
        List<AssertionError> failures = selected().parallelStream()
                .flatMap(seed -> failure(property, seed).stream())
                .toList();
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
    }

    private static Optional<AssertionError> failure(LongConsumer property, long seed) {
        try {
            property.accept(seed);
            return Optional.empty();
        } catch (AssertionError | RuntimeException e) {
            return Optional.of(new AssertionError("-Dproperties.seed=" + seed + ": " + e.getMessage(), e));
        }
    }

    /**
     * Checks all cases like {@link #forAll}, and also fails if too few of them produce the situation under test. For
     * example, a property about failovers would prove nothing if no random case had a failover.
     *
     * @param property checks one seed, and returns whether its case produced that situation
     */
    public void forAllReaching(double leastShare, LongPredicate property) {
        AtomicInteger reached = new AtomicInteger();
        forAll(seed -> reached.addAndGet(property.test(seed) ? 1 : 0));
        int all = selected().size();
        assertTrue(
                all < SAMPLE || reached.get() >= leastShare * all,
                "only " + reached + " of " + all + " cases reached the state");
    }

    private List<Long> selected() {
        return selected(Tier.current(), System::getProperty);
    }

    List<Long> selected(Tier tier, UnaryOperator<String> properties) {
        Optional<Long> one = number(properties, "properties.seed");
        if (one.isPresent()) {
            return List.of(one.get());
        }
        long start = number(properties, "properties.first").orElse(first);
        long usual = Math.max(least, tier.share(cases));
        long count = number(properties, "properties.cases").orElse(usual);
        return Stream.concat(
                        failedOnce.stream(),
                        LongStream.range(start, start + count).boxed())
                .distinct()
                .toList();
    }

    private static Optional<Long> number(UnaryOperator<String> properties, String name) {
        return Optional.ofNullable(properties.apply(name)).map(Long::valueOf);
    }
}
