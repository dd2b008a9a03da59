package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Would an election for this handover be held, or is the last one too recent?
 *
 * <p>A Redis node stands for election only once in four times the node timeout, and in four seconds at least (7.0 and 8.0 measured; Valkey
 * 8.1 and 9.1 dropped the rule), and voters vote for successors of one and the same primary only once in twice the node timeout. A
 * failover asked for within that time is answered OK, stalls the shard's writes for 5 s and fails: what happens when a
 * maintenance is switched off and on again quickly. That a shard has another primary shows at a look as well, whoever asked for it: another process of
 * this operator, somebody else, or the servers themselves. A new process, which does not know, pays that stall once.
 *
 * @param stood     when each node last stood for election
 * @param succeeded when each primary last got a successor
 */
public record ElectionPause(Map<NodeId, Instant> stood, Map<NodeId, Instant> succeeded) {
    public static final ElectionPause NONE = new ElectionPause(Map.of(), Map.of());
    private static final int CANDIDATE = 4;
    /** Half of it is how long a candidate waits for votes: two seconds or more (7.0.15 and 8.0.6, {@code clusterHandleSlaveFailover}). */
    private static final Duration CANDIDATE_AT_LEAST = Duration.ofSeconds(4);
    private static final int VOTERS = 2;
    /** The servers take their time a little after the failover was asked for. */
    private static final Duration MARGIN = Duration.ofSeconds(1);
    /**
     * A replica sends clients that have asked nothing since the handover on to the new primary. Once it is reset it answers CLUSTERDOWN for
     * as long as its node timeout, up to five seconds. Most clients have asked again by then.
     */
    private static final Duration REDIRECTS = Duration.ofSeconds(10);

    /** Returns these elections and one more. */
    public ElectionPause after(NodeId from, NodeId to, Instant now) {
        return new ElectionPause(with(stood, to, now), with(succeeded, from, now));
    }

    private static Map<NodeId, Instant> with(Map<NodeId, Instant> times, NodeId node, Instant now) {
        Map<NodeId, Instant> all = new HashMap<>(times);
        all.put(node, now);
        return Map.copyOf(all);
    }

    public boolean lasts(Step.Handover handover, ClusterView view, Instant now) {
        Optional<Duration> timeout = timeout(view, handover.to());
        return timeout.isPresent()
                && (within(stood.get(handover.to()), Collections.max(List.of(timeout.get().multipliedBy(CANDIDATE), CANDIDATE_AT_LEAST)),
                        now)
                || within(succeeded.get(handover.from()), timeout.get().multipliedBy(VOTERS), now));
    }

    /** Did this node hand its shard over so recently that clients still come to it to be sent on? */
    public boolean stillAsked(NodeId node, Instant now) {
        Instant then = succeeded.get(node);
        return then != null && now.isBefore(then.plus(REDIRECTS));
    }

    private static boolean within(Instant then, Duration pause, Instant now) {
        return then != null && now.isBefore(then.plus(pause).plus(MARGIN));
    }

    /** Only of servers that have the rule. */
    private static Optional<Duration> timeout(ClusterView view, NodeId node) {
        Optional<NodeReport> report = view.report(node).filter(r -> r.flavour().equals("redis"));
        return report.flatMap(NodeReport::nodeTimeout);
    }
}
