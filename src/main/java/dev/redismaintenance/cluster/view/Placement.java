package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.slots.Transfer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * What a snapshot holds: how the node and the whole cluster stood before maintenance began.
 *
 * @param node       the node the snapshot is of
 * @param activation uid of the NodeMaintenance that took it: one snapshot an activation
 * @param takenBy    name of that NodeMaintenance
 * @param takenAt    RFC 3339 time
 * @param volumes    names of the pod's persistent volume claims
 * @param positions  of every node of the cluster
 * @param settings   by node, the run-time settings that maintenance may change, as they were
 * @param dataBytes  what the node's keys took
 * @param gated      the pod declared our readiness gate: it had to be put back into service
 * @param afterwards how nodes that stood otherwise for the sake of other maintenances stand when those are over; nobody else is in it
 * @param controller what keeps the pod, where that may make it anew under another name
 */
public record Placement(NodeId node, String podName, String activation, String takenBy, String takenAt, String reason,
                        String server, long currentEpoch, long dataBytes, List<String> volumes,
                        Map<NodeId, Position> positions, Map<NodeId, Map<String, String>> settings, boolean gated,
                        Map<NodeId, Position> afterwards, Optional<String> controller) {
    /** The value of {@code server} for a node that was down. */
    private static final String DOWN = "unknown, because it was down";

    public Placement {
        volumes = List.copyOf(volumes);
        positions = Map.copyOf(positions);
        settings = Map.copyOf(settings);
        afterwards = Map.copyOf(afterwards);
    }

    public Placement(NodeId node, String podName, String activation, String takenBy, String takenAt, String reason,
                     String server, long currentEpoch, long dataBytes, List<String> volumes,
                     Map<NodeId, Position> positions, Map<NodeId, Map<String, String>> settings, boolean gated,
                     Map<NodeId, Position> afterwards) {
        this(node, podName, activation, takenBy, takenAt, reason, server, currentEpoch, dataBytes, volumes, positions, settings, gated,
                afterwards, Optional.empty());
    }

    /**
     * How the cluster stands now; with the settings of every node, since any may come to be lent or to be the shard's primary.
     *
     * @throws java.util.NoSuchElementException when the node is not in the view
     */
    public static Placement of(ClusterView view, NodeId node, String podName, String activation, String takenBy, String takenAt, String reason) {
        Member own = view.member(node).orElseThrow();
        Optional<NodeReport> report = own.report();
        long epoch = report.map(NodeReport::currentEpoch).orElseGet(() -> view.all().stream().flatMap(m -> m.report().stream())
                .mapToLong(NodeReport::currentEpoch).max().orElse(0));
        Map<NodeId, Position> positions = new HashMap<>();
        view.all().forEach(m -> positions.put(m.id(), m.position()));
        Map<NodeId, Map<String, String>> settings = new HashMap<>();
        view.all().forEach(m -> m.report().ifPresent(r -> settings.put(m.id(), changeable(r))));
        return new Placement(node, podName, activation, takenBy, takenAt, reason,
                report.map(r -> r.flavour() + " " + r.version()).orElse(DOWN), epoch,
                report.map(r -> r.memory().dataset()).orElse(0L), own.pod().map(PodFacts::volumes).orElse(List.of()), positions, settings,
                own.pod().filter(p -> p.inService().declared()).isPresent(), Map.of(),
                own.pod().flatMap(p -> p.reach().controller()).filter(c -> !c.statefulSet()).map(Reach.Controller::toString));
    }

    /** Returns the settings that this version, or an earlier one beside it, may change. */
    private static Map<String, String> changeable(NodeReport report) {
        Map<String, String> settings = new TreeMap<>();
        Setting.RECORDED.forEach(name -> report.setting(name).ifPresent(value -> settings.put(name, value)));
        return settings;
    }

    /** Returns whether the node was down. Its settings are not recorded then, and its position is what the other nodes remembered. */
    public boolean wasDown() {
        return server.equals(DOWN);
    }

    /** Returns whether this node did not answer. A snapshot without any settings, as a person may write it, does not tell that. */
    public boolean wasDown(NodeId id) {
        return id.equals(node) ? wasDown() : !settings.isEmpty() && !settings.containsKey(id);
    }

    /** Returns how all nodes stood before the first of the maintenances that overlap with this one. */
    public Map<NodeId, Position> withoutMaintenances() {
        Map<NodeId, Position> all = new HashMap<>(positions);
        all.putAll(afterwards);
        return all;
    }

    /** Where the node itself stood. */
    public Position own() {
        return positions.get(node);
    }

    /** The Kubernetes Node on which its pod was, where that was known. */
    public Optional<String> machine() {
        return Optional.ofNullable(own()).flatMap(Position::kubernetesNode);
    }

    /**
     * As it would have been taken without the other maintenances that are going on: a setting that has the value that
     * maintenance gives it, and that one of their snapshots recorded with another, is theirs and not the node's own.
     */
    public Placement without(Collection<Placement> others) {
        Map<NodeId, Map<String, String>> own = new TreeMap<>();
        settings.forEach((id, values) -> {
            Map<String, String> mine = new TreeMap<>(values);
            mine.replaceAll((name, value) -> Setting.isOurs(name, value)
                    ? others.stream().flatMap(o -> o.setting(id, name).stream()).filter(v -> !v.equals(value)).findFirst().orElse(value)
                    : value);
            own.put(id, mine);
        });
        return withSettings(own);
    }

    /** As it would have been taken without the slots that other maintenances have told to go: each is back where it came from. */
    public Placement withGuestsHome(Collection<Transfer> toldByOthers) {
        Map<NodeId, Position> home = new TreeMap<>(positions);
        for (Transfer t : toldByOthers) {
            if (home.containsKey(t.from()) && home.get(t.from()).role() == Role.PRIMARY) {
                home.replaceAll((id, p) -> p.with(id.equals(t.from()) ? p.slots().plus(t.slots()) : p.slots().minus(t.slots())));
            }
        }
        return with(home, afterwards);
    }

    /** As it would have been taken without the spares that other maintenances have lent: each is where their snapshots have it. */
    public Placement withSparesHome(Collection<NodeId> lentByOthers, Collection<Placement> others) {
        return with(sparesHome(positions, lentByOthers, others), afterwards);
    }

    /** With each spare in the shard from which it was borrowed. Somebody may have moved it there after the snapshot. */
    public Placement withLoans(Collection<Loan> loans) {
        Map<NodeId, Position> found = new TreeMap<>(positions);
        loans.forEach(loan -> loan.former().map(this::shardSlots).filter(shard -> !shard.equals(shardSlots(loan.spare())))
                .flatMap(shard -> owner(positions, shard)).ifPresent(primary -> found.computeIfPresent(loan.spare(),
                        (id, was) -> was.slots().isEmpty() ? was.following(Optional.of(primary)) : was)));
        return with(found, afterwards);
    }

    static Map<NodeId, Position> sparesHome(Map<NodeId, Position> positions, Collection<NodeId> lentByOthers,
            Collection<Placement> others) {
        Map<NodeId, Position> home = new TreeMap<>(positions);
        lentByOthers.forEach(spare -> home.computeIfPresent(spare, (id, now) -> others.stream().flatMap(o -> Optional.ofNullable(o.positions().get(id)).stream())
                .filter(was -> now.role() == Role.REPLICA && was.slots().isEmpty() && !was.primary().equals(now.primary())).findFirst()
                .map(was -> now.following(was.primary())).orElse(now)));
        return home;
    }

    /**
     * With a note of how nodes are to stand once the maintenances that are going on have given back what they took: a primary that is away has
     * its shard again, whoever has it in its place follows it, or goes home where it is a lent spare, and a replica that is away follows as well.
     *
     * @param going what those recorded; of two of one shard the later one recorded what the earlier one had made of it
     */
    public Placement beside(Collection<Placement> going, Collection<NodeId> lentByOthers, Collection<Placement> others) {
        Map<NodeId, Position> home = new TreeMap<>(positions);
        // no clock tells it as well: each change of roles has an epoch of its own
        List<Placement> newestFirst = going.stream().filter(o -> home.containsKey(o.node())).sorted(Comparator.comparing(Placement::currentEpoch).reversed()).toList();
        newestFirst.forEach(o -> giveBack(home, o.asOf(slots(home)).own()));
        newestFirst.forEach(o -> follow(home, o.node(), o.asOf(slots(home))));
        // a drain may have moved pods since; the maintenance that ends last compares with the workers from before the first
        newestFirst.forEach(o -> home.replaceAll((id, p) -> id.equals(node) ? p
                : p.onMachineOf(Optional.ofNullable(o.afterwards.getOrDefault(id, o.positions.get(id))))));
        Map<NodeId, Position> changed = sparesHome(home, lentByOthers, others);
        // the positions show a spare at home, so only this entry tells that the node may follow it there
        changed.values().removeIf(later -> !lentByOthers.contains(later.id()) && later.equals(positions.get(later.id())));
        return with(positions, changed);
    }

    static void giveBack(Map<NodeId, Position> home, Position away) {
        // a rebalance may have changed the shard since
        Optional<NodeId> followed = Optional.ofNullable(home.get(away.id())).flatMap(Position::primary)
                .filter(id -> home.containsKey(id) && home.get(id).slots().intersects(away.slots()));
        Optional<NodeId> withMost = home.values().stream().filter(p -> p.slots().hasMostOf(away.slots())).map(Position::id).findFirst();
        owner(home, away.slots()).or(() -> followed).or(() -> withMost).filter(id -> !id.equals(away.id())).ifPresent(standIn -> {
            SlotRanges shard = home.get(standIn).slots();
            home.replaceAll((id, p) -> id.equals(standIn) || p.primary().filter(standIn::equals).isPresent() ? p.with(SlotRanges.NONE).following(Optional.of(away.id())) : p);
            home.computeIfPresent(away.id(), (id, p) -> p.with(shard).following(Optional.empty()));
        });
    }

    private static void follow(Map<NodeId, Position> home, NodeId away, Placement recorded) {
        if (recorded.own().role() == Role.REPLICA) {
            owner(home, recorded.shardSlots(away)).filter(id -> !id.equals(away))
                    .ifPresent(primary -> home.computeIfPresent(away, (id, p) -> p.following(Optional.of(primary))));
        }
    }

    static Function<NodeId, Optional<SlotRanges>> slots(Map<NodeId, Position> positions) {
        return id -> Optional.ofNullable(positions.get(id)).map(Position::slots);
    }

    static Optional<NodeId> owner(Map<NodeId, Position> positions, SlotRanges shard) {
        return positions.values().stream().filter(p -> !shard.isEmpty() && p.slots().equals(shard)).map(Position::id).findFirst();
    }

    /** As it is to be put back now: a primary that was away when it was taken, and that has its shard again, keeps it. */
    public Placement asOf(ClusterView view) {
        // one that has lost its disk meanwhile is known by its pod alone
        return asOf(id -> view.member(id).or(() -> view.ofPod(afterwards.get(id).podName())).map(Member::slots));
    }

    Placement asOf(Function<NodeId, Optional<SlotRanges>> slotsNow) {
        Map<NodeId, Position> now = new TreeMap<>(positions);
        afterwards.values().stream().filter(p -> !p.slots().isEmpty() && slotsNow.apply(p.id()).filter(has -> p.slots().minus(has).isEmpty()).isPresent())
                .forEach(back -> now.replaceAll((id, p) -> id.equals(back.id()) || shardSlots(id).equals(back.slots()) ? afterwards.getOrDefault(id, p) : p));
        return with(now, afterwards);
    }

    /** The same with another node in the place of the one that it is of: the old id is nowhere in it. */
    public Placement succeededBy(NodeId successor) {
        Map<NodeId, Map<String, String>> kept = new TreeMap<>();
        settings.forEach((id, values) -> kept.put(id.equals(node) ? successor : id, values));
        return new Placement(successor, podName, activation, takenBy, takenAt, reason, server, currentEpoch, dataBytes, volumes, renamed(positions, successor), kept, gated,
                renamed(afterwards, successor), controller);
    }

    /** The same; its pod was made anew under another name. */
    public Placement inPod(String name) {
        return new Placement(node, name, activation, takenBy, takenAt, reason, server, currentEpoch, dataBytes, volumes,
                inPod(positions, name), settings, gated, inPod(afterwards, name), controller);
    }

    private Map<NodeId, Position> inPod(Map<NodeId, Position> all, String name) {
        Map<NodeId, Position> moved = new HashMap<>(all);
        moved.computeIfPresent(node, (id, p) -> p.inPod(name));
        return moved;
    }

    /** A pod that starts on old files has an earlier ID, which the cluster may have listed as a dead node. */
    private Map<NodeId, Position> renamed(Map<NodeId, Position> all, NodeId successor) {
        return all.values().stream().filter(p -> p.id().equals(node) || !p.id().equals(successor))
                .map(p -> p.succeeded(node, successor)).collect(Collectors.toMap(Position::id, p -> p));
    }

    public Placement withSettings(Map<NodeId, Map<String, String>> others) {
        return new Placement(node, podName, activation, takenBy, takenAt, reason, server, currentEpoch, dataBytes, volumes, positions,
                others, gated, afterwards, controller);
    }

    Placement with(Map<NodeId, Position> others, Map<NodeId, Position> later) {
        return new Placement(node, podName, activation, takenBy, takenAt, reason, server, currentEpoch, dataBytes, volumes, others,
                settings, gated, later, controller);
    }

    public Optional<String> setting(NodeId id, String name) {
        return Optional.ofNullable(settings.getOrDefault(id, Map.of()).get(name));
    }

    /** The slots of the shard that the node belonged to. */
    public SlotRanges shardSlots(NodeId id) {
        Position position = positions.get(id);
        if (position == null) {
            return SlotRanges.NONE;
        }
        // the primary of a spare's home may be a replica itself, for another maintenance
        return position.role() == Role.PRIMARY ? position.slots() : position.primary().map(positions::get)
                .map(primary -> primary.primary().map(positions::get).orElse(primary).slots()).orElse(SlotRanges.NONE);
    }
}
