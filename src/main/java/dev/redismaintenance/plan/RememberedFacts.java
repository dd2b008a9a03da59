package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.ObservedServerProcess;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Holds the facts from earlier reconciliations that a decision needs, because a single observation does not show them.
 * A new operator process starts with {@link #NOTHING}, except for {@code runs}, which are stored.
 *
 * @param outOfPatience whether a maintenance that ends with {@code skipShardsRestore} has made no progress for so long
 *     that it now ends without waiting for the servers
 * @param failover a failover in the namespace whose result is not visible yet
 * @param repeatedCopies the primaries that begin full copies again and again
 * @param lostKeys the primaries that have restarted without most of their keys
 * @param runs the Redis server processes that the operator has seen in the pod during its maintenances
 */
public record RememberedFacts(
        Reverted reverted,
        boolean outOfPatience,
        Optional<Failover> failover,
        ElectionPause elections,
        Set<NodeId> repeatedCopies,
        List<LostKeys> lostKeys,
        Set<ObservedServerProcess> runs) {
    public static final RememberedFacts NOTHING = only(Reverted.NOTHING, Set.of());

    public static RememberedFacts only(Reverted reverted, Set<ObservedServerProcess> runs) {
        return new RememberedFacts(reverted, false, Optional.empty(), ElectionPause.NONE, Set.of(), List.of(), runs);
    }

    public static RememberedFacts ofFailovers(Optional<Failover> pending, ElectionPause elections) {
        return new RememberedFacts(Reverted.NOTHING, false, pending, elections, Set.of(), List.of(), Set.of());
    }

    /** The numbers of keys that were seen before and after the restart of a primary. */
    public record LostKeys(String pod, long before, long after) {}

    /**
     * Lists the operator's changes that another program, such as a Redis operator, has reverted twice. The operator
     * does not make them a third time, so that the two programs do not fight for ever.
     *
     * @param slots whether the program keeps giving slots to the node that the operator has emptied
     * @param replicaRole whether the program keeps making the node a replica again
     */
    public record Reverted(Set<String> settings, boolean label, boolean slots, boolean replicaRole) {
        public static final Reverted NOTHING = new Reverted(Set.of(), false, false, false);
    }

    /**
     * Describes a {@code CLUSTER FAILOVER} that was sent, but whose result the servers do not show yet.
     *
     * @param handover the requested step; empty if this process only suspects that an earlier operator process has
     *     requested a failover
     * @param watched the node whose role shows the result
     * @param serves whether the watched node will own slots once the failover has succeeded
     * @param denied the server's error if the Redis user may not request the failover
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
