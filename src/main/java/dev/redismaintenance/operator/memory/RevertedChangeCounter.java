package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.resource.MaintenanceIntent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.RememberedFacts.Reverted;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Counts how often another program reverts the changes of one maintenance. The Redis operator that manages a cluster
 * may reapply its settings and labels every few seconds, give slots back to an emptied primary, or attach a detached
 * replica. A single observation cannot tell the first revert from the hundredth, and each repetition can copy a whole
 * shard. A change is therefore made again after its first revert, but not after its second revert.
 *
 * <p>A change of the resource's spec resets all counts. A restart of the server or the pod resets the counts for the
 * setting and the label.
 */
public final class RevertedChangeCounter {
    private static final Duration WITHIN = Duration.ofMinutes(10);
    private static final int ROUNDS = 2;
    private static final String SETTING = Setting.ALLOW_REPLICA_MIGRATION;

    private Optional<RoleCounts> roles = Optional.empty();
    private Optional<SettingAndLabelCounts> marks = Optional.empty();
    private volatile Reverted last = Reverted.NOTHING;

    /** Counts how often one change was found reverted. */
    private static final class Counter {
        private final List<Instant> times = new ArrayList<>();
        private boolean wasInPlace;

        void observe(boolean inPlace, boolean reverted, Instant now) {
            if (wasInPlace && reverted) {
                count(now);
            }
            wasInPlace = inPlace;
        }

        void count(Instant now) {
            times.removeIf(at -> !at.plus(WITHIN).isAfter(now));
            times.add(now);
        }

        boolean tooOften() {
            return times.size() >= ROUNDS;
        }
    }

    /**
     * Counts how often one node has been given slots again or attached as a replica, during one generation of the
     * resource.
     */
    private static final class RoleCounts {
        private final List<Object> key;
        private final Optional<NodeId> node;
        private final Counter refilled = new Counter();
        private final Counter attached = new Counter();
        private SlotRanges owned;
        private SlotRanges movedAway = SlotRanges.NONE;
        private SlotRanges expected = SlotRanges.NONE;
        /**
         * Whether another program is moving slots back to the node. This can last for several observations and counts
         * once. The flag is cleared when slots move off the node again.
         */
        private boolean refilling;

        RoleCounts(List<Object> key, NodeMaintenance resource, Situation s, Instant now) {
            this.key = key;
            this.node = s.node();
            this.owned = s.target().map(RevertedChangeCounter::claimedBy).orElse(SlotRanges.NONE);
            // The counts are lost when the operator restarts. If the NodeMaintenance says that another program keeps
            // undoing its changes, start at the limit, so that the operator does not move the slots again.
            if (MaintenanceRequest.of(resource).isStalledBy(Reason.UndoneByOthers) && !s.awaitsPause()) {
                refilled.times.addAll(Collections.nCopies(ROUNDS, now));
            }
        }

        void observe(Member target, Instant now) {
            SlotRanges claimed = claimedBy(target);
            SlotRanges given = given(owned, movedAway, claimed, target.slots());
            refilling &= owned.minus(claimed).isEmpty();
            owned = claimed;
            movedAway = movedAway.minus(given);
            if (!refilling && !given.minus(expected).isEmpty()) {
                refilled.count(now);
                refilling = true;
            }
            expected = expected.minus(given);
            boolean replica = target.role() == Role.REPLICA;
            attached.observe(!replica && !target.isolated(), replica, now);
        }
    }

    private static SlotRanges claimedBy(Member node) {
        return node.report().map(report -> report.own().slots()).orElse(node.slots());
    }

    /**
     * Returns the slots that a node has received since the operator last looked, to detect a program that gives slots
     * back. Only slots that the node itself claims are included. The other nodes can lag behind during a migration, and
     * still list slots for it that have already moved away.
     */
    static SlotRanges given(SlotRanges claimedBefore, SlotRanges movedAway, SlotRanges claimed, SlotRanges inView) {
        return claimed.minus(claimedBefore).plus(claimed.common(inView).common(movedAway));
    }

    /**
     * Counts how often another program has reset a server setting or removed the pod's maintenance label. The counts
     * start again when the server, the pod or the spec of the NodeMaintenance changes.
     */
    private record SettingAndLabelCounts(List<Object> key, Counter setting, Counter label) {}

    public Reverted observe(NodeMaintenance resource, Situation s, Instant now) {
        last = count(resource, s, now);
        return last;
    }

    /** Returns the result of the last observation. Any thread may ask. */
    public Reverted last() {
        return last;
    }

    private Reverted count(NodeMaintenance resource, Situation s, Instant now) {
        if (!MaintenanceIntent.wants(resource) || MaintenanceIntent.dryRun(resource) || !s.begun() || s.hasLeft()) {
            roles = Optional.empty();
            marks = Optional.empty();
            return Reverted.NOTHING;
        }
        Long generation = resource.getMetadata().getGeneration();
        // The node ID is part of the key. A node that has lost its disk has a new ID, and this operator itself attaches
        // that node, which must not count as a revert.
        List<Object> key = List.of(generation, s.node());
        RoleCounts known = roles.filter(r -> r.key.equals(key)).orElseGet(() -> new RoleCounts(key, resource, s, now));
        roles = Optional.of(known);
        Optional<Member> target = s.target().filter(Member::reachable);
        target.ifPresent(member -> known.observe(member, now));
        marks = target.flatMap(Member::report)
                .flatMap(report -> s.pod().map(pod -> observe(generation, report, pod, now)));
        return new Reverted(
                marks.filter(m -> m.setting().tooOften()).isPresent() ? Set.of(SETTING) : Set.of(),
                marks.filter(m -> m.label().tooOften() && !m.label().wasInPlace).isPresent(),
                known.refilled.tooOften() && target.filter(Member::voter).isPresent(),
                known.attached.tooOften());
    }

    private SettingAndLabelCounts observe(Long generation, NodeReport report, PodFacts pod, Instant now) {
        List<Object> key = List.of(generation, report.runId(), pod.uid());
        SettingAndLabelCounts known = marks.filter(m -> m.key().equals(key))
                .orElseGet(() -> new SettingAndLabelCounts(key, new Counter(), new Counter()));
        boolean set = report.setting(SETTING).equals(Optional.of(Setting.given(SETTING)));
        known.setting().observe(set, !set, now);
        known.label().observe(pod.closed(), !pod.closed(), now);
        return known;
    }

    /**
     * Records the slots that this operator itself is about to give to the node, so that their arrival is not blamed on
     * another program. For example, the source of a migration restarts from an older data file, and begins to import
     * each slot of which it finds keys ({@code verifyClusterConfigWithData} in Redis). The operator completes that
     * import before it moves the slot away again.
     */
    public void expect(Step step) {
        List<Transfer> transfers = List.of();
        if (step instanceof Step.MoveSlots move) {
            transfers = move.transfers();
        } else if (step instanceof Step.Adopt adopt) {
            transfers = adopt.transfers().stream()
                    .flatMap(t -> Stream.of(t, new Transfer(t.to(), t.from(), t.slots())))
                    .toList();
        }
        for (Transfer transfer : transfers) {
            roles.filter(r -> r.node.equals(Optional.of(transfer.to())))
                    .ifPresent(r -> r.expected = r.expected.plus(transfer.slots()));
        }
    }

    /**
     * Records the slots that this operator has moved off the node. Another program may move them back before the next
     * observation, which would then see no change.
     */
    public void moved(Transfer transfer) {
        roles.filter(r -> r.node.equals(Optional.of(transfer.from()))).ifPresent(r -> {
            r.movedAway = r.movedAway.plus(transfer.slots());
            r.refilling = false;
        });
    }
}
