package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.MoveStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Peer;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Which other NodeMaintenances concern this cluster, and how far is each? */
final class Peers {
    private static final Comparator<NodeMaintenance> OLDEST_FIRST = Comparator
            .comparing((NodeMaintenance m) -> Optional.ofNullable(m.getMetadata().getCreationTimestamp()).orElse(""))
            .thenComparing(m -> m.getMetadata().getUid());

    private Peers() {
    }

    static List<Peer> of(NodeMaintenance self, List<NodeMaintenance> all, List<PodFacts> pods, List<Snapshot> snapshots, ClusterView view) {
        Stream<Peer> named = all.stream().filter(m -> !m.getMetadata().getUid().equals(self.getMetadata().getUid()))
                .filter(m -> !Intent.hasNodeName(m)).map(m -> peer(self, m, all, pods, snapshots, view));
        return Stream.concat(named, toCome(self, all, pods, view)).filter(p -> concerns(p, self, pods, view)).toList();
    }

    /** Pods on a Kubernetes Node that is asked for as a whole, whose turn has not come. */
    private static Stream<Peer> toCome(NodeMaintenance self, List<NodeMaintenance> all, List<PodFacts> pods, ClusterView view) {
        return all.stream().filter(m -> Intent.hasNodeName(m) && Reported.holds(m) && !Children.ownedBy(self, m)).flatMap(m -> {
            Set<String> begun = Children.of(m, all).stream().map(child -> child.getSpec().getPodName()).collect(Collectors.toSet());
            return pods.stream().filter(p -> p.kubernetesNode().filter(m.getSpec().getNodeName()::equals).isPresent() && !begun.contains(p.name()))
                    .filter(p -> !p.name().equals(self.getSpec().getPodName()))
                    .map(p -> new Peer(m.getMetadata().getName(), p.name(), view.ofPod(p.name()).map(Member::id), Optional.empty(),
                    Peer.Is.of(Map.of(Peer.Is.WANTING, true, Peer.Is.EARLIER, earlier(m, self, all), Peer.Is.SETTLED, settled(m)))));
        });
    }

    /** One that was made for another is as old as that. Of two that were made for the same, the one that went last comes back first. */
    private static boolean earlier(NodeMaintenance m, NodeMaintenance self, List<NodeMaintenance> all) {
        int order = OLDEST_FIRST.compare(Children.owner(m, all).orElse(m), Children.owner(self, all).orElse(self));
        return order == 0 ? Children.turn(m) > Children.turn(self) : order < 0;
    }

    private static boolean concerns(Peer peer, NodeMaintenance self, List<PodFacts> pods, ClusterView view) {
        return peer.podName().equals(self.getSpec().getPodName()) || peer.node().flatMap(view::member).isPresent();
    }

    private static Peer peer(NodeMaintenance self, NodeMaintenance m, List<NodeMaintenance> all, List<PodFacts> pods, List<Snapshot> snapshots, ClusterView view) {
        String podName = m.getSpec().getPodName();
        Optional<Placement> taken = snapshots.stream().flatMap(s -> s.placement().stream())
                .filter(p -> p.activation().equals(m.getMetadata().getUid())).findFirst();
        Optional<NodeId> node = view.ofPod(podName).map(Member::id).or(() -> taken.map(Placement::node));
        boolean marked = pods.stream().filter(p -> p.name().equals(podName)).anyMatch(p -> p.mark().isPresent());
        // whoever shares our pod is part of the same activation and is not waited for
        boolean samePod = podName.equals(self.getSpec().getPodName());
        boolean leaves = leaves(m);
        boolean skips = m.getSpec().isSkipShardsRestore();
        Optional<NodeMaintenance> whole = Children.owner(m, all);
        // of a whole Kubernetes Node one pod goes after the other; everybody else waits until all of them are through
        boolean settled = settled(m) && whole.filter(o -> !settled(o) && waitsForAllPods(self, o, all)).isEmpty();
        Set<Peer.Is> is = Peer.Is.of(Map.of(
                Peer.Is.WANTING, Reported.holds(m),
                Peer.Is.EARLIER, earlier(m, self, all),
                Peer.Is.BEGUN, !samePod && (marked || taken.isPresent()),
                Peer.Is.SETTLED, samePod || settled,
                Peer.Is.RESTORING, leaves && Reported.notedBegun(m) && !skips,
                Peer.Is.OPENING, samePod && leaves && skips,
                Peer.Is.RELEASED, released(m) && whole.filter(o -> !Intent.wants(o)).isEmpty()));
        // a snapshot may be another maintenance's, or be taken after the pod has moved; nodeName cannot change
        Optional<String> machine = whole.map(o -> o.getSpec().getNodeName()).or(() -> taken.flatMap(Placement::machine));
        return new Peer(m.getMetadata().getName(), podName, node, machine, is);
    }

    /** Of two maintenances of one Kubernetes Node, only the younger waits: both may have begun, and would wait for each other for ever. */
    private static boolean waitsForAllPods(NodeMaintenance self, NodeMaintenance other, List<NodeMaintenance> all) {
        return Children.owner(self, all).filter(own -> own.getSpec().getNodeName().equals(other.getSpec().getNodeName()))
                .map(own -> OLDEST_FIRST.compare(other, own) < 0).orElse(true);
    }

    /** It says that the machine may be serviced, whichever spec it says that of: somebody may have read it. */
    private static boolean released(NodeMaintenance m) {
        return Intent.wants(m) && ConditionList.find(m, ConditionType.Ready)
                .filter(c -> c.getStatus() == ConditionStatus.True && c.getReason().equals(Reason.InMaintenance.name())).isPresent();
    }

    private static boolean leaves(NodeMaintenance m) {
        return m.getStatus() != null && !Intent.wants(m) && !Intent.dryRun(m)
                && Stream.of(ConditionType.Stalled, ConditionType.Restored).noneMatch(type -> Reported.is(m, type));
    }

    /** It has reached what it asked for, or waits for a person, or for the others on its machine. */
    private static boolean settled(NodeMaintenance m) {
        return Reported.settled(m) || Reported.answered(m) && (Reported.is(m, ConditionType.Stalled) || rehearsed(m)
                || Reported.hasLeft(m) || Reported.awaitsUpdate(m));
    }

    /** Nothing is done for a dry run until a person asks for it in truth; one that was made in the middle of a move lets that stop first. */
    private static boolean rehearsed(NodeMaintenance m) {
        boolean moving = Optional.ofNullable(m.getStatus().getMove()).map(MoveStatus::getTotalBytes).isPresent();
        return Intent.dryRun(m) && !moving;
    }
}
