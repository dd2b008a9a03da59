package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Compares the failovers that the operator chooses with an exhaustive search through all assignments of roles. */
class PrimarySpreadTest {
    private static final Seeds SEEDS = Seeds.from(20261226L, 4000, 20263357L);
    private static final int IMPOSSIBLE = 1000;

    /** The nodes of each shard, its primary first. */
    private final List<List<Member>> shards = new ArrayList<>();

    private final Map<NodeId, List<Member>> shardOf = new HashMap<>();

    @Test
    void failovers_are_found_whenever_any_are_enough_and_none_overloads_a_worker() {
        SEEDS.forAll(seed -> new PrimarySpreadTest().compareWithSearch(new Random(seed)));
    }

    private void compareWithSearch(Random random) {
        int workers = 2 + random.nextInt(4);
        for (int i = 3 + random.nextInt(5); i > 0; i--) {
            add(random.ints(1 + random.nextInt(3), 0, workers).toArray());
        }
        int fewest = fewestFailovers(new ArrayList<>());
        int steps = failOverUntilRest();
        // The operator may need up to twice the fewest failovers that spread the primaries. It chooses greedily, and an
        // early choice can cost more failovers later. Seed 20263357 takes 3 instead of 2.
        assertTrue(steps <= (fewest >= IMPOSSIBLE ? 0 : 2 * fewest), steps + " failovers instead of " + fewest);
        assertEquals(fewest < IMPOSSIBLE, isSafe(primaries()));
    }

    @Test
    void five_hundred_shards_on_one_worker_are_spread_over_three() {
        IntStream.range(0, 500).forEach(i -> add(0, 1 + i % 2));
        assertEquals(251, failOverUntilRest());
        assertTrue(isSafe(primaries()));
    }

    private int failOverUntilRest() {
        for (int steps = 0; steps <= shards.size(); steps++) {
            Optional<PrimarySpread.Failover> next = PrimarySpread.next(primaries(), this::replicas);
            if (next.isEmpty()) {
                return steps;
            }
            Member to = next.get().to();
            List<Member> shard = shardOf.get(to.id());
            assertEquals(shard.get(0), next.get().from());
            Collections.swap(shard, 0, shard.indexOf(to));
            assertTrue(
                    2 * primaries().stream().filter(to::onMachineOf).count() < shards.size(),
                    "the new primary's worker is overloaded");
        }
        throw new AssertionError("the failovers do not end");
    }

    private int fewestFailovers(List<Member> chosen) {
        if (chosen.size() == shards.size()) {
            return isSafe(chosen) ? 0 : IMPOSSIBLE;
        }
        List<Member> shard = shards.get(chosen.size());
        int fewest = IMPOSSIBLE;
        for (int i = 0; i < shard.size(); i++) {
            chosen.add(shard.get(i));
            fewest = Math.min(fewest, Math.min(i, 1) + fewestFailovers(chosen));
            chosen.remove(chosen.size() - 1);
        }
        return fewest;
    }

    private static boolean isSafe(List<Member> primaries) {
        return primaries.stream()
                .collect(Collectors.groupingBy(Member::machine, Collectors.counting()))
                .values()
                .stream()
                .allMatch(lost -> 2 * (primaries.size() - lost) > primaries.size());
    }

    private List<Member> primaries() {
        return shards.stream().map(shard -> shard.get(0)).toList();
    }

    private List<Member> replicas(Member primary) {
        return shardOf.get(primary.id()).stream().skip(1).toList();
    }

    private void add(int... workers) {
        List<Member> shard = new ArrayList<>();
        for (int worker : workers) {
            int number = shards.size() * 10 + shard.size();
            Member node = Values.member(
                    number,
                    "cache-" + number,
                    Optional.of("worker-" + worker),
                    Reach.UNKNOWN,
                    Optional.empty(),
                    SlotRanges.NONE);
            shard.add(node);
            shardOf.put(node.id(), shard);
        }
        shards.add(shard);
    }
}
