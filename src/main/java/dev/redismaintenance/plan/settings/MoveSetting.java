package dev.redismaintenance.plan.settings;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which settings hold slots up, or clients, or can lose writes, while a server gives or takes slots in atomic jobs? Changed before they
 * move, put back at the end. They concern migrations and nothing else of the server.
 */
public enum MoveSetting {
    /**
     * A job that has been copied pauses the writes at once when no more than so many bytes of its stream are unsent, and else looks again on a
     * clock of 100 ms. By default that is nothing but a small buffer, so what clients have written to the slots meanwhile makes it wait, and
     * moves become longer (Valkey 9.1.2, {@code slotExportTryDoPause}). The target takes over only when it has worked off all that was unsent,
     * whatever the limit is: the mark of the pause comes behind it in the same stream.
     */
    HANDOVER_BYTES(Setting.HANDOVER_BYTES, MoveWay.ATOMIC_FROM_SOURCE, "slot migrations complete without waiting") {
        /** Below zero there is no limit. */
        @Override
        public boolean holdsUp(String value) {
            return isLess(value, Setting.given(Setting.HANDOVER_BYTES));
        }
    },
    /**
     * Valkey keeps what it knows of a thousand migrations that have ended, and walks through all of them for each write, and for each key that it
     * deletes when it has given a slot (9.1.2, {@code clusterIsAnySlotExporting}). A thousand make writes four times as dear, a move three times as
     * long and its pauses six times (measured). A big node moves in hundreds of jobs, and those who take them would remember them for as long as they run. The newest stay.
     */
    PAST_MIGRATIONS(Setting.PAST_MIGRATIONS, MoveWay.ATOMIC_FROM_SOURCE, "completed migrations do not slow down writes") {
        @Override
        public boolean holdsUp(String value) {
            return isLess(Setting.given(Setting.PAST_MIGRATIONS), value);
        }

        @Override
        boolean ofTakersToo() {
            return true;
        }
    },
    /**
     * A Redis source accepts writes again after this time, and they are lost if a frozen target then wakes up and takes over
     * ({@code asmCron}). A pause that outlasts the detection of the failure ends in CLUSTERDOWN instead (measured, 8.8).
     */
    WRITE_PAUSE(Setting.WRITE_PAUSE, MoveWay.ATOMIC_FROM_TARGET, "no write is accepted before a frozen target counts as failed") {
        @Override
        public boolean holdsUp(String value) {
            return isLess(value, Setting.given(Setting.WRITE_PAUSE));
        }

        /** A longer pause has its price: the source also waits that long for a target that has crashed. */
        @Override
        boolean isNeeded(String value, NodeReport server) {
            return server.setting(Setting.NODE_TIMEOUT).filter(timeout -> Long.parseLong(value) / 2 < Long.parseLong(timeout)).isPresent();
        }
    };

    private final String setting;
    private final MoveWay way;
    private final String purpose;

    MoveSetting(String setting, MoveWay way, String purpose) {
        this.setting = setting;
        this.way = way;
        this.purpose = purpose;
    }

    /** Is this a value that maintenance changes? */
    public abstract boolean holdsUp(String value);

    /** Returns whether this server needs the change of a value that {@link #holdsUp}. */
    boolean isNeeded(String value, NodeReport server) {
        return true;
    }

    /** Does it matter on the servers that take slots as well? */
    boolean ofTakersToo() {
        return false;
    }

    static Optional<MoveSetting> of(String setting) {
        return Stream.of(values()).filter(s -> s.setting.equals(setting)).findFirst();
    }

    /**
     * The step that changes them all, where a server has them as they were recorded, and they hold something up. Not while another maintenance puts
     * back what it has changed: it could not tell this from its own, and the two would set and unset it in turns. Nor without a mark where another one
     * names the same pod: that one has taken it off, and nobody would put this back. A pod that was made anew has none either.
     */
    public static Optional<Decision> before(Situation s, List<Transfer> transfers) {
        boolean puttingBack = s.peers().stream().anyMatch(peer -> peer.begun() && !peer.wants() || peer.opening());
        boolean shared = s.peers().stream().anyMatch(peer -> s.pod().filter(pod -> pod.name().equals(peer.podName())).isPresent());
        if (puttingBack || s.mark().isEmpty() && shared) {
            return Optional.empty();
        }
        List<Step.SetSetting> steps = new ArrayList<>();
        List<String> why = new ArrayList<>();
        for (MoveSetting setting : values()) {
            List<Transfer> forked = transfers.stream().filter(t -> Room.way(s.view(), t, s.rights().keyLoss()) == setting.way).toList();
            Set<NodeId> givers = forked.stream().map(Transfer::from).collect(Collectors.toCollection(TreeSet::new));
            Set<NodeId> takers = forked.stream().map(Transfer::to).filter(id -> !givers.contains(id))
                    .collect(Collectors.toCollection(TreeSet::new));
            List<NodeId> on = Stream.concat(givers.stream(), takers.stream().filter(id -> setting.ofTakersToo()))
                    .filter(id -> !Decisions.settingsDenied(s, id) && setting.isToBeChanged(s, id)).toList();
            if (!on.isEmpty()) {
                on.forEach(id -> steps.add(new Step.SetSetting(id, setting.setting, Setting.given(setting.setting))));
                why.add(setting.purpose);
            }
        }
        return steps.isEmpty() ? Optional.empty() : Optional.of(Decisions.act(new Step.SetSettings(steps), Reason.PreparingMove,
                "setting " + SettingsText.of(steps, " to ", s.view()) + ", so that " + SettingsText.joined(why)));
    }

    /** What is no number somebody has written into a snapshot. */
    static boolean isLess(String value, String than) {
        return value.matches("[0-9]{1,15}") && Long.parseLong(value) < Long.parseLong(than);
    }

    private boolean isToBeChanged(Situation s, NodeId server) {
        Optional<String> recorded = s.recorded().flatMap(r -> r.placement().setting(server, setting)).filter(this::holdsUp);
        Optional<NodeReport> report = s.view().report(server);
        return recorded.isPresent() && recorded.equals(report.flatMap(r -> r.setting(setting)))
                && isNeeded(recorded.get(), report.orElseThrow());
    }
}
