package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.SnapshotStatus;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.PresenceReader;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.operator.resource.StageReader;
import dev.redismaintenance.plan.Presence;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tells which other maintenances of a pod do not share its snapshot. Usually they add up: the first takes the snapshot, and the last
 * restores it. But a pod that has left its worker is an ordinary node. Its next maintenance has to pass the checks of a start, so it takes
 * a snapshot of its own.
 */
record PodSnapshots(
        NodeMaintenance self, List<NodeMaintenance> all, List<Snapshot> snapshots, Map<String, PodFacts> pods) {

    Presence presence(NodeMaintenance m) {
        boolean slotsMoved =
                of(m).filter(snapshot -> !snapshot.transfers().isEmpty()).isPresent();
        return PresenceReader.of(
                m, all, Optional.ofNullable(pods.get(m.getSpec().getPodName())), slotsMoved);
    }

    /** Returns the snapshots that this maintenance may use. */
    List<Snapshot> usable() {
        List<Snapshot> apart =
                all.stream().filter(this::isApart).flatMap(m -> of(m).stream()).toList();
        return snapshots.stream()
                .filter(snapshot ->
                        apart.stream().noneMatch(other -> other.name().equals(snapshot.name())))
                .toList();
    }

    boolean isApart(NodeMaintenance other) {
        if (!self.getSpec().getPodName().equals(other.getSpec().getPodName())
                || uid(self).equals(uid(other))) {
            return false;
        }
        Optional<String> own = of(self).map(Snapshot::name);
        Optional<String> theirs = of(other).map(Snapshot::name);
        if (own.isPresent() && theirs.isPresent()) {
            return !own.equals(theirs);
        }
        return (own.isPresent() && isOrdinary(self)) || (theirs.isPresent() && isOrdinary(other));
    }

    /** Returns whether the status of the other maintenance names the snapshot of this one. */
    boolean isJoinedBy(NodeMaintenance other) {
        return self.getSpec().getPodName().equals(other.getSpec().getPodName())
                && Reported.restoresFrom(other)
                        .flatMap(named -> of(self).filter(own -> own.name().equals(named.getName())))
                        .isPresent();
    }

    /** Returns the snapshot that the maintenance has taken, or else the one that it has joined. One that begins joins that of the mark. */
    Optional<Snapshot> of(NodeMaintenance m) {
        Optional<String> joined = Reported.restoresFrom(m)
                .map(SnapshotStatus::getName)
                .filter(name -> m.getSpec().getSnapshotName().isEmpty())
                .or(() -> Optional.ofNullable(pods.get(m.getSpec().getPodName()))
                        .filter(pod -> Intent.wants(m))
                        .flatMap(PodFacts::mark)
                        .filter(mark -> !isOfPodThatHasLeft(mark, m))
                        .map(Mark::snapshot));
        return snapshots.stream()
                .filter(snapshot -> snapshot.placement()
                        .filter(p -> p.activation().equals(uid(m)))
                        .isPresent())
                .findFirst()
                .or(() -> snapshots.stream()
                        .filter(snapshot -> joined.equals(Optional.of(snapshot.name())))
                        .findFirst());
    }

    /** Returns whether the pod has left the worker of this maintenance, which has not closed it for its return. */
    boolean servesElsewhere(NodeMaintenance m) {
        boolean closed = Optional.ofNullable(pods.get(m.getSpec().getPodName()))
                .filter(pod ->
                        pod.closed() && Children.isMarkedBy(m.getMetadata().getName(), pod))
                .isPresent();
        Presence presence = presence(m);
        return presence == Presence.AWAY || (presence == Presence.GOING_HOME && !closed);
    }

    private boolean isOrdinary(NodeMaintenance m) {
        return servesElsewhere(m)
                || yieldsPod(m)
                || hasLaterSnapshot(m)
                || StageReader.reason(m).equals(Optional.of(Reason.WaitingToReturn));
    }

    /** The snapshots of a pod are restored in reverse order, so a maintenance that joined an earlier one would wait for itself. */
    private boolean hasLaterSnapshot(NodeMaintenance m) {
        Optional<String> own = of(m).map(Snapshot::name);
        return all.stream()
                .filter(later -> m.getSpec().getPodName().equals(later.getSpec().getPodName()))
                .filter(later -> Children.OLDEST_FIRST.compare(m, later) < 0)
                .flatMap(later -> of(later).stream())
                .anyMatch(snapshot -> !own.equals(Optional.of(snapshot.name())));
    }

    private boolean isOfPodThatHasLeft(Mark mark, NodeMaintenance besides) {
        return all.stream()
                .filter(m -> m.getMetadata().getName().equals(mark.owner()) && !uid(m).equals(uid(besides)))
                .anyMatch(this::yieldsPod);
    }

    /** Returns whether the pod has left the worker of this maintenance, which removes its label without waiting for another one. */
    private boolean yieldsPod(NodeMaintenance m) {
        Stage stage = StageReader.of(m);
        return presence(m) != Presence.HERE && !stage.stalled() && stage != Stage.POSTPONED;
    }

    private static String uid(NodeMaintenance m) {
        return m.getMetadata().getUid();
    }
}
