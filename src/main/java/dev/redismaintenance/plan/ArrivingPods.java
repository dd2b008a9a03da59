package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Peer;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the pods that other maintenances have sent to another worker, and that are no copy of their shard again yet. A drain that follows
 * another one meets them for a few seconds. Its maintenance waits for them, instead of being refused or moving slots.
 */
public record ArrivingPods(Situation s) {

    /** The refusals that a starting pod causes. */
    private static final Set<Reason> PASSING = Set.of(
            Reason.GateRefused,
            Reason.PodNotFound,
            Reason.PodNotRunning,
            Reason.NodeUnreachable,
            Reason.NotAClusterMember);

    /** Returns the maintenance of a pod that may soon be a replica of this primary. The wait for an absent server has its usual limit. */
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

    /** Turns a refusal that passes by itself into a wait. That counts as stalled if it lasts. */
    public Decision awaitInstead(Decision decided) {
        if (s.automatic().isEmpty() || !(decided instanceof Decision.Refuse) || !PASSING.contains(decided.reason())) {
            return decided;
        }
        boolean ownPodHasMoved = s.subject().recordedByOthers() || s.visits();
        if (!s.view().agreed() && (ownPodHasMoved || s.peers().stream().anyMatch(Peer::begun))) {
            return new Decision.Wait(Reason.WaitingForViews, decided.message(), decided.gates());
        }
        return exist() || (ownPodHasMoved && s.trouble().isPresent())
                ? new Decision.Wait(Reason.WaitingForPod, decided.message(), decided.gates())
                : decided;
    }

    private boolean isArriving(Peer peer) {
        boolean hasLeft = peer.is(Peer.Is.AWAY) || peer.is(Peer.Is.HOMEWARD) || (peer.begun() && !peer.wants());
        // a pod that a local volume binds to a released worker does not start before that is back
        boolean bound = peer.released() && member(peer).flatMap(Member::machine).isEmpty();
        return s.automatic()
                .filter(request -> hasLeft && !bound)
                .filter(request ->
                        peer.node().filter(request.awaited()::contains).isPresent() || peer.is(Peer.Is.REJOINING))
                .isPresent();
    }

    private Optional<Member> member(Peer peer) {
        return peer.node().flatMap(s.view()::member);
    }
}
