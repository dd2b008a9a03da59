package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Comparator;
import java.util.Optional;

/**
 * Tells how serious it is that a server has stopped without the operator's consent, for example in a crash. The result
 * depends only on what the remaining servers report.
 */
public enum UnpreparedStop {
    /** The server has not stopped: its pod is only unready, or only the operator cannot reach it. */
    STILL_RUNS,
    /** The server was a replica of a shard that has another copy, or the server had no data. */
    HARMLESS,
    PRIMARY,
    LAST_COPY,
    /** No server of the cluster answers. */
    UNKNOWN;

    /**
     * Classifies the stop of a pod's server. The view has to be taken right after the stop. The other nodes list a dead
     * primary as a primary until it returns, but without slots once a replica is elected. After a handover, such as a
     * handover by a preStop hook, they list the stopped node as a replica.
     *
     * @param ended true if the server's container has ended. False if its pod has only become unready, as when its
     *     worker fails
     * @param spare whether the node is in maintenance, or was a primary without slots at the last check. Its lack of
     *     slots then does not show that a replica was elected
     */
    public static UnpreparedStop of(ClusterView view, PodFacts pod, boolean ended, boolean spare) {
        if (view.blind()) {
            return ended ? UNKNOWN : STILL_RUNS;
        }
        Optional<Member> node = view.all().stream()
                .filter(m -> !m.isolated() || m.voter())
                .filter(m -> m.pod()
                        .map(own -> own.name().equals(pod.name()))
                        .orElseGet(() -> pod.at(m.address().host())))
                .min(Comparator.comparing(m -> !m.voter()));
        if (!ended && node.filter(view::suspected).isEmpty()) {
            return STILL_RUNS;
        }
        // no node has the pod's address, perhaps because the node announces another one. Assume the worst: the stopped
        // server is a primary that does not answer and has no known pod
        return node.or(() -> view.voters()
                        .filter(m -> !m.reachable() && m.pod().isEmpty())
                        .findFirst())
                .map(stopped -> of(view, stopped, spare))
                .orElse(HARMLESS);
    }

    private static UnpreparedStop of(ClusterView view, Member stopped, boolean spare) {
        if (stopped.role() == Role.PRIMARY) {
            return stopped.voter() || (!stopped.reachable() && !spare) ? PRIMARY : HARMLESS;
        }
        Optional<Member> primary = view.primaryOf(stopped.id()).filter(Member::voter);
        boolean alone = primary.filter(one -> view.shardOf(one.id())
                        .filter(other -> !other.id().equals(stopped.id()))
                        .noneMatch(other -> other.reachable() || !view.suspected(other)))
                .isPresent();
        return alone ? LAST_COPY : HARMLESS;
    }
}
