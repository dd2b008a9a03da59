package dev.redismaintenance.plan.member;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Have the servers all come back at new addresses, so that some do not find the others again, and which {@code CLUSTER MEET} is the next
 * that brings them together?
 *
 * <p>A server remembers the others by address; who comes back elsewhere is found as long as it finds one of the others. Where all pods
 * restart together none does, for ever (measured on every server version: six of six, state fail everywhere).
 * <ol>
 * <li>Two servers find each other when one of them has the other's present address, or is just meeting it. What is connected through
 *     others needs no help.</li>
 * <li>Only servers are met whose own id the snapshot recorded, and which know the one that meets them by its id, as that one knows them:
 *     they were of one cluster, so that no two clusters are ever made one. Before a snapshot is taken these are the pods that the look has
 * found by
 *     their controllers and by the ids that the others know.</li>
 * <li>Nobody is met before every primary that owns slots answers with its data loaded: a majority without it would give its shard to a
 *     replica, with whatever data that one has. A primary that has handed its shard over is not waited for.</li>
 * <li>The primaries come first. Replicas are met when no primary takes another for failed any more, so that none stands for election
 *     meanwhile; each by its own primary: redis 7.0 goes on replicating from the old address where it hears of the new one from others
 *     (seen). One that does so all the same is told its primary again.</li>
 * </ol>
 */
public final class Reunion {
    private final Situation s;
    /** Whether the replicas of all shards are looked after, and not only those of the target's shard. */
    private final boolean allShards;
    private final Set<NodeId> members;
    /** Of them, who answers. */
    private final List<Member> here;
    /** The same by id. */
    private final Map<NodeId, Member> byId;
    /** What some of them say of each other, and where they are just meeting somebody; read when asked for, since of a big cluster mostly one is enough. */
    private final Map<NodeId, Said> said = new HashMap<>();

    private record Said(Map<NodeId, NodeRow> rows, Set<String> meeting) {
        static Said of(Member m) {
            Map<NodeId, NodeRow> rows = new HashMap<>();
            Set<String> hosts = new HashSet<>();
            m.report().orElseThrow().rows().forEach(row -> {
                rows.put(row.id(), row);
                if (row.handshake()) {
                    hosts.add(row.address().host());
                }
            });
            return new Said(rows, hosts);
        }
    }

    private Reunion(Situation s, boolean allShards) {
        this.s = s;
        this.allShards = allShards;
        this.members = s.recorded().filter(Recorded::thisActivation).map(r -> r.placement().positions().keySet()).orElseGet(() -> s.view()
                .members().keySet());
        this.here = s.view().all().stream().filter(m -> members.contains(m.id()) && m.reachable() && !m.isolated())
                .filter(m -> ip(m).isPresent()).toList();
        this.byId = here.stream().collect(Collectors.toMap(Member::id, m -> m));
    }

    private Said said(Member m) {
        return said.computeIfAbsent(m.id(), id -> Said.of(m));
    }

    public static Optional<Decision> next(Situation s) {
        return new Reunion(s, s.begun()).next();
    }

    /** Returns the next step for a cluster that has no maintenance. */
    public static Optional<Decision> atRest(ClusterView view, boolean heals) {
        Situation s = Situation.NOTHING_SEEN.with(view);
        return new Reunion(s, true).next().map(planned -> ifAllowed(planned, s, heals));
    }

    /** Refuses to reconnect the servers unless {@code healRestartedClusters} allows it. A person then has to do that. */
    public static Decision ifAllowed(Decision planned, Situation s, boolean heals) {
        if (heals || planned.reason() != Reason.Reuniting) {
            return planned;
        }
        String byHand = byHand(s);
        return new Decision.Refuse(Reason.Scattered, "the servers returned with new addresses and lost contact. Set "
                + "operator.healRestartedClusters=true in the operator's chart, or connect them by hand"
                + (byHand.isEmpty() ? "" : ": " + byHand), planned.gates());
    }

    /**
     * All that a person has to do where this operator may not, in the order in which it has to be done; empty where nobody has to be met.
     */
    private static String byHand(Situation s) {
        Reunion reunion = new Reunion(s, s.begun());
        List<Set<NodeId>> groups = reunion.groups();
        Optional<Member> hub = groups.size() < 2 ? Optional.empty() : reunion.hub(groups);
        return hub.map(h -> reunion.byHand(h, reunion.lost(h, groupOf(h, groups)))).orElse("");
    }

    private String byHand(Member hub, List<Member> lost) {
        String primaries = lost.stream().filter(Reunion::claims).map(m -> order(hub, m)).collect(Collectors.joining("; "));
        String replicas = lost.stream().filter(m -> !claims(m)).map(m -> order(hub, m)).collect(Collectors.joining("; "));
        return primaries + (primaries.isEmpty() || replicas.isEmpty() ? ""
                : "; then, when CLUSTER NODES no longer shows a failed primary: ") + replicas;
    }

    private String order(Member hub, Member lost) {
        return "on " + introducer(lost, hub).name() + ": " + command(lost);
    }

    private static String command(Member met) {
        return "CLUSTER MEET " + ip(met).orElseThrow() + " " + met.report().orElseThrow().own().address().port();
    }

    private Optional<Member> hub(List<Set<NodeId>> groups) {
        return here.stream().filter(Member::voter).min(Comparator.comparing((Member m) -> -groupOf(m, groups).size())
                .thenComparing(Member::id));
    }

    private Optional<Decision> next() {
        List<Set<NodeId>> groups = groups();
        if (groups.size() < 2) {
            return attach();
        }
        String what = "the servers returned with new addresses and lost contact";
        Optional<Member> first = hub(groups);
        List<Member> silent = s.view().voters().filter(m -> members.contains(m.id()) && !here.contains(m) || !m.reachable() || m.isolated()
                || m.report().filter(NodeReport::loading).isPresent()).filter(m -> !isReplaced(m)).toList();
        if (first.isEmpty() || !silent.isEmpty()) {
            return Optional.of(await(silent, what));
        }
        return introduce(first.get(), groupOf(first.get(), groups), what);
    }

    /** Servers that are cut off remember a primary that has handed its shard over. The claim with the higher epoch wins when they meet. */
    private boolean isReplaced(Member primary) {
        SlotRanges claimed = SlotRanges.union(here.stream().filter(Reunion::claims).flatMap(m -> m.report().stream())
                .filter(r -> !r.loading() && r.own().configEpoch() > primary.configEpoch()).map(r -> r.own().slots()));
        return !primary.reachable() && primary.slots().minus(claimed).isEmpty();
    }

    /** Only a person can decide that a replica's data will do, because the lost files may still exist. */
    private Decision await(List<Member> silent, String what) {
        String meetings = byHand(s);
        String byHand = meetings.isEmpty() ? "" : " connect the others by hand: " + meetings
                + ". If a shard then elects no replica, run CLUSTER FAILOVER FORCE on one";
        List<String> lost = silent.stream().flatMap(m -> podWithAnotherId(m).stream()).sorted().toList();
        if (!lost.isEmpty()) {
            return Decisions.refuse(Reason.Scattered, "the servers have lost contact, and these primaries have lost their disks: "
                    + Plural.some(lost) + ". A replica may have older data. Restore their files"
                    + (byHand.isEmpty() ? "" : ", or" + byHand));
        }
        return Decisions.wait(Reason.Scattered, what + ". They are connected again when all primaries answer, so that no older replica "
                + "takes over. Missing: " + (silent.isEmpty() ? "all primaries" : Plural.some(silent.stream().map(Member::name).toList()))
                + (byHand.isEmpty() ? "" : ". If a primary will not return," + byHand));
    }

    private Optional<String> podWithAnotherId(Member primary) {
        return s.recorded().flatMap(r -> r.predecessors().contains(primary.id()) ? Optional.of(r.placement().own())
                        : Optional.ofNullable(r.placement().positions().get(primary.id()))).map(Position::podName)
                .filter(pod -> !primary.reachable() && (s.others().emptyPods().contains(pod)
                        || s.view().all().stream().anyMatch(m -> m.reachable() && m.name().equals(pod))));
    }

    /**
     * All find each other, and a replica still asks for its primary where that was. Before a maintenance has begun only the node's own
     * shard is its business.
     */
    private Optional<Decision> attach() {
        return here.stream().filter(m -> m.cutOffFromPrimary() && (allShards || ofTargetsShard(m)))
                .flatMap(m -> m.primary().map(byId::get).filter(Member::voter).stream()
                .filter(p -> asksElsewhere(m, p)).map(p -> Decisions.act(new Step.Replicate(m.id(), p.id()), Reason.Reuniting, m.name()
                        + " looks for its primary "
                        + p.name() + " at the old address " + asked(m).orElse("") + "; running CLUSTER REPLICATE " + p.id().value() + " on "
                        + m.name())))
                .findFirst();
    }

    private boolean ofTargetsShard(Member replica) {
        return s.target().filter(t -> t.id().equals(replica.id()) || replica.replicaOf(t.id())
                || t.primary().filter(replica::replicaOf).isPresent()).isPresent();
    }

    /** Its cluster bus knows better than its own replication. */
    private boolean asksElsewhere(Member replica, Member primary) {
        Optional<NodeRow> told = row(replica, primary).filter(r -> isAt(r.address().host(), primary) && r.linkUp() && !r.failing());
        // at somebody else's address it may just be changing primaries
        return told.isPresent() && asked(replica).filter(host -> here.stream().noneMatch(m -> isAt(host, m))).isPresent();
    }

    private static Optional<String> asked(Member replica) {
        return replica.report().flatMap(r -> r.replication().from());
    }

    private Optional<Decision> introduce(Member hub, Set<NodeId> found, String what) {
        List<Member> lost = lost(hub, found);
        if (lost.isEmpty()) {
            // strangers by now: a person has taken one of them out of the cluster
            return Optional.empty();
        }
        Member next = lost.get(0);
        List<Member> voters = here.stream().filter(Member::voter).toList();
        // the cluster serves without these nodes, so nobody has to check the disks first
        boolean serves = s.view().voters().allMatch(v -> v.goodVoter() && found.contains(v.id()));
        Reason reason = serves ? Reason.WaitingForMember : Reason.Reuniting;
        if (serves && found.size() == here.size() - 1) {
            return Optional.of(meet(introducer(next, hub), next, reason, next.name() + " knows only old addresses"));
        }
        if (!claims(next)) {
            Optional<Member> suspected = suspectedPrimary();
            if (suspected.isPresent()) {
                return Optional.of(Decisions.wait(Reason.Reuniting, "the primaries are connected again, but one of them still reports "
                        + suspected.get().name()
                        + " as failed. The replicas follow when it no longer does"));
            }
            Optional<Member> other = voters.stream().filter(v -> !v.id().equals(hub.id())).findFirst();
            if (other.isPresent() && Membership.tellsAnotherAddress(hub)) {
                return Optional.of(meet(other.get(), hub, reason, what));
            }
        }
        return Optional.of(meet(introducer(next, hub), next, reason, what));
    }

    /**
     * Only the nodes that say they are primaries are asked. The others are still cut off, and may remember a primary that handed its shard
     * over just before the restart. That one is met with the replicas, so it would be waited for without end.
     */
    private Optional<Member> suspectedPrimary() {
        List<Member> primaries = here.stream().filter(Reunion::claims).toList();
        return here.stream()
                .filter(m -> primaries.stream().flatMap(p -> row(p, m).stream()).anyMatch(r -> r.failing() && !r.slots().isEmpty()))
                .findFirst();
    }

    /** Those that have to be met, in this order. */
    private List<Member> lost(Member hub, Set<NodeId> found) {
        return here.stream().filter(m -> !found.contains(m.id()) && knows(m, introducer(m, hub)) && knows(introducer(m, hub), m))
                .sorted(Comparator.comparing((Member m) -> !claims(m)).thenComparing(m -> -m.report().orElseThrow().own().configEpoch())
                .thenComparing(Member::id)).toList();
    }

    /**
     * By its own word: who took over a moment before the power went may be the only one that knows. It comes before the one whose place it took,
     * which would else find a majority and take writes that nobody keeps.
     */
    private static boolean claims(Member m) {
        NodeRow own = m.report().orElseThrow().own();
        return own.role() == Role.PRIMARY && !own.slots().isEmpty();
    }

    private Member introducer(Member m, Member hub) {
        return claims(m) ? hub : m.primary().map(byId::get).filter(Member::voter).orElse(hub);
    }

    private Decision meet(Member via, Member met, Reason reason, String what) {
        String host = ip(met).orElseThrow();
        NodeRow own = met.report().orElseThrow().own();
        return Decisions.act(new Step.Meet(via.id(), met.id(), host, own.address().port(), own.busPort()), reason,
                what + "; to connect " + met.name() + ": " + command(met) + " on " + via.name());
    }

    /** Who finds whom, directly or through others. */
    private List<Set<NodeId>> groups() {
        // nearly always, and asked for every step of a big cluster
        if (!here.isEmpty() && findsAll(here.get(0))) {
            return List.of(byId.keySet());
        }
        List<Set<NodeId>> groups = new ArrayList<>();
        Map<NodeId, Member> left = new TreeMap<>();
        here.forEach(m -> left.put(m.id(), m));
        while (!left.isEmpty()) {
            Set<NodeId> group = new TreeSet<>();
            Deque<Member> reached = new ArrayDeque<>(List.of(left.remove(left.keySet().iterator().next())));
            while (!reached.isEmpty()) {
                Member m = reached.remove();
                group.add(m.id());
                List<Member> more = left.values().stream().filter(o -> finds(m, o) || finds(o, m)).toList();
                more.forEach(o -> reached.add(left.remove(o.id())));
            }
            groups.add(group);
        }
        return groups;
    }

    private static Set<NodeId> groupOf(Member m, List<Set<NodeId>> groups) {
        return groups.stream().filter(g -> g.contains(m.id())).findFirst().orElseThrow();
    }

    private boolean finds(Member a, Member b) {
        // a link is said to be up as soon as it is being opened, also to where nobody is: that counts only where addresses are configured
        return row(a, b).filter(r -> isConnected(r, b)).isPresent() || ip(b).filter(said(a).meeting()::contains).isPresent();
    }

    private static boolean isConnected(NodeRow row, Member b) {
        return isAt(row.address().host(), b) || row.linkUp() && !row.failing() && announces(b);
    }

    private boolean findsAll(Member a) {
        int found = 0;
        for (NodeRow row : a.report().orElseThrow().rows()) {
            Member b = byId.get(row.id());
            found += b != null && (b == a || isConnected(row, b)) ? 1 : 0;
        }
        return found == here.size();
    }

    private static boolean announces(Member m) {
        return Membership.announced(m).isPresent() || Membership.announcedToClients(m);
    }

    private static boolean isAt(String host, Member m) {
        // of a big cluster every server is asked about, and nearly each is at its pod's address
        return m.pod().filter(p -> p.at(host)).isPresent() || ip(m).filter(host::equals).isPresent();
    }

    private boolean knows(Member a, Member b) {
        return row(a, b).isPresent();
    }

    private Optional<NodeRow> row(Member a, Member b) {
        return Optional.ofNullable(said(a).rows().get(b.id()));
    }

    /** Where the others reach it. */
    private static Optional<String> ip(Member m) {
        return Membership.announced(m).or(() -> m.pod().flatMap(PodFacts::ip));
    }
}
