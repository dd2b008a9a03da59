package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.simulation.generator.Findings;
import dev.redismaintenance.operator.simulation.generator.GeneratedCase;
import dev.redismaintenance.operator.simulation.generator.Rule;
import dev.redismaintenance.operator.simulation.generator.State;
import dev.redismaintenance.tier.Seeds;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The whole operator keeps every {@link Rule} in every {@link GeneratedCase}. */
class OperatorPropertyTest {
    /** These seeds have found a fault that is fixed. */
    private static final List<Long> FAILED_ONCE = List.of(
            10L, // a primary was evicted during a person's maintenance, while the operator was down
            18L, // the pods of a StatefulSet that had never started were held
            117L, // slots moved for a second drain, although their replica only waited for its worker
            118L, // a node was added again after del-node
            121L, // a new node was borrowed, so a rebalance gave it nothing; a pod was evicted back to its old files
            171L, // the hold of a primary did not name the empty pod that was its replica
            900_038L, // the slots that a rebalance had given to a node in maintenance did not return
            900_137L, // a released node was removed, and its successor was joined
            900_234L, // a pod with the snapshot of another maintenance was evicted back to its old files
            900_173L, // all requests waited for a pod that crashed on its new worker
            900_311L, // slots moved while their replica was starting
            900_404L // a maintenance ended while its pod terminated, so nobody joined the successor
            );

    private static final List<KnownFault> KNOWN_FAULTS = List.of(
            // a spare without its files stops again before it has joined, and no snapshot covers its successor
            new KnownFault(900_240, Rule.OWNERS_LAYOUT_STAYS, "cache-6 is not where"),
            new KnownFault(900_379, Rule.OWNERS_LAYOUT_STAYS, "cache-8 is not where"),
            // a spare is released without a snapshot while a shard is down, so nobody joins its empty successor
            new KnownFault(900_086, Rule.OWNERS_LAYOUT_STAYS, "queue-8 is not where"),
            new KnownFault(900_475, Rule.OWNERS_LAYOUT_STAYS, "cache-3 is not where"),
            new KnownFault(900_496, Rule.OWNERS_LAYOUT_STAYS, "cache-8 is not where"),
            // a snapshot from before the owner's CLUSTER REPLICATE is restored
            new KnownFault(900_069, Rule.OWNERS_LAYOUT_STAYS, "cache-4 is not where"),
            new KnownFault(900_094, Rule.OWNERS_LAYOUT_STAYS, "cache-6 is not where"),
            new KnownFault(900_094, Rule.NO_NEEDLESS_BORROWING, "cache-6 is borrowed"),
            new KnownFault(900_327, Rule.OWNERS_LAYOUT_STAYS, "cache-2 is not where"),
            new KnownFault(900_445, Rule.NO_NEEDLESS_BORROWING, "cache-4 is borrowed"),
            // a snapshot has recorded its node as another maintenance's spare, and is restored after that has ended
            new KnownFault(900_213, Rule.NO_NEEDLESS_BORROWING, "cache-5 is borrowed"),
            // slots move while another maintenance joins their replica
            new KnownFault(900_453, Rule.NO_NEEDLESS_MIGRATION, "the slots of cache-5 move"),
            // after an earlier migration, a hold no longer names the empty replica
            new KnownFault(900_066, Rule.NO_NEEDLESS_MIGRATION, "the slots of cache-2 move"),

            // a person's maintenance cannot end after a rebalance
            new KnownFault(900_376, Rule.EVERYTHING_ENDS, "CannotRestore"),
            new KnownFault(900_394, Rule.EVERYTHING_ENDS, "CannotRestore"),
            new KnownFault(900_419, Rule.EVERYTHING_ENDS, "CannotRestore"));

    private static final int SMALLEST_SAMPLE = 20;

    private static final Seeds SEEDS = new Seeds(900_001, 500, FAILED_ONCE, SMALLEST_SAMPLE);

    /** Each state has to be reached by one in so many cases, and at least once. */
    private static final int RAREST = 50;

    /** A fault that is not fixed yet. It excuses one violation of one seed, so any other fault of that seed still fails. */
    private record KnownFault(long seed, Rule rule, String text) {

        boolean is(long ofSeed, Rule violated, String how) {
            return seed == ofSeed && rule == violated && how.contains(text);
        }
    }

    @Test
    void whatever_happens_the_operator_keeps_every_rule_and_is_no_worse_than_none() {
        Queue<Set<State>> reached = new ConcurrentLinkedQueue<>();
        SEEDS.forAll(seed -> {
            Findings findings = GeneratedCase.run(seed);
            reached.add(findings.reached());
            List<String> unknown = findings.violations().entrySet().stream()
                    .filter(one ->
                            KNOWN_FAULTS.stream().noneMatch(fault -> fault.is(seed, one.getKey(), one.getValue())))
                    .map(one -> one.getKey() + ": " + one.getValue())
                    .toList();
            assertTrue(unknown.isEmpty(), () -> String.join("\n", unknown) + "\n\n" + findings.story());
        });
        if (reached.size() >= SMALLEST_SAMPLE) {
            long least = Math.max(1, reached.size() / RAREST);
            List<State> rare = Stream.of(State.values())
                    .filter(state -> reached.stream()
                                    .filter(states -> states.contains(state))
                                    .count()
                            < least)
                    .toList();
            assertEquals(List.of(), rare, "too few cases reach these states");
        }
    }
}
