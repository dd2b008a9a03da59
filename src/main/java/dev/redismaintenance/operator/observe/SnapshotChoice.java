package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.plan.SnapshotUse;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.snapshot.Snapshot;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Which snapshot does this maintenance use?
 *
 * <p>The live snapshot of its pod, once the request is admitted to it ({@link LiveSnapshotIndex}).
 * Otherwise the latest leftover of an earlier activation, for entering only, and only while the node does not
 * serve: else the cluster may have been changed on purpose since. A named snapshot goes before all, for leaving only. One that was made
 * ahead is used only by its name, and outlives the maintenance that was restored from it.
 *
 * @param recorded  the choice
 * @param trouble   why the one to be used cannot be
 */
record SnapshotChoice(Optional<Recorded> recorded, Optional<Trouble> trouble) {

    /**
     * @param live        the snapshot with which the request works
     * @param noted       the snapshot that this resource's progress names
     * @param restored    that progress says that everything is restored
     * @param serves      the node is a primary with slots
     */
    record Claim(String podName, boolean entering, Optional<Snapshot> live, SnapshotUse admission, Optional<String> noted,
            String snapshotName, boolean restored, boolean serves) {
    }

    static SnapshotChoice of(Claim claim, Optional<PodFacts> pod, Optional<NodeId> node, List<Snapshot> all, Optional<Snapshot> named) {
        List<Snapshot> mine = all.stream().filter(s -> isOf(s, claim.podName(), node))
                .sorted(Comparator.comparing((Snapshot s) -> s.placement().map(Placement::takenAt).orElse("")).thenComparing(Snapshot::name)).toList();
        Optional<Snapshot> current = claim.live();
        boolean unmarked = pod.flatMap(PodFacts::mark).isEmpty();
        boolean begun = current.isPresent() || !unmarked || claim.noted().isPresent();

        // all that has been done is its own snapshot, which goes again
        boolean onlyRecorded = named.isEmpty() && current.isPresent() && unmarked && claim.noted().isEmpty();
        if (!claim.entering() && !claim.snapshotName().isEmpty() && begun && !onlyRecorded) {
            boolean lastStep = current.isEmpty() && unmarked && claim.noted().filter(claim.snapshotName()::equals).isPresent();
            boolean gone = named.isEmpty() && current.isEmpty() && unmarked && claim.restored();
            boolean over = gone || lastStep && (named.isEmpty() || named.get().requested() && claim.restored());
            if (over) {
                return new SnapshotChoice(Optional.empty(), Optional.empty());
            }
            if (named.isPresent()) {
                SnapshotChoice choice = use(claim, named.get(), true, current.filter(c -> !c.name().equals(named.get().name())));
                return lastStep && claim.restored() ? choice.restoredTo(node) : choice;
            }
            return new SnapshotChoice(Optional.empty(), Optional.of(new Trouble(Reason.SnapshotMissing, "the ConfigMap "
                            + claim.snapshotName() + " in spec.snapshotName does not exist. List the snapshots of the pod with kubectl "
                            + "get configmap -l "
                            + SnapshotMap.POD_LABEL + "=" + SnapshotMap.podLabel(claim.podName()))));
        }
        if (current.isPresent()) {
            return use(claim, current.get(), true, Optional.empty());
        }
        // a leftover that cannot be read is no reason not to take a new one
        Optional<Snapshot> leftover = mine.stream().filter(s -> s.placement().isPresent()).reduce((a, b) -> b)
                .filter(s -> claim.entering() ? begun || !claim.serves() : !unmarked);
        return leftover.map(s -> use(claim, s, !claim.entering(), Optional.empty())).orElse(new SnapshotChoice(Optional.empty(), Optional.empty()));
    }

    /** The same; the pod that was recorded under one name has another now. */
    SnapshotChoice inPod(String was, String is) {
        return was.equals(is) ? this
                : new SnapshotChoice(recorded.map(r -> r.placement().podName().equals(was) ? r.inPod(is) : r), trouble);
    }

    private static boolean isOf(Snapshot s, String podName, Optional<NodeId> node) {
        return s.podLabel().equals(SnapshotMap.podLabel(podName)) || node.filter(n -> n.value().equals(s.nodeLabel())).isPresent();
    }

    private static SnapshotChoice use(Claim claim, Snapshot s, boolean thisActivation, Optional<Snapshot> superseded) {
        if (s.placement().isEmpty()) {
            return new SnapshotChoice(Optional.empty(), Optional.of(new Trouble(Reason.SnapshotUnusable, "the ConfigMap " + s.name()
                    + " cannot be read as a snapshot: " + s.problem().orElse("") + ". Correct it, name another one in snapshotName, or "
                    + "set skipShardsRestore: true")));
        }
        // what was changed is what the activation's own snapshot recorded, whichever the placement comes from
        Placement placement = superseded.map(own -> asNoted(s.placement().get(), own)).orElse(s.placement().get());
        return new SnapshotChoice(Optional.of(new Recorded(s.name(), placement, superseded.map(Snapshot::loans).orElse(s.loans()), thisActivation,
                superseded.map(Snapshot::name), superseded.map(Snapshot::transfers).orElse(s.transfers()),
                superseded.map(Snapshot::predecessors).orElse(s.predecessors()), s.requested(), claim.admission())), Optional.empty());
    }

    /** What noted that the node has another id now is gone already: it was deleted after everything was restored to the node that is there. */
    private SnapshotChoice restoredTo(Optional<NodeId> node) {
        return new SnapshotChoice(recorded.map(r -> node.filter(n -> !n.equals(r.placement().node())).map(r::succeededBy).orElse(r)), trouble);
    }

    /** A node that lost its disk has another id now, also where a snapshot from before it names it. */
    private static Placement asNoted(Placement p, Snapshot noted) {
        Placement own = noted.placement().orElseThrow();
        return withSettings(noted.predecessors().contains(p.node()) ? p.succeededBy(own.node()) : p, own);
    }

    private static Placement withSettings(Placement p, Placement own) {
        Map<NodeId, Map<String, String>> settings = new HashMap<>(p.settings());
        settings.putAll(own.settings());
        return p.withSettings(settings);
    }
}
