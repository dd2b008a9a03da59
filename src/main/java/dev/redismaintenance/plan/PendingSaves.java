package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.Persistence;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tells which servers still have to save after a slot migration. Without a save, the target would restart with the
 * slots but without their keys. The source would restart with keys that it has given away, and mark their slots as
 * importing ({@code verifyClusterConfigWithData}). All methods are pure functions.
 */
public record PendingSaves(List<PendingSave> all) {
    public static final PendingSaves NONE = new PendingSaves(List.of());

    /** A save that holds nothing is awaited only so long, because its child process could hang. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(5);

    public PendingSaves {
        all = List.copyOf(all);
    }

    /** Keeps the first entry of each node. */
    public static PendingSaves of(Collection<PendingSave> saves) {
        Map<NodeId, PendingSave> byNode = new TreeMap<>();
        saves.forEach(save -> byNode.putIfAbsent(save.node(), save));
        return new PendingSaves(List.copyOf(byNode.values()));
    }

    /** Returns whether moved keys are only in the memory of their new primary. */
    public boolean holds() {
        return all.stream().anyMatch(PendingSave::holds);
    }

    /** Returns what has to be stored before the operator takes this step. */
    public PendingSaves before(Step step, ClusterView view) {
        return switch (step) {
            case Step.MoveSlots move -> beforeMove(move.transfers(), view);
            case Step.SaveKeys save ->
                new PendingSaves(all.stream()
                        .map(pending -> save.nodes().contains(pending.node()) ? pending.attempted() : pending)
                        .toList());
            default -> this;
        };
    }

    private PendingSaves beforeMove(List<Transfer> transfers, ClusterView view) {
        Map<NodeId, PendingSave> byNode = new TreeMap<>();
        for (Transfer transfer : transfers) {
            Optional<Member> source = view.member(transfer.from());
            Optional<Member> target = view.member(transfer.to());
            boolean holds = source.filter(PendingSaves::keepsKeysOnDisk).isPresent()
                    && target.filter(PendingSaves::keepsKeysOnDisk).isPresent();
            source.filter(PendingSaves::hasOnlyRdbFile)
                    .ifPresent(node -> byNode.putIfAbsent(node.id(), PendingSave.of(node.id(), false)));
            target.filter(PendingSaves::hasOnlyRdbFile)
                    .ifPresent(node -> byNode.merge(
                            node.id(), PendingSave.of(node.id(), holds), (one, other) -> one.holds() ? one : other));
        }
        all.forEach(pending -> byNode.putIfAbsent(pending.node(), pending));
        return of(byNode.values());
    }

    /**
     * Returns the saves that are still missing in this view. A save counts whoever has started it: the operator, a
     * person or a save point.
     *
     * @param moving whether this process was moving slots when the servers were asked
     */
    public PendingSaves in(ClusterView view, boolean moving) {
        if (view.blind() || moving) {
            return this;
        }
        return of(all.stream()
                .flatMap(pending -> remaining(pending, view).stream())
                .toList());
    }

    private static Optional<PendingSave> remaining(PendingSave pending, ClusterView view) {
        Optional<Member> found = view.member(pending.node());
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Member node = found.get();
        boolean inJob = view.activeJobs().stream()
                .anyMatch(job -> job.source().equals(node.id()) || job.target().equals(node.id()));
        if (inJob) {
            // The servers complete an atomic job even if the operator process that began it has died.
            return Optional.of(PendingSave.of(node.id(), pending.holds()));
        }
        if (pending.holds() && !node.voter()) {
            // After a failover, the new primary has the keys, and its file is as old.
            return view.primaryOf(node.id())
                    .filter(Member::voter)
                    .flatMap(primary -> remaining(PendingSave.of(primary.id(), true), view));
        }
        if (!node.reachable()) {
            return Optional.of(pending).filter(PendingSave::holds);
        }
        if (!hasOnlyRdbFile(node)) {
            return Optional.empty();
        }
        Persistence disk = node.report().orElseThrow().persistence();
        long begun = disk.saves().begun();
        // The counter begins again after a restart and after CONFIG RESETSTAT.
        PendingSave counted = pending.savesBefore().orElse(Long.MAX_VALUE) > begun ? pending.after(begun) : pending;
        boolean ended = disk.saves().ended() > counted.savesBefore().orElseThrow();
        if (ended && !disk.lastSaveFailed()) {
            return Optional.empty();
        }
        return counted.holds() || (!ended && isWorthTrying(counted, node)) ? Optional.of(counted) : Optional.empty();
    }

    private static boolean isWorthTrying(PendingSave pending, Member node) {
        Optional<Duration> running =
                node.report().orElseThrow().persistence().saves().running();
        if (running.isPresent()) {
            return running.get().compareTo(LONGEST_WAIT) < 0;
        }
        return pending.attempts() < PendingSave.MOST_ATTEMPTS
                && !lacksPermission(node)
                && Room.cannotFork(node).isEmpty();
    }

    public static boolean lacksPermission(Member node) {
        return node.profile()
                .filter(profile -> profile.denied().contains(OptionalPermission.BGSAVE))
                .isPresent();
    }

    private static boolean hasOnlyRdbFile(Member node) {
        return node.report()
                .filter(report -> hasSavePoints(report) && !appends(report))
                .isPresent();
    }

    /** The servers have save points by default, also in a pod whose files do not outlast its container. */
    private static boolean keepsKeysOnDisk(Member node) {
        return node.report()
                        .filter(report -> hasSavePoints(report) || appends(report))
                        .isPresent()
                && node.pod()
                        .filter(pod -> !pod.volumes().isEmpty()
                                || pod.reach().container().writesVolume())
                        .isPresent();
    }

    private static boolean hasSavePoints(NodeReport report) {
        return !report.setting(Setting.SAVE).orElse("").isEmpty();
    }

    private static boolean appends(NodeReport report) {
        return report.setting(Setting.APPEND_ONLY).equals(Optional.of("yes"));
    }
}
