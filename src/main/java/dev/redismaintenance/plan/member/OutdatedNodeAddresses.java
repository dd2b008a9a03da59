package dev.redismaintenance.plan.member;

import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Optional;

/**
 * Corrects outdated addresses between a replica and the other nodes before the replica is promoted. Servers that
 * restart together find the rest of the cluster at once, but find each other only after 6 to 21 seconds. If one of
 * these servers is promoted meanwhile, the other restarted servers send clients to its old address and report it as
 * failed (measured on Valkey 9.1). One {@code CLUSTER MEET} corrects the addresses on both sides.
 */
public final class OutdatedNodeAddresses {
    private OutdatedNodeAddresses() {}

    /**
     * Returns the {@code CLUSTER MEET} that has to precede the promotion of the replica. The promotion then waits for
     * the handshake, because the nodes' views of the cluster differ until the handshake ends.
     */
    public static Optional<Decision> correct(Situation s, Member replica) {
        return s.begun() ? before(s, replica) : Optional.empty();
    }

    /**
     * Returns the {@code CLUSTER MEET} that has to precede a failover, also if the failover belongs to no maintenance.
     */
    public static Optional<Decision> before(Situation s, Member replica) {
        if (!s.view().agreed() || address(s, replica).isEmpty()) {
            return Optional.empty();
        }
        List<Step.Meet> meetings = s.view().all().stream()
                .filter(other -> !other.id().equals(replica.id()) && (misses(other, replica) || misses(replica, other)))
                .flatMap(other -> address(s, other).map(host -> meeting(replica, other, host)).stream())
                .toList();
        if (meetings.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(Decisions.act(
                new Step.MeetAll(meetings),
                Reason.ReportingAddress,
                replica.name() + " and " + Plural.of(meetings.size(), "other node")
                        + " have restarted, and lack each other's new addresses; running CLUSTER MEET on "
                        + replica.name()));
    }

    /**
     * Returns the IP address of the node's pod, if a primary knows the node at that address. Returns empty for a node
     * with an announced or translated address, which cannot be compared with the pod's address.
     */
    private static Optional<String> address(Situation s, Member node) {
        boolean comparable = node.reachable()
                && !node.isolated()
                && Membership.announced(node).isEmpty()
                && !Membership.announcedToClients(node);
        return node.pod()
                .filter(pod -> comparable && !pod.terminating())
                .flatMap(pod -> s.view()
                        .voters()
                        .flatMap(voter -> voter.row(node.id()).stream())
                        .map(row -> row.address().host())
                        .filter(pod::at)
                        .findFirst());
    }

    private static boolean misses(Member seeker, Member sought) {
        return seeker.row(sought.id())
                .flatMap(row -> sought.pod().filter(pod -> !pod.at(row.address().host())))
                .isPresent();
    }

    private static Step.Meet meeting(Member via, Member other, String host) {
        NodeRow own = other.report().orElseThrow().own();
        return new Step.Meet(via.id(), other.id(), host, own.address().port(), own.busPort());
    }
}
