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
            900_404L, // a maintenance ended while its pod terminated, so nobody joined the successor
            900_069L, // a replica that the owner had moved restarted empty, and was joined to its old shard
            900_094L, // a replica that the owner had moved into the maintained shard was sent back
            900_240L, // an empty node was released while it waited for its turn, so nobody joined its successor
            900_327L, // the owner moved a replica that had just been joined, and it was sent back
            900_376L, // a person's maintenance could not end after a rebalance
            900_086L, // a shard was down, so an empty node was released without a snapshot
            900_475L, // the same
            900_496L, // the same
            900_453L, // only a status tied a request to the snapshot of a replica, so its primary did not wait for it
            710_400_057L, // a pod had two snapshots
            910_005L, // a node that the owner was adding was borrowed, and detached at the end
            910_016L, // a restarted replica followed a spare into its home shard, and was left there
            910_080L, // a maintenance ended while its pod on a hostPath terminated
            910_120L, // a pod on its old files had two node IDs, and the observation failed
            910_156L, // a node on its old files knew none of the present nodes
            910_170L, // the owner moved a replica that had just restarted, and it was sent back
            910_175L, // an empty primary on its old files was refused, so its slots did not return
            920_081L, // the owner moved a restarted replica to a shard that was never orphaned, and it was sent back
            920_099L, // the owner moved a replica while a spare was replacing it, and it was sent back
            920_366L, // the owner moved a replica just after its update, and it was sent back
            910_173L, // a borrowed node got a new ID that its loan did not know
            920_036L, // a promoted spare lost its files, and stayed in the shard that had borrowed it
            920_129L, // a simulated replica did not follow the new ID of its primary
            920_299L, // a simulated replica accepted slots
            920_022L, // slots moved, because the lost replica named an old ID of its primary
            920_168L, // for the same cause, a hold did not name the empty pod
            920_195L, // a rebalance between the snapshot and the migration was undone
            920_301L, // a borrowed node kept the slots that a rebalance had given to an empty node
            920_175L, // the slots of a shard with a replica moved, because another shard had none
            920_130L, // all pods were held for one node that knew only old addresses
            920_621L, // the owner moved a replica to a shard that had a spare, and it was sent back
            920_508L, // a failed primary followed the slots of its shard, and was left there
            920_643L, // the same, after the taker of the slots had failed over to a new ID
            920_509L, // no replica of a lost primary was elected, and the status named no way out
            920_032L, // two nodes on old files knew only each other
            920_474L, // the advice was to delete a running pod that a budget kept
            910_192L, // a replica that had followed the slots kept another replica from returning
            920_023L, // an update waited for a pod that could not replicate, because its shard was down
            920_214L, // an update took the turn from evictions, and could not use it
            900_181L, // a pod was closed for its return and opened again each second, beside a refused drain
            940_675L, // the end of a person's maintenance and a drain waited for each other
            940_170L, // an end without a restore waited for a pod that a scale-down had removed
            900_318L, // a pod was released outside the cluster, and evicted without a snapshot after it had joined
            930_451L, // the owner attached an empty node as it was borrowed, and the end detached it
            930_011L, // slots that the owner took just after their return were moved again
            930_858L, // a worker with a deadline waited for a replica that could not return
            920_029L, // the owner moved a replica to a shard whose own replica was away, and it was sent back
            920_261L, // the same, to the primary that then got its slots
            920_340L, // slots moved while the replica's worker was released by a maintenance with podName
            950_974L, // two primaries waited for their replicas, and each replica waited for the turn of the other
            // primary
            960_644L, // a request counted as begun because of the label of another request, so two waited for each
            // other
            950_938L, // two pods on old files knew each other, so nobody introduced them to the cluster
            960_652L, // the old files of one pod named the lost ID of another pod as an owner of slots
            980_897L, // a primary waited without end for a pod that its owner had removed
            970_441L, // the maintenance of a silent pod ended before its empty successor answered
            970_493L, // the owner moved a restarted replica to a shard with another maintenance, and it was sent back
            990_840L, // the message about a silent pod named no command
            930_817L, // a maintenance with podName released the worker of a primary, whose only other copy was held
            960_241L, // a borrowed node with a new ID was recorded in the shard of the borrower
            1_100_336L, // the same, after a second drain had renewed the snapshot of the borrower
            1_100_143L, // a restarted replica was borrowed while it was empty, and detached at the end
            1_100_179L, // the same, by the primary of its own shard
            1_100_403L, // a pod was borrowed while a person followed the advice to join it
            1_100_363L, // a primary waited for a former spare to rejoin a shard
            1_100_498L, // a node with a new ID did not find its shard after a rebalance
            980_707L, // the status of a worker kept the old roles of its waiting pods
            940_271L, // a pod on old files knew no node that still ran, so it was held
            1_100_204L, // the outdated view of such a pod made the cluster seem scattered
            1_100_082L, // the outdated view of a replica was taken for that of the cluster
            1_200_078L, // nobody introduced a pod on old files that still found a primary
            1_000_990L, // a shard was down while all other nodes got new IDs, so no gossip reached it
            1_100_759L, // the end of a person's maintenance and an update waited for each other
            1_300_113L, // a failed primary returned as a replica, lost its disk, and was restored as an empty node
            1_300_896L, // a spare was recorded with a former primary of its own shard, and ended empty
            1_300_106L, // two simulated templates had one revision
            1_000_454L, // the owner moved a replica to another shard, and it was sent back after its restart
            1_300_628L, // the same, beside an empty node
            990_656L, // a former primary followed the spare of another maintenance into its home shard, and stayed
            // there
            1_000_658L, // a request left its snapshot to a request that only a stale cache still listed
            1_100_209L, // an update waited for a pod whose worker had to be uncordoned before its return
            1_400_803L, // a pod on old files had the ID of a dead node, and got that node's position in some JVMs
            2_000_070L, // a scale-down removed a primary while its replica was released
            2_000_294L, // a deleted primary did not hand over to a replica whose own maintenance had begun
            2_000_129L, // the returns of other shards went before the failover of a deleted primary
            2_000_431L, // a scale-down gave up behind the failover of another shard
            2_000_078L, // a deleted primary did not hand over while another shard was down
            2_000_037L, // an eviction that a budget refused got ever longer turns before an update
            2_000_052L, // a deleted primary followed the slots of its successor into another shard, and stayed there
            2_000_192L, // the refusal of another cluster on the worker hid a lost replica
            2_000_269L, // a moved replica lost its files after its new primary had failed over, and was sent back
            2_000_278L, // a wait for a replica with a local volume did not name the uncordon
            2_000_358L, // neither did the refusal for a last copy
            3_000_011L, // during a swap, the servers moved a shard's only synced replica to an orphan
            3_000_160L, // a repair for the workers took a replica from a shard that had survived a zone
            3_000_179L, // the same, in a swap
            3_000_090L, // slots moved while their replica was returning from a loan
            3_000_115L, // a person's maintenance moved slots while their deleted replica was starting
            3_000_156L, // no refusal named the way out after the majority had lost its files
            3_000_306L, // neither did a status after a primary had lost its files, and its replica had restarted
            3_000_182L, // a restarted node was added again after del-node, because it had been detached before
            3_000_474L, // the same, after its slots had returned
            3_000_256L, // a pod on its way home and a refused drain took the turn from each other
            3_000_282L, // a scale-down removed a primary to which the operator could not log in
            3_000_323L, // the oracle counted on a copy whose worker a person's maintenance had released
            3_000_291L, // a borrowed replica did not return, because its former primary had been a spare
            1_200_271L // a drain and an update asked in turns, and every second refusal named no cause
            );

    private static final List<KnownFault> KNOWN_FAULTS = List.of(
            // an update waits for a replica whose slots are away for a person's maintenance
            new KnownFault(980_542, Rule.SAFE_POD_GOES, "cache-3 is held for nothing"),
            // a new operator pod cannot log in after the Secret has changed, so it holds the pod
            new KnownFault(940_194, Rule.SAFE_POD_GOES, "cache-6 is held for nothing"),
            new KnownFault(3_000_282, Rule.SAFE_POD_GOES, "cache-2 is held for nothing"));

    private static final int SMALLEST_SAMPLE = 20;

    private static final Seeds SEEDS = new Seeds(3_000_001, 500, FAILED_ONCE, SMALLEST_SAMPLE);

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
