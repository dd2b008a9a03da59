package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * One random disruption in {@code make soak}, such as a drain or a killed operator pod. It depends only on the seed, so
 * a run can be repeated.
 *
 * @param target the index of a worker, or else the ordinal of a server's pod
 * @param other the ordinal of the second pod to evict, if the target is alone in its shard at that moment
 * @param operatorPod the index of the operator pod that is killed or frozen: 0 or 1
 * @param time how long a drain runs until it is cancelled, or an operator pod stays frozen
 */
record SoakEvent(Kind kind, int target, int other, int operatorPod, Duration time) {
    static final int WORKERS = 3;
    static final int PODS = 6;

    enum Kind {
        DRAIN,
        CANCELLED_DRAIN,
        UNCORDON,
        EVICTION,
        ROLLING_UPDATE,
        KILLED_OPERATOR,
        FROZEN_OPERATOR,
        DELETION,
        RESIZE,
        SCALE_DOWN;

        boolean cordons() {
            return this == DRAIN || this == CANCELLED_DRAIN;
        }
    }

    /**
     * Returns the random disruptions of a seed. At most one of the three workers is cordoned at a time, because the
     * cluster cannot do without two, and the operator would rightly block a second drain forever.
     */
    static List<SoakEvent> sequence(long seed, int count) {
        // The seed is scrambled first, because the first numbers of Random are alike for small seeds such as 1, 2 and
        // 3.
        Random random = new Random(new Random(seed).nextLong());
        List<SoakEvent> events = new ArrayList<>();
        Optional<Integer> cordoned = Optional.empty();
        while (events.size() < count) {
            SoakEvent event = next(random, cordoned);
            if (event.kind().cordons()) {
                cordoned = Optional.of(event.target());
            } else if (event.kind() == Kind.UNCORDON) {
                cordoned = Optional.empty();
            }
            events.add(event);
        }
        return List.copyOf(events);
    }

    private static SoakEvent next(Random random, Optional<Integer> cordoned) {
        Kind drawn = Kind.values()[random.nextInt(Kind.values().length)];
        if (drawn.cordons() || drawn == Kind.UNCORDON) {
            Kind drain = drawn == Kind.CANCELLED_DRAIN ? drawn : Kind.DRAIN;
            int worker = cordoned.orElse(random.nextInt(WORKERS));
            return new SoakEvent(
                    cordoned.isPresent() ? Kind.UNCORDON : drain,
                    worker,
                    0,
                    0,
                    Duration.ofSeconds(random.nextInt(2, 9)));
        }
        int pod = random.nextInt(PODS);
        int other = (pod + random.nextInt(1, PODS)) % PODS;
        return new SoakEvent(drawn, pod, other, random.nextInt(2), Duration.ofSeconds(random.nextInt(15, 26)));
    }

    String text(List<String> workers) {
        String evictions = " while the shard of cache-" + target + " is evicted";
        return switch (kind) {
            case DRAIN -> "drain " + workers.get(target);
            case CANCELLED_DRAIN -> "drain %s, and cancel after %d s".formatted(workers.get(target), time.toSeconds());
            case UNCORDON -> "uncordon " + workers.get(target);
            case EVICTION -> "evict cache-" + target;
            case DELETION -> "delete cache-" + target;
            case RESIZE -> "resize cache-" + target;
            case SCALE_DOWN -> "scale down by one pod, and up again";
            case ROLLING_UPDATE -> "rolling update";
            case KILLED_OPERATOR -> "kill an operator pod" + evictions;
            case FROZEN_OPERATOR -> "freeze an operator pod for " + time.toSeconds() + " s" + evictions;
        };
    }
}
