package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the next step while a repair moves one or two replicas to other shards. The planner reads the role of a
 * moving node from that node itself, because the other nodes learn the role seconds later.
 *
 * <p>A disturbance, such as a drain, ends the change as soon as each shard has a replica. If the first node is in sync
 * by then, the second node still moves. Otherwise the first node returns to its former shard.
 */
record ReplicaSwapPlanner(RepairSituation s, PlacementRepairProgress.Change change) {
    /**
     * The operator stores that it will send a command, and then sends it. If the command shows no effect after this
     * time, the operator process must have died in between.
     */
    private static final Duration COMMAND_TIME = Duration.ofSeconds(10);

    private static final Duration REPETITION = Duration.ofSeconds(2);

    /**
     * The time that a full copy may take, plus one second for each {@link #SLOWEST_BYTES_PER_SECOND} of data. A slower
     * copy is assumed to fail again and again.
     */
    private static final Duration COPY_TIME = Duration.ofMinutes(2);

    private static final long SLOWEST_BYTES_PER_SECOND = 2_000_000;

    RepairDecision decide() {
        if (s.view().blind()) {
            return waiting("No server answers");
        }
        Optional<PlacementRepairProgress.Move> second =
                change.second().filter(move -> change.phase() == PlacementRepairProgress.Phase.SECOND_SENT);
        Optional<Member> leaving = second.flatMap(move -> s.view().member(move.node()));
        if (leaving.filter(ReplicaSwapPlanner::isDetached).isPresent()) {
            return attach(leaving.get(), second.get().slot(), change.phase());
        }
        if (leaving.filter(node -> follows(node, second.get().slot())).isPresent()) {
            return end();
        }
        if (leaving.filter(node -> !node.reachable() && !s.view().down(node)).isPresent()) {
            return waiting(leaving.get().name() + " does not answer");
        }
        return s.view().member(change.first().node()).map(this::ofFirst).orElseGet(this::end);
    }

    private RepairDecision ofFirst(Member node) {
        PlacementRepairProgress.Move move = change.first();
        if (!node.reachable()) {
            return node.pod().isEmpty() && isLate() ? end() : waiting(node.name() + " does not answer");
        }
        if (follows(node, move.slot())) {
            return change.second().map(second -> afterFirst(node, second)).orElseGet(this::end);
        }
        boolean atHome = move.home().map(home -> follows(node, home)).orElseGet(() -> isDetached(node));
        if (atHome) {
            return atHome(node);
        }
        if (!isDetached(node)) {
            // the node is in neither its old nor its new shard: an election or a person has given it another role, so
            // the repair leaves it alone
            return end();
        }
        return isCancelled()
                ? attach(node, move.home().orElseThrow(), PlacementRepairProgress.Phase.CANCELLED)
                : attach(node, move.slot(), change.phase());
    }

    private RepairDecision atHome(Member node) {
        if (change.phase() != PlacementRepairProgress.Phase.PREPARED) {
            boolean mayArrive =
                    change.phase() == PlacementRepairProgress.Phase.FIRST_SENT && isWrittenWithin(COMMAND_TIME);
            return mayArrive ? waiting(node.name() + " has not changed its shard yet") : end();
        }
        // no node has moved yet, so give up if the swap is cancelled or its safety checks ran too long ago
        if (isCancelled() || !isWrittenWithin(COMMAND_TIME)) {
            return end();
        }
        Optional<Member> unpinned =
                toPin().filter(ShardChangeRequirements::mayMigrate).findFirst();
        if (unpinned.isPresent()) {
            return set(unpinned.get(), "no", "so that the servers do not move it");
        }
        return attach(node, change.first().slot(), PlacementRepairProgress.Phase.FIRST_SENT);
    }

    /**
     * Decides the next step of a swap once the first node has joined the shard of the second node. The second node
     * moves on to its own new shard when the first node is in sync.
     */
    private RepairDecision afterFirst(Member node, PlacementRepairProgress.Move second) {
        int donor = change.first().slot();
        Optional<Member> leaving = s.view().member(second.node()).filter(other -> follows(other, donor));
        // the time limit applies only after the second node was told to move, because the first node may have been in
        // sync for hours while no operator ran
        boolean goesOn = change.phase() == PlacementRepairProgress.Phase.SECOND_SENT
                ? !isLate()
                : change.phase() != PlacementRepairProgress.Phase.CANCELLED;
        if (goesOn
                && leaving.filter(other -> isSound(other) && canSpare(donor, other) && isSoundCopy(node))
                        .isPresent()) {
            return attach(leaving.get(), second.slot(), PlacementRepairProgress.Phase.SECOND_SENT);
        }
        if (!isCancelled() && leaving.isPresent()) {
            return waiting(node.name() + " copies the shard of "
                    + owner(donor).orElseThrow().name());
        }
        Optional<Integer> home = change.first().home();
        if (home.isPresent() && (!node.inSync() || canSpare(donor, node))) {
            return attach(node, home.get(), PlacementRepairProgress.Phase.CANCELLED);
        }
        return home.isEmpty() || isLate()
                ? end()
                : waiting("The new shard of " + node.name() + " cannot do without it");
    }

    /**
     * Returns whether the shard that owns the slot can do without the leaving replica. The shard must keep its primary
     * and another replica in sync. If the leaving replica is on another worker or in another zone than the primary, the
     * remaining replica must be too.
     */
    private boolean canSpare(int slot, Member leaving) {
        return owner(slot)
                .filter(primary -> isSound(primary)
                        && s.view().replicasOf(primary.id()).stream()
                                .filter(other -> !other.id().equals(leaving.id()) && isSoundCopy(other))
                                .anyMatch(other -> isAsFarAway(other, leaving, primary)))
                .isPresent();
    }

    private boolean isAsFarAway(Member staying, Member leaving, Member primary) {
        return FailureDomain.all(s.view()).stream()
                .allMatch(domain -> !domain.of(staying).equals(domain.of(primary))
                        || domain.of(leaving).equals(domain.of(primary)));
    }

    private static boolean isSoundCopy(Member node) {
        return isSound(node) && node.inSync();
    }

    private static boolean isSound(Member node) {
        return node.available() && !node.pod().orElseThrow().leave().drainable();
    }

    private RepairDecision attach(Member node, int slot, PlacementRepairProgress.Phase phase) {
        Optional<Member> primary = owner(slot).filter(Member::reachable);
        if (primary.isEmpty()) {
            return waiting("The shard that " + node.name() + " joins has no primary that answers");
        }
        if (phase == change.phase() && isWrittenWithin(REPETITION)) {
            return waiting(node.name() + " has not changed its shard yet");
        }
        // the repair gives up after two failed attempts. A swap that a maintenance interrupts has not failed, so its
        // attempt is removed from the record
        boolean cancelledByMaintenance = phase == PlacementRepairProgress.Phase.CANCELLED
                && change.phase() != phase
                && s.busy().isPresent();
        PlacementRepairProgress record = (cancelledByMaintenance ? s.record().withoutLastAttempt() : s.record())
                .with(Optional.of(change.at(phase, s.now())));
        if (node.row(primary.get().id()).isEmpty()) {
            return meet(record, node, primary.get());
        }
        String text = phase == PlacementRepairProgress.Phase.CANCELLED
                ? "Return " + node.name() + " to the shard of " + primary.get().name() + ", because " + cancellation()
                : new PlacementChange.Attachment(node, primary.get()).text();
        return new RepairDecision.Act(
                record, new Step.Replicate(node.id(), primary.get().id()), text);
    }

    /**
     * Introduces the node to its new primary again. The node knows no other node if the operator was interrupted after
     * resetting it, but the primary still has the node's address.
     */
    private RepairDecision meet(PlacementRepairProgress record, Member node, Member primary) {
        return primary.row(node.id())
                .<RepairDecision>map(row -> new RepairDecision.Act(
                        record,
                        new Step.Meet(
                                primary.id(),
                                node.id(),
                                host(node, row),
                                row.address().port(),
                                row.busPort()),
                        "Introduce " + node.name() + " to " + primary.name() + " again"))
                .orElseGet(this::end);
    }

    private static String host(Member node, NodeRow row) {
        return row.linkUp()
                ? row.address().host()
                : node.pod().flatMap(PodFacts::ip).orElse(row.address().host());
    }

    private RepairDecision end() {
        Optional<Member> pinned = toPin().filter(ReplicaSwapPlanner::isPinned).findFirst();
        if (pinned.isPresent()) {
            return set(pinned.get(), "yes", "as it was before");
        }
        Optional<Member> silent = toPin().filter(node -> !node.reachable()
                        && node.pod().filter(PodFacts::running).isPresent())
                .findFirst();
        if (silent.isPresent() && !isLate()) {
            return waiting(silent.get().name() + " does not answer");
        }
        boolean untried = change.phase() == PlacementRepairProgress.Phase.PREPARED;
        PlacementRepairProgress record =
                untried && s.busy().isPresent() ? s.record().withoutLastAttempt() : s.record();
        return new RepairDecision.Act(
                record.with(Optional.empty()), Optional.empty(), "The replicas have their shards");
    }

    private RepairDecision set(Member node, String value, String purpose) {
        return new RepairDecision.Act(
                s.record(),
                new Step.SetSetting(node.id(), Setting.ALLOW_REPLICA_MIGRATION, value),
                "Set " + Setting.ALLOW_REPLICA_MIGRATION + " to " + value + " on " + node.name() + ", " + purpose);
    }

    private Stream<Member> toPin() {
        return change.pinned().stream().flatMap(id -> s.view().member(id).stream());
    }

    private static boolean isPinned(Member node) {
        return node.setting(Setting.ALLOW_REPLICA_MIGRATION).equals(Optional.of("no"));
    }

    private boolean isCancelled() {
        return change.phase() == PlacementRepairProgress.Phase.CANCELLED
                || !s.mayCopy()
                || isLate()
                || ClusterStabilityCheck.disturbance(s).isPresent();
    }

    private String cancellation() {
        if (!s.mayCopy()) {
            return "the annotation no longer allows the repair";
        }
        return ClusterStabilityCheck.disturbance(s)
                .orElse(isLate() ? "its copy takes too long" : "the repair was interrupted");
    }

    private boolean isLate() {
        long bytes = owner(change.first().slot())
                .flatMap(Member::report)
                .map(report -> report.memory().used())
                .orElse(0L);
        return s.now().isAfter(change.since().plus(COPY_TIME).plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND));
    }

    private boolean isWrittenWithin(Duration time) {
        return Duration.between(change.written(), s.now()).abs().compareTo(time) < 0;
    }

    private Optional<Member> owner(int slot) {
        return s.view()
                .voters()
                .filter(primary -> primary.slots().contains(slot))
                .findFirst();
    }

    private boolean follows(Member node, int slot) {
        return node.report()
                .flatMap(report -> report.own().primary())
                .flatMap(s.view()::primaryOf)
                .filter(primary -> primary.slots().contains(slot))
                .isPresent();
    }

    private static boolean isDetached(Member node) {
        return node.report()
                .filter(own ->
                        own.own().role() == Role.PRIMARY && own.own().slots().isEmpty() && own.keys() == 0)
                .isPresent();
    }

    private static RepairDecision waiting(String message) {
        return new RepairDecision.Wait(RepairReason.Repairing, message);
    }

    /** Returns a sentence like "Attach a to the shard of b" for each replica move that is not complete yet. */
    List<String> steps() {
        return attachments().stream()
                .filter(one ->
                        !(one.node().replicaOf(one.primary().id()) && one.node().inSync()))
                .map(PlacementChange.Attachment::text)
                .toList();
    }

    ClusterView viewAfter() {
        ClusterView after = s.view();
        for (PlacementChange.Attachment one : attachments()) {
            after = after.afterReplicate(
                    one.node().id(), Optional.of(one.primary().id()));
        }
        return after;
    }

    private List<PlacementChange.Attachment> attachments() {
        PlacementRepairProgress.Move first = change.first();
        Stream<PlacementRepairProgress.Move> moves = change.phase() == PlacementRepairProgress.Phase.CANCELLED
                ? first
                        .home()
                        .map(home -> new PlacementRepairProgress.Move(first.node(), home, Optional.empty()))
                        .stream()
                : Stream.concat(Stream.of(first), change.second().stream());
        return moves.flatMap(move -> s
                        .view()
                        .member(move.node())
                        .filter(node -> !node.voter())
                        .flatMap(node ->
                                owner(move.slot()).map(primary -> new PlacementChange.Attachment(node, primary)))
                        .stream())
                .toList();
    }
}
