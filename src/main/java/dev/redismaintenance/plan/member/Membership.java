package dev.redismaintenance.plan.member;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.ChangesByOthers;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Does this node belong to the cluster and tell its right address, and if not, which {@code CLUSTER MEET} mends it?
 *
 * <p>A node that was reset knows nobody; one that others have forgotten while its machine was serviced knows them all, and they ignore it
 * (measured on redis 7.0 and 8.0; Valkey 9 finds back by itself); one that came back on a new IP goes on telling clients its old one until
 * somebody meets it (measured on every server version). MEET changes no setting, so nothing has to be put back. A node that
 * somebody else has removed stays out ({@link ChangesByOthers}).
 */
public final class Membership {
    private Membership() {
    }

    public static Optional<Decision> mend(Situation s, NodeId id) {
        Optional<Member> node = s.view().member(id).filter(Member::reachable);
        Optional<String> ip = node.flatMap(Member::pod).flatMap(PodFacts::ip);
        if (ip.isEmpty()) {
            return Optional.empty();
        }
        Member member = node.get();
        if (s.node().equals(Optional.of(id)) ? ChangesByOthers.removed(s) : isRemovedSpare(s, member)) {
            return Optional.empty();
        }
        Optional<Member> unknown = primaryUnknownToOldFiles(s, member);
        if (unknown.isPresent()) {
            return forgetRemoved(s, member).or(() -> unknown.map(via -> Decisions.act(meet(via, member, ip.get(), List.of()),
                    Reason.WaitingForMember,
                    member.name() + " has started with old files, and does not find " + via.name() + "; running CLUSTER MEET there")));
        }
        List<Member> others = member.isolated() ? List.of() : recordedOthers(s, member);
        boolean forgotten = others.stream().anyMatch(m -> m.row(id).isEmpty());
        if (!member.isolated() && !forgotten && !tellsAnotherAddress(member)) {
            return Optional.empty();
        }
        String known = "not all nodes know " + member.name() + ". One of them runs CLUSTER MEET, and the others learn of it from that "
                + "node. For a minute after a CLUSTER FORGET they ignore this";
        List<Member> beyondGossip = beyondGossip(others, member);
        if (forgotten && beyondGossip.isEmpty()) {
            return Optional.of(Decisions.wait(Reason.WaitingForMember, known));
        }
        Optional<Member> via = (forgotten ? beyondGossip : s.view().all()).stream()
                .filter(m -> m.reachable() && !m.isolated() && !m.failing() && !m.id().equals(id) && ofTheCluster(s, m))
                // its own primary first: a replica that hears of that one's new address from others goes on replicating from the old one (redis 7.0)
                .min(Comparator.comparing((Member m) -> !member.replicaOf(m.id())).thenComparing(m -> !m.voter()).thenComparing(Member::id));
        if (via.isEmpty()) {
            return Optional.of(Decisions.wait(Reason.WaitingForMember, member.name() + " must be added to the cluster again, and no other "
                    + "node answers" + cause(s).orElse(". Bring one back")));
        }
        List<NodeId> alsoVia = member.isolated() ? strangersTo(member, via.get(), s) : List.of();
        Step.Meet meet = meet(via.get(), member, ip.get(), alsoVia);
        if (member.isolated() || forgotten) {
            String servers = via.get().name() + (alsoVia.isEmpty() ? "" : " and " + Plural.of(alsoVia.size(), "other node"));
            return forgetRemoved(s, member).or(() -> Optional.of(Decisions.act(meet, Reason.WaitingForMember,
                    forgotten ? known : member.name() + " knows no other node; running CLUSTER MEET on " + servers)));
        }
        return Optional.of(Decisions.act(meet, Reason.ReportingAddress, member.name() + " announces " + own(member)
                        + " to clients, but its address is " + meet.host() + "; running CLUSTER MEET on " + via.get().name()));
    }

    /** Returns the nodes that cannot learn of the member by gossip. A server ignores the gossip of unknown nodes (clusterProcessPacket). */
    private static List<Member> beyondGossip(List<Member> others, Member member) {
        List<Member> informed = others.stream().filter(m -> m.row(member.id()).isPresent() || isMeeting(m, member)).toList();
        return others.stream().filter(m -> informed.stream().noneMatch(source -> m.row(source.id()).isPresent())).toList();
    }

    private static Step.Meet meet(Member via, Member member, String ip, List<NodeId> alsoVia) {
        String host = announced(member).orElseGet(() -> likeThatOf(via, member).orElse(ip));
        NodeRow own = member.report().orElseThrow().own();
        return new Step.Meet(via.id(), member.id(), host, own.address().port(), own.busPort(), alsoVia);
    }

    /** Old files can name a node that has been removed since. After a MEET, gossip would make that one a member again. */
    private static Optional<Decision> forgetRemoved(Situation s, Member member) {
        return member.report().filter(r -> hasOtherFiles(s, member)).stream().flatMap(r -> r.rows().stream())
                .filter(row -> !row.myself() && !member.replicaOf(row.id()) && s.view().member(row.id()).filter(Member::isolated)
                        .isPresent())
                .filter(row -> s.view().voters().noneMatch(m -> !m.id().equals(member.id()) && m.row(row.id()).isPresent())).findFirst()
                .map(row -> Decisions.act(new Step.Forget(row.id(), Set.of(member.id())), Reason.WaitingForMember, member.name()
                        + " has started with old files; running CLUSTER FORGET there for the removed node " + row.id().brief()));
    }

    private static boolean hasOtherFiles(Situation s, Member member) {
        return s.recorded().filter(r -> !r.predecessors().isEmpty()).isPresent() && ChangesByOthers.isForgotten(s.view(), member);
    }

    /** Old files can claim slots that have failed over since. The server gives those up when it meets an owner with a higher epoch. */
    static boolean servesNothing(Situation s, Member member) {
        return member.slots().minus(SlotRanges.union(s.view().voters().flatMap(m -> m.report().stream()).filter(NodeReport::stateOk)
                .map(NodeReport::own).filter(own -> own.configEpoch() > member.configEpoch()).map(NodeRow::slots))).isEmpty();
    }

    /** A hostPath can bring back files from a time when the other nodes had other IDs and addresses. No gossip reaches such a node. */
    private static Optional<Member> primaryUnknownToOldFiles(Situation s, Member member) {
        Set<NodeId> recorded = s.recorded().map(r -> r.placement().positions().keySet()).orElse(Set.of());
        // a node that knows no recorded node may belong to another cluster by now
        List<NodeRow> owners = member.report().filter(r -> servesNothing(s, member) && knowsAnother(r, recorded)).stream()
                .flatMap(r -> r.rows().stream()).filter(row -> !row.slots().isEmpty()).toList();
        return s.view().voters().filter(m -> !owners.isEmpty() && m.reachable() && ofTheCluster(s, m))
                .filter(m -> hasOtherFiles(s, member) || member.row(m.id()).map(NodeRow::failing)
                        .orElseGet(() -> owners.stream().anyMatch(owner -> m.row(owner.id()).isEmpty())))
                .filter(m -> m.row(member.id()).isEmpty() && !isMeeting(m, member)).findFirst();
    }

    /** The operator resets only a spare that was an empty primary before, and the others go on knowing that one. */
    private static boolean isRemovedSpare(Situation s, Member member) {
        return member.isolated() && !s.reservedByOthers().contains(member.id()) && s.loans().stream()
                .anyMatch(loan -> loan.spare().equals(member.id())
                        && (loan.former().isPresent() || ChangesByOthers.isForgotten(s.view(), member)));
    }

    /**
     * Gossip takes one to five seconds to tell six nodes of a new ID (measured on Valkey 9.1), and the node cannot replicate before. Only
     * nodes that know {@code via} and are known to it count, so that the new node never merges two clusters.
     */
    private static List<NodeId> strangersTo(Member member, Member via, Situation s) {
        return s.view().all().stream().filter(m -> !m.id().equals(via.id()) && !m.failing() && m.row(member.id()).isEmpty())
                .filter(m -> m.row(via.id()).isPresent() && via.row(m.id()).isPresent()).map(Member::id).toList();
    }

    /** Returns the MEET for a replica that has restarted at a new IP. As a primary, it would send clients to the old one (measured). */
    public static Optional<Decision> correctAddress(Situation s, Member replica) {
        return tellsAnotherAddress(replica) ? mend(s, replica.id()).filter(d -> d.reason() == Reason.ReportingAddress) : Optional.empty();
    }

    /** Returns why no server of the cluster can be read, as the end of a sentence. */
    static Optional<String> cause(Situation s) {
        return s.trouble().filter(t -> s.view().blind() && t.reason() != Reason.NotAClusterMember).map(t -> ": " + t.message());
    }

    /**
     * Those that should know this one, as it knows them; asked only where the views differ. One whose pod ends was forgotten on purpose.
     * For a minute after {@code CLUSTER FORGET} who was met is lost again: servers remind each other of whom they have forgotten (measured
     * on redis 8.0 and valkey 9.1).
     */
    private static List<Member> recordedOthers(Situation s, Member member) {
        Set<NodeId> recorded = s.recorded().map(r -> r.placement().positions().keySet()).orElse(Set.of());
        // nodes on old files that know each other do not disagree with the others
        boolean known = s.view().agreed() && !ChangesByOthers.isForgotten(s.view(), member);
        if (known || !recorded.contains(member.id()) || member.pod().filter(PodFacts::terminating).isPresent()) {
            return List.of();
        }
        return s.view().all().stream().filter(m -> !m.id().equals(member.id()) && recorded.contains(m.id()))
                .filter(m -> !m.isolated() && !m.failing() && member.row(m.id()).isPresent())
                .filter(m -> m.report().filter(r -> knowsAnother(r, recorded)).isPresent()).toList();
    }

    /** One that was reset and taken into another cluster has its id still. */
    private static boolean knowsAnother(NodeReport report, Set<NodeId> recorded) {
        return report.rows().stream().anyMatch(row -> !row.myself() && recorded.contains(row.id()));
    }

    private static boolean isMeeting(Member via, Member member) {
        return via.report().stream().flatMap(r -> r.rows().stream()).filter(NodeRow::handshake).map(NodeRow::address)
                .anyMatch(a -> a.equals(member.address()) || member.pod().filter(p -> p.at(a.host())).isPresent());
    }

    /** Pods are found again by name; a server that is nobody of the recorded cluster and knows nobody of it must not take a node of it in. */
    private static boolean ofTheCluster(Situation s, Member via) {
        Set<NodeId> recorded = new HashSet<>(s.recorded().map(r -> r.placement().positions().keySet()).orElse(Set.of()));
        // without volumes, a loop of drains gives every other node a new ID too
        s.recorded().ifPresent(r -> recorded.addAll(r.predecessors()));
        return recorded.isEmpty() || recorded.contains(via.id()) || via.report().stream().flatMap(r -> r.rows().stream()).anyMatch(row -> recorded.contains(row.id()));
    }

    /** An address that somebody configured on purpose is left alone. */
    static boolean tellsAnotherAddress(Member member) {
        return announced(member).isEmpty() && !announcedToClients(member) && !own(member).isEmpty() && member.pod().filter(p -> p.at(own(member))).isEmpty();
    }

    /** Where the others are told to reach it: its pod's IP may be hidden from them. */
    static Optional<String> announced(Member member) {
        return setting(member, Setting.ANNOUNCE_IP);
    }

    /** {@code CLUSTER NODES} then shows another address than the servers have of each other, to us too. */
    static boolean announcedToClients(Member member) {
        return Setting.ANNOUNCE_CLIENT_IPS.stream().anyMatch(name -> setting(member, name).isPresent());
    }

    private static Optional<String> setting(Member member, String name) {
        return member.report().flatMap(r -> r.setting(name)).filter(a -> !a.isEmpty());
    }

    /** Of a pod with addresses of both kinds, that of the kind by which the other is known. */
    private static Optional<String> likeThatOf(Member other, Member member) {
        boolean six = other.address().host().contains(":");
        return member.pod().stream().flatMap(p -> p.reach().ips().stream()).filter(ip -> ip.contains(":") == six).findFirst();
    }

    private static String own(Member member) {
        return member.report().map(r -> r.own().address().host()).orElse("");
    }
}
