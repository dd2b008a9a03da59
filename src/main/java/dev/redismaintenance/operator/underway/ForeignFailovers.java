package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.gate.Ownership;
import dev.redismaintenance.gate.Takeover;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Has a shard of this cluster failed over a moment ago, or is it just failing over, and not because we asked for it?
 *
 * <p>Remembers who owned what at the last look at which all were of one mind. What differs at the next one was somebody's
 * {@code CLUSTER FAILOVER} or an election. It is reported for twice the node timeout, as long as the voters do not vote again in that
 * shard and as long as a failure takes to be agreed on: whoever fails over one shard after another, or whatever made one primary fail, shows
 * again by then. Each is waited for once and no longer than {@link #LONGEST}.
 *
 * <p>What is under way is told by Valkey (the primary holds back writes: {@code paused_reason:failover_in_progress}); of Redis it only shows
 * that the epoch of an election has come up (8.1, 9.1 and 8.0 measured while one was held up; 7.0 after one). Pacing only: a new process has
 * nothing to compare with and waits for nothing.
 */
public final class ForeignFailovers {
    static final Duration LONGEST = Duration.ofSeconds(60);
    /** What was seen longer ago says nothing about now, and what we asked for has landed or failed by then. */
    static final Duration FRESH = Duration.ofSeconds(60);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(15);

    private final Map<NodeId, Instant> ours = new HashMap<>();
    private Optional<Cluster> last = Optional.empty();

    /** @param change empty for an election of which nothing else is known */
    private record Noted(Optional<Ownership.Change> change, Instant at) {
    }

    private record Cluster(Ownership seen, Instant at, List<Noted> noted) {
    }

    /** To be told before the failover is asked for. */
    synchronized void asked(Step.Handover handover, Instant now) {
        ours.put(handover.to(), now);
    }

    /** A predecessor may have asked for a failover of this node's shard, to it or away from it. */
    synchronized void inherited(NodeId node, Instant now) {
        ours.putIfAbsent(node, now);
    }

    /** Another process acts there, or has: what happened meanwhile is not for us to judge. */
    public synchronized void forget() {
        last = Optional.empty();
    }

    public synchronized List<Takeover> look(ClusterView view, Instant now) {
        Ownership seen = Ownership.of(view);
        ours.values().removeIf(at -> at.plus(FRESH).isBefore(now));
        Optional<Cluster> known = last.filter(c -> !c.at().plus(FRESH).isBefore(now) && c.seen().sharesNodesWith(seen));
        Duration quiet = quiet(view);
        List<Noted> noted = new ArrayList<>(known.map(Cluster::noted).orElse(List.of()));
        noted.removeIf(n -> !n.at().plus(quiet).isAfter(now));
        // the maintenance of a worker observes beside those of its pods, so its view may arrive after a newer one
        boolean outdated = known.filter(k -> seen.lastChange() < k.seen().lastChange()).isPresent();
        // while views differ nothing is learnt, and the next look at which they agree is compared with the last one at which they did
        if (view.agreed() && !view.all().isEmpty() && !outdated) {
            known.ifPresent(k -> noted.addAll(news(k.seen(), seen, now)));
            last = Optional.of(new Cluster(seen, now, noted));
        }
        Stream<Takeover> past = noted.stream().map(n -> takeover(n, Duration.between(now, n.at().plus(quiet))));
        return Stream.concat(ours.isEmpty() ? underWay(view) : Stream.empty(), past).toList();
    }

    private List<Noted> news(Ownership before, Ownership seen, Instant now) {
        List<Noted> news = new ArrayList<>();
        for (Ownership.Change change : seen.since(before)) {
            // each that we asked for lands once
            boolean asked = ours.remove(change.to()) != null || ours.remove(change.from()) != null;
            if (!asked) {
                news.add(new Noted(Optional.of(change), now));
            }
        }
        if (seen.electionSince(before) && ours.isEmpty()) {
            news.add(new Noted(Optional.empty(), now));
        }
        return news;
    }

    private static Takeover takeover(Noted noted, Duration left) {
        return noted.change().map(c -> Takeover.done(c.slots(), c.fromName(), c.toName(), left)).orElseGet(() -> Takeover.election(left));
    }

    private static Stream<Takeover> underWay(ClusterView view) {
        return view.voters().filter(m -> m.report().filter(r -> r.replication().failingOver()).isPresent()).map(m -> Takeover.underWay(m.slots(), m.name()));
    }

    private static Duration quiet(ClusterView view) {
        Duration twice = view.reports().map(NodeReport::nodeTimeout).flatMap(Optional::stream)
                .max(Comparator.naturalOrder()).orElse(DEFAULT_TIMEOUT).multipliedBy(2);
        return twice.compareTo(LONGEST) > 0 ? LONGEST : twice;
    }
}
