package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.ServerRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The facts for a decision that no single observation shows. A new process starts with {@link #NOTHING} but the runs.
 *
 * @param outOfPatience an end with {@code skipShardsRestore} has made no progress for so long that it goes on without the servers
 * @param failover a failover in the namespace whose result is not visible yet
 * @param repeatedCopies the primaries that begin full copies again and again
 * @param lostKeys the primaries that have restarted without most of their keys
 * @param runs those in which the pod's server was seen in place, which its maintenances store
 */
public record Remembered(
        Reverted reverted,
        boolean outOfPatience,
        Optional<Failover> failover,
        ElectionPause elections,
        Set<NodeId> repeatedCopies,
        List<LostKeys> lostKeys,
        Set<ServerRun> runs) {
    public static final Remembered NOTHING = only(Reverted.NOTHING, Set.of());

    public static Remembered only(Reverted reverted, Set<ServerRun> runs) {
        return new Remembered(reverted, false, Optional.empty(), ElectionPause.NONE, Set.of(), List.of(), runs);
    }

    public static Remembered ofFailovers(Optional<Failover> pending, ElectionPause elections) {
        return new Remembered(Reverted.NOTHING, false, pending, elections, Set.of(), List.of(), Set.of());
    }

    /** The numbers of keys that were seen before and after the restart of a primary. */
    public record LostKeys(String pod, long before, long after) {}

    /**
     * The changes that another program has reverted twice. The operator does not make them a third time.
     *
     * @param slots the emptied node got slots again
     * @param replicaRole the node was made a replica again
     */
    public record Reverted(Set<String> settings, boolean label, boolean slots, boolean replicaRole) {
        public static final Reverted NOTHING = new Reverted(Set.of(), false, false, false);
    }

    /**
     * @param handover empty if an earlier process may have requested it
     * @param watched the node that shows the result
     * @param serves whether that node owns slots afterwards
     * @param denied the server's answer, if the Redis user may not request it
     */
    public record Failover(
            String maintenance,
            Optional<Step.Handover> handover,
            NodeId watched,
            boolean serves,
            Instant asked,
            int tries,
            Optional<String> denied) {
        public Failover deniedBecause(String why) {
            return new Failover(maintenance, handover, watched, serves, asked, tries, Optional.of(why));
        }
    }
}
