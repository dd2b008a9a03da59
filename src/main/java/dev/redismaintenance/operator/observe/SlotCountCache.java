package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Measures how much data slots hold, to predict whether a drain could migrate them, and caches the results. Querying
 * every key costs a server seconds. A result is therefore reused for a hundred times as long as it took, for example
 * 200 seconds after a count of 2 seconds. A slow count continues in the background. The class is thread-safe.
 */
public final class SlotCountCache {
    private static final int KEPT_FACTOR = 100;
    /**
     * When more counts than this are cached, the counts that were already used are dropped. This limits the memory,
     * because each count has an entry for each of its slots.
     */
    private static final int MOST_KEPT = 64;

    private static final Duration LONGEST_KEPT = Duration.ofHours(1);

    /**
     * The extra time for which an unused result stays cached. A slow count of keys ends after the check of the cluster
     * that started it, and must survive until the next check, which is at most five minutes later.
     */
    private static final Duration UNCLAIMED = Duration.ofMinutes(5);

    private static final SlotWork.Listener TO_THE_END = new SlotWork.Listener() {
        @Override
        public boolean stopped() {
            return false;
        }

        @Override
        public void moved(SlotRanges slots, long keys, long bytes) {
            throw new IllegalStateException("a count has moved the slots " + slots);
        }
    };

    private final SlotWork work;
    private final Executor executor;
    private final InstantSource clock;
    private final Duration patience;
    private final Map<Key, Count> counts = new ConcurrentHashMap<>();

    private record Key(NodeId node, SlotRanges slots, boolean everyKey) {}

    private record Result(Optional<Inventory> inventory, Optional<String> failure, Instant validUntil) {}

    /** @param claimed whether a preview has used the result */
    private record Count(CompletableFuture<Result> result, AtomicBoolean claimed) {
        boolean isOver(Instant now) {
            return result.isDone()
                    && !now.isBefore(result.join().validUntil().plus(claimed.get() ? Duration.ZERO : UNCLAIMED));
        }
    }

    /**
     * @param patience how long a drain preview waits for the keys to be counted, before it goes on without the result
     */
    public SlotCountCache(SlotWork work, Executor executor, InstantSource clock, Duration patience) {
        this.work = work;
        this.executor = executor;
        this.clock = clock;
        this.patience = patience;
    }

    /**
     * Returns the sizes of the slots that the step asks for, together with the sizes that are already known. If the
     * keys are still being counted, or counting has failed, the result says that instead.
     */
    SlotsSeen add(Step.CountSlots step, Observation seen) {
        Instant now = clock.instant();
        boolean crowded = counts.size() > MOST_KEPT;
        counts.values()
                .removeIf(count ->
                        count.isOver(now) || (crowded && count.claimed().get()));
        Map<NodeId, Inventory> counted = new HashMap<>(seen.situation().slots().counted());
        Set<NodeId> byKey = seen.countedByKey(step.slots().keySet());
        for (Map.Entry<NodeId, SlotRanges> wanted : step.slots().entrySet()) {
            Key key = new Key(wanted.getKey(), wanted.getValue(), byKey.contains(wanted.getKey()));
            // The planner asks for the same node a second time if its keys have changed too much, so the cached count
            // is dropped.
            if (counted.containsKey(key.node())) {
                counts.remove(key);
            }
            Optional<Result> result = await(counts.computeIfAbsent(
                    key, absent -> start(key, seen.endpoints().get(key.node()))));
            if (result.flatMap(Result::inventory).isEmpty()) {
                Optional<SlotsSeen.Failure> failure =
                        result.flatMap(Result::failure).map(why -> new SlotsSeen.Failure(false, why));
                return new SlotsSeen(
                        Optional.of(new SlotsSeen.Working(List.of(), 0, 0, 0)), Map.of(), failure, SlotRanges.NONE);
            }
            counted.put(key.node(), result.get().inventory().orElseThrow());
        }
        return new SlotsSeen(Optional.empty(), counted, Optional.empty(), SlotRanges.NONE);
    }

    private Count start(Key key, Endpoint server) {
        return new Count(CompletableFuture.supplyAsync(() -> count(key, server), executor), new AtomicBoolean());
    }

    private Result count(Key key, Endpoint server) {
        Instant began = clock.instant();
        try {
            Inventory inventory = key.everyKey()
                    ? work.countEveryKey(server, key.node(), key.slots(), TO_THE_END)
                    : work.count(server, key.node(), key.slots(), TO_THE_END);
            Instant ended = clock.instant();
            Duration kept =
                    Collections.min(List.of(Duration.between(began, ended).multipliedBy(KEPT_FACTOR), LONGEST_KEPT));
            return new Result(Optional.of(inventory), Optional.empty(), ended.plus(kept));
        } catch (ServerException | RuntimeException e) {
            return new Result(Optional.empty(), Optional.of(String.valueOf(e.getMessage())), began);
        }
    }

    private Optional<Result> await(Count count) {
        Optional<Result> result = count.result()
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), patience.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        result.ifPresent(done -> count.claimed().set(true));
        return result;
    }
}
