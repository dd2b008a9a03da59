package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the pods that other maintenances have moved to another worker, and that are not yet working copies of their
 * shards again. When one drain follows another, the second drain finds such pods for a few seconds. The maintenance of
 * the second drain then waits for these pods, instead of being refused or moving slots.
 */
public record ArrivingPods(Situation s) {

    /** The reasons for which a maintenance can be refused merely because a pod of the cluster is still starting. */
    private static final Set<Reason> TEMPORARY_REFUSALS = Set.of(
            Reason.GateRefused,
            Reason.PodNotFound,
            Reason.PodNotRunning,
            Reason.NodeUnreachable,
            Reason.NotAClusterMember);

    /**
     * Returns another maintenance whose pod is just starting after a move, and may soon be a replica of this primary.
     * The primary's maintenance waits for that pod, with the same time limit as for any replica that is down.
     */
    public Optional<Peer> toShardOf(Member primary) {
        return s.peers().stream()
                .filter(peer -> isArriving(peer) && !peer.node().equals(Optional.of(primary.id())))
                .filter(peer -> member(peer)
                        .flatMap(node -> s.view().primaryOf(node.id()))
                        .filter(other -> other.voter() && !other.id().equals(primary.id()))
                        .isEmpty())
                .findFirst();
    }

    public boolean exist() {
        return s.peers().stream().anyMatch(this::isArriving);
    }

    /**
     * Turns the refusal of an automatic maintenance into a wait if the cause will pass, for example because a pod that
     * has just moved is still joining the cluster. If the wait lasts too long, the maintenance is reported as stalled.
     */
    public Decision awaitInstead(Decision decided) {
        if (s.automatic().isEmpty()
                || !(decided instanceof Decision.Refuse)
                || !TEMPORARY_REFUSALS.contains(decided.reason())) {
            return decided;
        }
        boolean ownPodHasMoved = s.subject().recordedByOthers() || s.visits();
        if (!s.view().agreed() && (ownPodHasMoved || s.peers().stream().anyMatch(Peer::begun))) {
            return new Decision.Wait(Reason.WaitingForViews, MessageText.cause(decided.message()), decided.gates());
        }
        return exist() || (ownPodHasMoved && s.trouble().isPresent())
                ? new Decision.Wait(
                        Reason.WaitingForPod,
                        awaited() + " has just restarted or moved, and has not joined the cluster yet",
                        decided.gates())
                : decided;
    }

    private boolean isArriving(Peer peer) {
        boolean hasLeft = peer.is(Peer.Is.AWAY) || peer.is(Peer.Is.HOMEWARD) || (peer.begun() && !peer.wants());
        // Do not wait for a pod that is unscheduled while its worker may be shut down. With a local volume, it cannot
        // start before that worker is back.
        boolean bound = peer.released() && member(peer).flatMap(Member::machine).isEmpty();
        return s.automatic()
                .filter(request ->
                        hasLeft && !bound && peer.node().filter(s::isRemoved).isEmpty())
                .filter(request ->
                        peer.node().filter(request.awaited()::contains).isPresent() || peer.is(Peer.Is.REJOINING))
                .isPresent();
    }

    private String awaited() {
        return s.peers().stream()
                .filter(this::isArriving)
                .findFirst()
                .map(peer -> "pod " + peer.podName())
                .orElse("the pod");
    }

    private Optional<Member> member(Peer peer) {
        return peer.node().flatMap(s.view()::member);
    }
}
