package dev.redismaintenance.plan.settings;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Which settings still have the value that this maintenance gave them, and which of them can be put back? */
public final class SettingsBack {
    private final Situation s;
    private final Recorded recorded;
    private final Placement placement;

    public SettingsBack(Situation situation, Recorded recorded) {
        this.s = situation;
        this.recorded = recorded;
        this.placement = recorded.placement();
    }

    /** All of them in one step. */
    public Optional<Decision> next() {
        return putBack(ours());
    }

    /** Returns the step that unpins a replica before it leaves the node's shard. Afterwards, nothing shows who pinned it. */
    public Optional<Decision> unpin(NodeId replica) {
        return putBack(ours().filter(o -> o.node().equals(replica) && o.name().equals(Setting.ALLOW_REPLICA_MIGRATION)));
    }

    /**
     * Those that only earlier versions changed, before anything else is done: with them a shard can lose its data. A server that would
     * refuse holds nothing up here; the safety check for commands names it.
     *
     * @param byEarlierVersion whether one has worked on this maintenance, and may have kept the node from promotion
     */
    public Optional<Decision> ofEarlierVersions(boolean byEarlierVersion) {
        Stream<Ours> ban = byEarlierVersion ? Stream.of(new Ours(placement.node(), Setting.REPLICA_NO_FAILOVER)) : Stream.empty();
        return putBack(Stream.concat(ours(), ban).distinct()
                .filter(o -> Setting.CHANGED_BEFORE.contains(o.name()) && !Decisions.settingsDenied(s, o.node())));
    }

    private Optional<Decision> putBack(Stream<Ours> ours) {
        List<Step.SetSetting> all = ours.flatMap(o -> back(o.node(), o.name()).stream()).toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(Decisions.act(all.size() == 1 ? all.get(0) : new Step.SetSettings(all), Reason.RestoringSettings,
                "restoring " + SettingsText.of(all, " to ", s.view())));
    }

    /** A third value is somebody else's and stays. A server that is down forgets its run-time settings anyway. */
    private Optional<Step.SetSetting> back(NodeId id, String name) {
        return original(id, name).filter(was -> stillOurs(id, name, was).isPresent() && !refusesNow(id, name))
                .map(was -> new Step.SetSetting(id, name, was));
    }

    private Optional<String> original(NodeId id, String name) {
        return placement.setting(id, name).filter(was -> Setting.canBeOriginal(name, was));
    }

    /** The value that it has of us. */
    private Optional<String> stillOurs(NodeId id, String name, String was) {
        return s.view().member(id).flatMap(Member::report).flatMap(r -> r.setting(name)).filter(v -> !v.equals(was) && Setting.isOurs(name, v));
    }

    private record Ours(NodeId node, String name) {
    }

    /** By pod, as a person reads them. */
    private Stream<Ours> ours() {
        return placement.settings().keySet().stream().sorted(Comparator.comparing(this::name).thenComparing(Comparator.naturalOrder()))
                .flatMap(id -> Setting.PUT_BACK.stream().filter(name -> original(id, name).isPresent() && mine(id, name))
                        .map(name -> new Ours(id, name)));
    }

    /**
     * What stays behind when the servers are left now: each with the value that was recorded, so that a person can set it. A server
     * that is known to be down has nothing left of it.
     */
    public List<String> left() {
        List<String> left = new ArrayList<>();
        ours().forEach(o -> placement.setting(o.node(), o.name()).filter(was -> !Setting.isOurs(o.name(), was)).ifPresent(was -> {
            Optional<String> still = stillOurs(o.node(), o.name(), was);
            if (still.isPresent()) {
                left.add(o.name() + " on " + name(o.node()) + " (was " + was + ", now " + still.get() + ")");
            } else if (silent(o.node()) && changedHere(o.node(), o.name())) {
                left.add(o.name() + " on " + name(o.node()) + " (was " + was + ", now unknown)");
            }
        }));
        return left;
    }

    /** Servers whose pods run, that do not answer or would refuse just now, and that have something of ours. */
    public List<String> silentOnes() {
        return ours().filter(o -> s.view().member(o.node()).isPresent() && (silent(o.node()) && changedHere(o.node(), o.name())
                        || refusesNow(o.node(), o.name()) && placement.setting(o.node(), o.name()).flatMap(was -> stillOurs(o.node(), o.name(), was)).isPresent()))
                .map(o -> name(o.node())).distinct().toList();
    }

    private boolean silent(NodeId id) {
        // nobody at all was asked: then nothing is known of anyone
        return s.view().members().isEmpty() ? s.pod().isPresent() || !id.equals(placement.node())
                : s.view().member(id).filter(m -> !m.reachable() && m.pod().filter(PodFacts::running).isPresent()).isPresent();
    }

    /** Of a server that answers it shows; of one that does not, this is where entering may have changed it. */
    private boolean changedHere(NodeId id, String name) {
        NodeId node = placement.node();
        if (name.equals(Setting.REPL_BACKLOG_SIZE)) {
            return !id.equals(node) && placement.shardSlots(id).equals(placement.shardSlots(node));
        }
        Optional<MoveSetting> ofMove = MoveSetting.of(name);
        if (ofMove.isPresent()) {
            // most of the takers' when they give back, which begins with the opening; a pod that was made anew has no mark
            boolean begun = ofMove.get().ofTakersToo() || s.mark().filter(m -> !m.open()).isEmpty();
            return recorded.slotsMoved() && (id.equals(node) || begun && tookSlots(id)) && placement.setting(id, name)
                    .filter(ofMove.get()::holdsUp).isPresent();
        }
        boolean pinned = name.equals(Setting.ALLOW_REPLICA_MIGRATION) && !recorded.transfers().isEmpty() && pinnedWithNode(id);
        return id.equals(node) || lent(id) || pinned || Setting.CHANGED_BEFORE.contains(name) && tookSlots(id);
    }

    private boolean lent(NodeId id) {
        return recorded.loans().stream().anyMatch(l -> l.spare().equals(id));
    }

    /** While a server loads a copy it takes no other way of loading (server's code). */
    private boolean refusesNow(NodeId id, String name) {
        return name.equals(Setting.DISKLESS_LOAD) && s.view().member(id).flatMap(Member::report).filter(NodeReport::loading).isPresent();
    }

    /** Also as a replica of who was told to: it may have been promoted since. */
    private boolean tookSlots(NodeId id) {
        NodeId primary = Optional.ofNullable(placement.positions().get(id)).flatMap(Position::primary).orElse(id);
        return recorded.transfers().stream().anyMatch(t -> t.to().equals(primary));
    }

    private String name(NodeId id) {
        return Optional.ofNullable(placement.positions().get(id)).map(Position::podName).filter(n -> !n.isEmpty()).orElseGet(() -> s.view().nameOf(id));
    }

    /** The versions that kept a node from promotion also recorded the backlog. Without one of them, such a ban is a person's. */
    private boolean takenByEarlierVersion() {
        return placement.setting(placement.node(), Setting.REPL_BACKLOG_SIZE).isPresent();
    }

    /**
     * Only the node itself was closed, whoever closed another; lent spares were pinned; earlier versions enlarged the backlog of
     * the primary of its shard; and whoever gave slots, out or back, was not held up. One
     * that is in maintenance itself gets that back with its own.
     */
    private boolean mine(NodeId id, String setting) {
        if (setting.equals(Setting.REPL_BACKLOG_SIZE)) {
            SlotRanges shard = placement.shardSlots(placement.node());
            return lent(id) || placement.shardSlots(id).equals(shard)
                    || s.view().member(id).filter(m -> m.slots().intersects(shard)).isPresent();
        }
        if (setting.equals(Setting.REPLICA_NO_FAILOVER)) {
            return id.equals(placement.node()) && takenByEarlierVersion();
        }
        if (MoveSetting.of(setting).isPresent()) {
            return id.equals(placement.node()) || recorded.slotsMoved() && !closedByOthers(id);
        }
        if (Setting.CHANGED_BEFORE.contains(setting)) {
            // also of one that is in maintenance itself: what is recorded today does not have them
            return id.equals(placement.node()) || lent(id) || recorded.slotsMoved();
        }
        boolean pin = setting.equals(Setting.ALLOW_REPLICA_MIGRATION);
        return id.equals(placement.node()) || pin && !markedByOthers(id) && (lent(id) || pinnedWithNode(id));
    }

    /**
     * Replicas of a node whose slots were to move were pinned to it, before any slot was told to go; and those that took slots and owned
     * none before, as they gave them back. Also one that owns none only since: it was lent to another maintenance when the snapshot was taken.
     * A replica may have been promoted meanwhile, and the others of its shard, its former primary as well, were its own then. Nothing
     * tells that later, once it has handed over to one of them: so only those whose primary somebody else has in maintenance are left.
     */
    private boolean pinnedWithNode(NodeId id) {
        if (!placement.positions().containsKey(id)) {
            return false;
        }
        Position position = placement.positions().get(id);
        NodeId primary = position.primary().orElse(id);
        if (placement.own().role() != Role.PRIMARY) {
            boolean promoted = !recorded.transfers().isEmpty() || !recorded.loans().isEmpty()
                    || s.target().filter(t -> t.role() == Role.PRIMARY).isPresent();
            return placement.own().primary().filter(primary::equals).isPresent() && !s.lent().contains(id) && (promoted || !closedByOthers(primary));
        }
        if (primary.equals(placement.node()) && !s.lent().contains(id)) {
            return true;
        }
        if (!recorded.slotsMoved()) {
            return false;
        }
        Optional<Member> now = s.view().primaryOf(id).filter(p -> p.slots().isEmpty() && !s.lent().contains(id));
        boolean gaveBackAll = now.filter(p -> recorded.transfers().stream().anyMatch(t -> t.to().equals(p.id()))).isPresent();
        boolean migratedToNode = !s.lent().contains(id) && s.view().member(id).filter(m -> m.replicaOf(placement.node())).isPresent();
        return gaveBackAll || migratedToNode || primary.equals(placement.node())
                || Optional.ofNullable(placement.positions().get(primary)).filter(p -> p.role() == Role.PRIMARY && p.slots().isEmpty()).isPresent();
    }

    /** Also one that is on its way back: it may have been pinned again for that. */
    private boolean markedByOthers(NodeId id) {
        return !id.equals(placement.node()) && s.view().member(id).flatMap(Member::pod).flatMap(PodFacts::mark).isPresent();
    }

    private boolean closedByOthers(NodeId id) {
        return !id.equals(placement.node()) && s.view().member(id).flatMap(Member::pod).filter(PodFacts::closed).isPresent();
    }
}
