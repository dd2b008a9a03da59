package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceStatus;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * At the moment at which a maintenance says for the first time that its node is restored: is it, and is told what is otherwise than recorded?
 *
 * <ol>
 * <li>Of every recorded node that is up: it differs if and only if the message names it, whatever the finding. What another maintenance has taken it gives
 *     back: that is not named.</li>
 * <li>The node itself never differs by less than it had: it is a primary with all its slots again, or a replica of the same primary or of whoever has its shard (or, promoted
 *     meanwhile, has it itself), also where it was primary in the place of one that has its shard again, or stands in for another maintenance. Slots of other maintenances (guests) are theirs to give back.
 *     Slots that a person has moved stay where they are.</li>
 * <li>A spare that was lent is home, unless it was promoted with nobody to pass the role on to, or has no home any more.</li>
 * </ol>
 * What is left in place because a person skipped the restoring is only told. While the servers differ in what they say, or one is
 * down, nobody can say of it.
 */
final class Restoration {
    private static final Pattern CLAUSE = Pattern.compile("(cache-\\d+) (?:was (?:primary|replica) |is no longer a member)");
    private final World world;
    private final InMemoryCluster cluster;
    private List<Snapshot> snapshotsBefore = List.of();

    Restoration(World world) {
        this.world = world;
        this.cluster = world.cluster;
    }

    void turnBegins() {
        snapshotsBefore = world.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE);
    }

    static Optional<Condition> said(List<Condition> conditions) {
        return ConditionList.find(conditions, ConditionType.Restored).filter(c -> c.getStatus() == ConditionStatus.True);
    }

    /** @param resource as it was before the status was written */
    void check(NodeMaintenance resource, NodeMaintenanceStatus status, String who) {
        Optional<Condition> said = said(status.getConditions());
        boolean before = ConditionList.find(resource, ConditionType.Restored).filter(c -> c.getStatus() == ConditionStatus.True).isPresent();
        boolean unknown = said.filter(c -> c.getMessage().contains("the shards are unknown") || Condition.isCut(c.getMessage())).isPresent();
        if (said.isEmpty() || before || unknown || status.getSnapshot() == null || !cluster.agreed()) {
            return;
        }
        Optional<Snapshot> snapshot = world.kubernetes.snapshot(InMemoryKubernetes.NAMESPACE, status.getSnapshot().getName());
        if (snapshot.flatMap(Snapshot::placement).isEmpty()) {
            return;
        }
        Placement placement = snapshot.get().placement().get();
        differences(placement, said.get(), who);
        if (!said.get().getReason().equals(Finding.LeftInPlace.name())) {
            own(placement, said.get(), who);
            snapshot.get().loans().forEach(loan -> home(loan, placement, who));
        }
    }

    private void differences(Placement placement, Condition said, String who) {
        Set<String> told = CLAUSE.matcher(said.getMessage()).results().map(r -> r.group(1)).collect(Collectors.toCollection(TreeSet::new));
        require(told.isEmpty() || !said.getReason().equals(Finding.AsRecorded.name()), who + "as recorded, and it says: " + said.getMessage());
        for (Position was : placement.positions().values()) {
            // a primary that had failed before its maintenance rejoins its shard by itself, and its record is only hearsay
            if (placement.wasDown() && was.id().equals(placement.node()) && was.role() == Role.PRIMARY) {
                continue;
            }
            pod(was.id()).filter(pod -> cluster.role(pod) == Role.PRIMARY || cluster.primaryOf(pod).isPresent()).ifPresent(pod -> {
                Position later = placement.afterwards().getOrDefault(was.id(), was);
                boolean differs = differs(pod, was, placement) && differs(pod, later, placement);
                boolean detached = was.id().equals(placement.node()) && cluster.role(pod) == Role.PRIMARY && cluster.slots(pod).isEmpty();
                boolean taken = lentByOthers(placement, was.id()) || awayForOthers(placement, was.id())
                        || (!detached && was.primary().filter(p -> awayForOthers(placement, p)).isPresent());
                boolean optional = (taken && (endsToo(placement, was) || said.getReason().equals(Finding.LeftInPlace.name())))
                        || endedInThisTurn(placement, was) || (!taken && primaryIsBack(placement, later));
                require((differs && !taken) == told.contains(pod) || (differs && optional),
                        who + pod + " was " + was + " and is " + is(pod) + ", and it says: " + said.getMessage());
            });
        }
    }

    /** A primary that has its shard again answers for its replicas until its own maintenance ends. */
    private boolean primaryIsBack(Placement placement, Position later) {
        return later.primary().filter(id -> awayForOthers(placement, id)).flatMap(this::pod).filter(pod -> !cluster.slots(pod).isEmpty())
                .isPresent() && !later.id().equals(placement.node());
    }

    /** A maintenance that says it is restored gives nothing more back, although its snapshot goes only later in the same pass. */
    private boolean endsToo(Placement placement, Position was) {
        Set<String> restored = world.kubernetes.maintenances(InMemoryKubernetes.NAMESPACE).stream()
                .filter(m -> m.getStatus() != null && said(m.getStatus().getConditions()).isPresent())
                .map(m -> m.getSpec().getPodName()).collect(Collectors.toSet());
        return others(placement).anyMatch(s -> restored.contains(s.placement().orElseThrow().podName()) && takes(s, was));
    }

    /** All statuses of a pass come from one look, and that look still had the snapshot that another maintenance has deleted since. */
    private boolean endedInThisTurn(Placement placement, Position was) {
        List<NodeId> recorded = world.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE).stream().flatMap(s -> s.placement().stream())
                .map(Placement::node).toList();
        return snapshotsBefore.stream()
                .filter(s -> s.placement().filter(p -> !p.node().equals(placement.node()) && !recorded.contains(p.node())).isPresent())
                .anyMatch(s -> takes(s, was));
    }

    /** A maintenance answers for its own node, for the replicas of that node, and for the spares that it has borrowed. */
    private static boolean takes(Snapshot snapshot, Position was) {
        Placement other = snapshot.placement().orElseThrow();
        return other.podName().equals(was.podName()) || was.primary().equals(Optional.of(other.node()))
                || snapshot.loans().stream().anyMatch(loan -> loan.spare().equals(was.id()));
    }

    private boolean differs(String pod, Position was, Placement placement) {
        SlotRanges guests = guests(placement);
        return cluster.role(pod) != was.role() || !cluster.slots(pod).minus(guests).equals(was.slots().minus(guests))
                || !hasRecordedPrimary(pod, was, placement);
    }

    /** A primary that has lost its disk has a new ID in the same pod. That is no difference for its replicas. */
    private boolean hasRecordedPrimary(String pod, Position was, Placement placement) {
        Optional<String> primary = cluster.primaryOf(pod);
        Optional<String> recordedPod = was.primary().map(placement.positions()::get).map(Position::podName);
        return primary.map(cluster::id).equals(was.primary()) || (primary.isPresent() && primary.equals(recordedPod));
    }

    private boolean awayForOthers(Placement placement, NodeId node) {
        // by its pod, because a node that has lost its disk has another ID in its own snapshot
        Optional<String> itsPod = Optional.ofNullable(placement.positions().get(node)).map(Position::podName);
        return !node.equals(placement.node()) && (others(placement).map(s -> s.placement().orElseThrow())
                .anyMatch(p -> p.node().equals(node) || itsPod.equals(Optional.of(p.podName()))) || world.pods.marks().keySet().stream()
                .anyMatch(pod -> cluster.id(pod).equals(node)));
    }

    /** Also where nobody says anything of it any more. */
    void own(Placement placement, Condition said, String who) {
        Position then = placement.own();
        Position later = placement.afterwards().getOrDefault(then.id(), then);
        // in the place of one that has its shard again: it follows that one, or has nothing, as before it was lent
        Stream<String> heirs = later.role() == Role.PRIMARY && later.slots().isEmpty() ? world.topology.pods().stream() : later.primary()
        .flatMap(this::pod).stream();
        Position was = heirs.anyMatch(p -> !cluster.id(p).equals(then.id()) && then.slots().minus(cluster.slots(p)).isEmpty()) ? later
                : then;
        SlotRanges guests = guests(placement);
        Optional<String> up = pod(was.id());
        if (up.isEmpty() || !cluster.agreed()) {
            return;
        }
        String pod = up.get();
        // it had the shard only as the spare of another maintenance, which has taken it home
        boolean home = later.primary().isPresent() && later.primary().equals(cluster.primaryOf(pod).map(cluster::id));
        if (home && !placement.shardSlots(later.primary().get()).equals(placement.shardSlots(then.id()))) {
            return;
        }
        SlotRanges shard = placement.shardSlots(was.id()).minus(guests).minus(cluster.movedByPerson());
        if (was.role() == Role.PRIMARY && cluster.primaryOf(pod).isPresent() && rolesWereChosen(placement, said)) {
            require(shard.minus(cluster.slots(cluster.primaryOf(pod).get())).isEmpty(), who + pod + " has left its shard: " + is(pod));
        } else if (was.role() == Role.PRIMARY && !was.slots().isEmpty()) {
            require(cluster.role(pod) == Role.PRIMARY && shard.minus(cluster.slots(pod)).isEmpty(), who + pod + " was " + was + " and is " + is(pod));
        } else if (was.role() == Role.REPLICA && !shard.isEmpty() && (cluster.primaryOf(pod).isEmpty() || !lentByOthers(placement, was.id()))) {
            Optional<NodeId> primary = cluster.primaryOf(pod).filter(p -> !cluster.slots(p).isEmpty()).map(cluster::id);
            boolean follows = was.primary().equals(primary) || (primary.isPresent() && then.primary().equals(primary));
            require(follows || shard.minus(cluster.slots(cluster.primaryOf(pod).orElse(pod))).isEmpty(),
                    who + pod + " was a replica of " + shard + " and is " + is(pod));
        }
    }

    /** A primary may stay a replica of its shard if pods have moved to other workers, and the status gives that reason. */
    private boolean rolesWereChosen(Placement placement, Condition said) {
        return said.getMessage().contains("the roles differ so that")
                && placement.withoutMaintenances().values().stream()
                .anyMatch(was -> !was.podName().isEmpty()
                        && !was.kubernetesNode().equals(Optional.of(world.pods.machineOf(was.podName()))));
    }

    private void home(Loan loan, Placement placement, String who) {
        Optional<String> spare = pod(loan.spare()).filter(pod -> cluster.slots(pod).isEmpty() && !lentByOthers(placement, loan.spare()))
                .filter(pod -> !migratedAway(pod, placement));
        SlotRanges shard = loan.former().map(placement::shardSlots).orElse(SlotRanges.NONE).minus(guests(placement));
        List<String> owners = world.topology.pods().stream().filter(p -> cluster.slots(p).intersects(shard)).toList();
        spare.filter(pod -> loan.former().isEmpty()).ifPresent(pod -> require(cluster.role(pod) == Role.PRIMARY, who + pod + " was lent and still is " + is(pod)));
        spare.filter(pod -> owners.size() == 1).ifPresent(pod -> require(cluster.primaryOf(pod).equals(Optional.of(owners.get(0))),
                who + pod + " was lent by the shard of " + owners + " and is " + is(pod)));
    }

    /** The servers give a spare without its pin to a shard that has lost its replicas. It stays there, as a reported difference. */
    private boolean migratedAway(String pod, Placement placement) {
        SlotRanges shard = placement.shardSlots(placement.node());
        return cluster.hasMigrated(pod) && cluster.primaryOf(pod).filter(primary -> !cluster.slots(primary).intersects(shard)).isPresent();
    }

    private boolean lentByOthers(Placement placement, NodeId spare) {
        return others(placement).flatMap(s -> s.loans().stream()).anyMatch(l -> l.spare().equals(spare));
    }

    private SlotRanges guests(Placement placement) {
        return others(placement).flatMap(s -> s.guests().stream()).map(Transfer::slots).reduce(SlotRanges.NONE, SlotRanges::plus);
    }

    private Stream<Snapshot> others(Placement placement) {
        return world.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE).stream().filter(s -> s.placement().filter(p -> !p.podName().equals(placement.podName())).isPresent());
    }

    private Optional<String> pod(NodeId id) {
        return world.topology.pods().stream().filter(p -> cluster.id(p).equals(id) && cluster.up(p)).findFirst();
    }

    private String is(String pod) {
        return cluster.role(pod) + cluster.primaryOf(pod).map(p -> " of " + p).orElse("") + " [" + cluster.slots(pod) + "]";
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
