package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Comparator;
import java.util.Optional;

/** What the remaining servers show about one that has stopped without being released. This is a pure function. */
public enum UnpreparedStop {
    /** Its pod is only unready, or only the operator cannot reach it. */
    STILL_RUNS,
    /** It was a replica of a shard that has another copy, or had no data. */
    HARMLESS,
    PRIMARY,
    LAST_COPY,
    /** No server of its cluster answers. */
    UNKNOWN;

    /**
     * The view has to be from right after the stop. The others list a dead primary as one until it returns, but without slots once a
     * replica is elected. After a handover, such as that of a preStop hook, they list it as a replica.
     *
     * @param ended its container has ended. Otherwise its pod has become unready, as when its worker fails
     * @param spare it is in maintenance or was a primary without slots at the last check, so it may have none for that reason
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
        // a node that announces another address is known only as one whose pod is gone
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
