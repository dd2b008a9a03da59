package dev.redismaintenance.plan.rehearsal;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotPlan;
import dev.redismaintenance.plan.Step;

/**
 * How much does a step copy, and how long is that likely to take? Bytes are those that were counted, or the source's dataset. The rates
 * are at most those of docs/benchmarks (one machine, two cores; EstimateTest): a network or a busy server may be slower.
 *
 * @param bytes 0 for a step that copies nothing
 */
record Estimate(long bytes, long seconds) {
    static final long MB = 1_000_000;
    /** Bytes a second, as the next ones. */
    static final long KEY_BY_KEY = 19 * MB;
    static final long ATOMIC = 100 * MB;
    static final long FULL_COPY = 50 * MB;

    static Estimate of(Step step, Situation s) {
        if (step instanceof Step.MoveSlots m) {
            return moving(m, s);
        }
        return step instanceof Step.Replicate r ? of(dataset(s.view(), r.primary()), FULL_COPY) : new Estimate(0, 0);
    }

    private static Estimate moving(Step.MoveSlots move, Situation s) {
        long bytes = SlotPlan.of(move.transfers(), s.slots().counted()).incoming().values().stream().mapToLong(Long::longValue).sum();
        boolean atomic = move.transfers().stream().allMatch(t -> Room.way(s.view(), t, s.rights().keyLoss()).atomic());
        return of(bytes, atomic ? ATOMIC : KEY_BY_KEY);
    }

    private static long dataset(ClusterView view, NodeId primary) {
        return view.report(primary).map(NodeReport::memory).map(Memory::dataset).orElse(0L);
    }

    private static Estimate of(long bytes, long perSecond) {
        return new Estimate(bytes, bytes == 0 ? 0 : Math.max(1, bytes / perSecond));
    }
}
