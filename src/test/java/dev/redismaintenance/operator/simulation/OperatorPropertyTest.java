package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.operator.simulation.generator.CoverageGoal;
import dev.redismaintenance.operator.simulation.generator.Findings;
import dev.redismaintenance.operator.simulation.generator.GeneratedCase;
import dev.redismaintenance.operator.simulation.generator.Rule;
import dev.redismaintenance.tier.Seeds;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the whole operator in random simulated scenarios, and checks that it breaks no {@link Rule}. */
class OperatorPropertyTest {
    /**
     * The seeds that once found a bug, which is now fixed. The comment beside each seed describes the bug.
     *
     * <p>The owner is the person who changes the cluster by hand. A pod is "on old files" if it has found its outdated
     * files on a hostPath again. To "join" a pod is to add its empty server to the cluster.
     */
    private static final List<Long> FAILED_ONCE = List.of(
            10L, // a primary was evicted during a manual maintenance, while the operator was down
            18L, // the pods of a StatefulSet that had never started were held
            117L, // slots moved for a second drain, although their replica only waited for its worker
            118L, // a node was added again after del-node
            121L, // a borrowed new node got no slots in a rebalance; an eviction put a pod on old files
            171L, // the refusal for a primary did not name the empty pod that had been its replica
            900_038L, // the slots that a rebalance had given to a node in maintenance did not return
            900_137L, // the owner removed a released node, and the operator joined the recreated pod
            900_234L, // a pod that used the snapshot of another maintenance was evicted onto old files
            900_173L, // all requests waited for a pod that crashed on its new worker
            900_311L, // slots moved while their replica was starting
            900_404L, // a maintenance ended while its pod terminated, so nobody joined the recreated pod
            900_069L, // a replica that the owner had moved restarted empty, and was joined to its old shard
            900_094L, // the operator undid a person's move of a replica into the shard in maintenance
            900_240L, // an empty node was released before its turn, so nobody joined the recreated pod
            900_327L, // the operator undid a person's move of a replica that had just rejoined the cluster
            900_376L, // a manual maintenance could not end after a rebalance
            900_086L, // a shard was down, so an empty node was released without a snapshot
            900_475L, // as in seed 900_086
            900_496L, // as in seed 900_086
            900_453L, // a primary did not wait for its replica, whose snapshot only a status linked to a request
            710_400_057L, // the operator stored two snapshots of the original roles for one pod
            910_005L, // a node that the owner was adding was borrowed, and detached at the end
            910_016L, // a restarted replica followed a spare into the spare's own shard, and stayed there
            910_080L, // a maintenance ended while its pod on a hostPath terminated
            910_120L, // a pod on its old files had two node IDs, and the observation failed
            910_156L, // a node on its old files knew none of the present nodes
            910_170L, // the operator undid a person's move of a replica that had just restarted
            910_175L, // an empty primary on its old files was refused, so its slots did not return
            920_081L, // a person moved a restarted replica to a shard that had a replica; the operator undid it
            920_099L, // the operator undid a person's move of a replica that a spare node was replacing
            920_366L, // the operator undid a person's move of a replica that had just been updated
            910_173L, // a borrowed node got a new ID, and the record of the borrowing kept the old ID
            920_036L, // a promoted spare lost its files, and stayed in the shard that had borrowed it
            920_129L, // a simulated replica did not follow the new ID of its primary
            920_299L, // a simulated replica accepted slots
            920_022L, // slots moved, because the lost replica named an old ID of its primary
            920_168L, // a refusal did not name the empty replica, which knew its primary by an old ID
            920_195L, // a rebalance between the snapshot and the migration was undone
            920_301L, // a borrowed node kept the slots that a rebalance had given to an empty node
            920_175L, // the slots of a shard with a replica moved, because another shard had none
            920_130L, // all pods were held for one node that knew only old addresses
            920_621L, // the operator undid a person's move of a replica to a shard that had a spare node
            920_508L, // a failed primary followed the slots of its shard, and was left there
            920_643L, // as in seed 920_508, after the new owner of the slots had failed over to a new ID
            920_509L, // no replica of a lost primary was elected, and the status gave no advice
            920_032L, // two nodes on old files knew only each other
            920_474L, // a message advised deleting a running pod that a PodDisruptionBudget protected
            910_192L, // a replica that had followed the slots kept another replica from returning
            920_023L, // an update waited for a pod that could not replicate, because its shard was down
            920_214L, // a rolling update got its turn before the evictions, and then could not proceed
            900_181L, // during a refused drain, a returning pod entered and ended maintenance every second
            940_675L, // the end of a manual maintenance and a drain waited for each other
            940_170L, // a maintenance that ended without a restore waited for a pod that was scaled away
            900_318L, // a pod was released outside the cluster, and evicted without a snapshot after it had joined
            930_451L, // the owner attached an empty node just as it was borrowed, and the restore detached it
            930_011L, // the owner moved slots just after their return, and the operator moved the slots again
            930_858L, // a worker with a deadline waited for a replica that could not return
            920_029L, // the operator undid a person's move of a replica to a shard whose own replica was away
            920_261L, // as in seed 920_029, but the new primary then received the slots of the old shard
            920_340L, // slots moved while the replica's worker was released by a maintenance with podName
            950_974L, // two primaries waited for their replicas, and each replica waited for the other primary
            960_644L, // another request's label made a request count as begun, so both waited for each other
            950_938L, // two pods on old files knew each other, so nobody introduced them to the cluster
            960_652L, // the old files of one pod named the lost ID of another pod as an owner of slots
            980_897L, // a primary waited without end for a pod that its owner had removed
            970_441L, // the maintenance of a silent pod ended before the recreated, empty pod answered
            970_493L, // the operator undid a person's move of a restarted replica to another shard in maintenance
            990_840L, // the message about a silent pod named no command
            930_817L, // a maintenance with podName released the worker of a primary, whose only other copy was held
            960_241L, // a borrowed node with a new ID was recorded in the shard of the borrower
            1_100_336L, // as in seed 960_241, after a second drain had renewed the borrower's snapshot
            1_100_143L, // a restarted replica was borrowed while it was empty, and detached at the end
            1_100_179L, // as in seed 1_100_143, but the primary of the replica's own shard borrowed it
            1_100_403L, // a pod was borrowed while a person followed the advice to join it
            1_100_363L, // a primary waited for a former spare to rejoin a shard
            1_100_498L, // a node with a new ID did not find its shard after a rebalance
            980_707L, // the status of a worker kept the old roles of its waiting pods
            940_271L, // a pod on old files knew no node that still ran, so it was held
            1_100_204L, // the outdated view of a pod on old files made the nodes seem to have lost contact
            1_100_082L, // the outdated view of a replica was taken for the view of the whole cluster
            1_200_078L, // a pod on old files still found a primary, so nobody introduced it to the other nodes
            1_000_990L, // a shard was down while all other nodes got new IDs, so no gossip reached it
            1_100_759L, // the end of a manual maintenance and a rolling update waited for each other
            1_300_113L, // a failed primary returned as a replica, lost its disk, and was restored as an empty node
            1_300_896L, // a spare was recorded with a former primary of its own shard, and ended empty
            1_300_106L, // the simulation gave two different pod templates the same revision
            1_000_454L, // the operator undid a person's move of a replica to another shard after the pod restarted
            1_300_628L, // as in seed 1_000_454, in a cluster with an empty node
            990_656L, // a former primary followed a borrowed spare into the spare's own shard, and stayed there
            1_000_658L, // a request left its snapshot to a request that only a stale cache still listed
            1_100_209L, // an update waited for a pod whose worker had to be uncordoned before its return
            1_400_803L, // a pod on old files had the ID of a dead node, and got that node's position in some JVMs
            2_000_070L, // a scale-down removed a primary while its replica was released
            2_000_294L, // a deleted primary did not hand over to a replica whose own maintenance had begun
            2_000_129L, // failbacks in other shards ran before the failover of a deleted primary
            2_000_431L, // a scale-down gave up while it waited for the failover of another shard
            2_000_078L, // a deleted primary did not hand over while another shard was down
            2_000_037L, // an eviction that a budget refused delayed a rolling update for longer each time
            2_000_052L, // a deleted primary followed the slots of its successor into another shard, and stayed there
            2_000_192L, // the refusal for another cluster on the worker hid the message about a lost replica
            2_000_269L, // a replica's move was undone when it lost its files after its new primary had failed over
            2_000_278L, // the message about a wait for a replica with a local volume did not advise an uncordon
            2_000_358L, // the refusal for the last copy of a shard did not advise an uncordon either
            3_000_011L, // during a swap, the servers moved a shard's only synced replica to an orphaned primary
            3_000_160L, // a repair across workers took a replica from a shard that could survive a zone's loss
            3_000_179L, // as in seed 3_000_160, but in a swap
            3_000_090L, // slots moved while their replica was returning from the shard that had borrowed it
            3_000_115L, // a manual maintenance moved slots while their deleted replica was starting
            3_000_156L, // no refusal gave advice after the majority had lost its files
            3_000_306L, // no status gave advice after a primary had lost its files and its replica had restarted
            3_000_182L, // a restarted node was added again after del-node, because it had been detached before
            3_000_474L, // as in seed 3_000_182, after the node's slots had returned
            3_000_256L, // a pod that was returning to its worker and a refused drain kept displacing each other
            3_000_282L, // a scale-down removed a primary to which the operator could not log in
            3_000_323L, // the test's oracle relied on a copy whose worker a manual maintenance had released
            3_000_291L, // a borrowed replica did not return, because its former primary had been a spare
            270_117L, // a promoted node waited for a former primary that had been removed from the cluster
            270_109_008L, // a refusal for a lack of memory was too long
            270_109_018L, // the simulated administrator judged a hold while the calls for the pod ahead had failed
            270_109_028L, // the simulated nodes did not find a new pod through its Service
            1_200_271L // a drain and an update asked in turns, and every second refusal named no cause
            );

    private static final List<KnownFault> KNOWN_FAULTS = List.of(
            // A rolling update waits for a replica whose slots a manual maintenance has moved to other primaries.
            new KnownFault(980_542, Rule.SAFE_POD_GOES, "cache-3 is held for nothing"),
            // a new operator pod cannot log in after the Secret has changed, so it holds the pod
            new KnownFault(940_194, Rule.SAFE_POD_GOES, "cache-6 is held for nothing"),
            new KnownFault(3_000_282, Rule.SAFE_POD_GOES, "cache-2 is held for nothing"));

    private static final int SMALLEST_SAMPLE = 20;

    private static final Seeds SEEDS = new Seeds(3_000_001, 500, FAILED_ONCE, SMALLEST_SAMPLE);

    /**
     * Each situation in {@link CoverageGoal} must occur at least once per this many generated cases, and at least once
     * in all.
     */
    private static final int RAREST = 50;

    /**
     * A bug that is not fixed yet. An entry excuses one violation in one seed, so any other violation in that seed
     * still fails the test.
     */
    private record KnownFault(long seed, Rule rule, String text) {

        boolean is(long ofSeed, Rule violated, String how) {
            return seed == ofSeed && rule == violated && how.contains(text);
        }
    }

    @Test
    void whatever_happens_the_operator_keeps_every_rule_and_is_no_worse_than_none() {
        Queue<Set<CoverageGoal>> reached = new ConcurrentLinkedQueue<>();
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
            List<CoverageGoal> rare = Stream.of(CoverageGoal.values())
                    .filter(state -> reached.stream()
                                    .filter(states -> states.contains(state))
                                    .count()
                            < least)
                    .toList();
            assertEquals(List.of(), rare, "too few cases reach these states");
        }
    }
}
