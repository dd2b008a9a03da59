package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.InSync;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.slots.OpenSlot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Puts one {@link ClusterView} together from what the asked pods said.
 *
 * <ol>
 * <li>Servers that know nobody else (reset, or without memory) have no view of the cluster and are set aside as isolated.</li>
 * <li>A server that is cut off from a working cluster suspects all others, and learns of no change. Its view does not count. A server
 *     that has started with old files can be such a server.</li>
 * <li>Nodes that own nothing and that somebody holds for failed are left out of the comparison: their last known role is
 *     hearsay, and views learn of a failure at different moments. So are handshakes with addresses at which no server answers.</li>
 * <li>Every two views must name the same role, primary and slots for each node; each difference is told, with both views.</li>
 * <li>The map is taken from the view that most share (among equals that of a primary, then by id), so that with a disagreement
 *     there is still something to show; nothing may be decided on it, which {@link ClusterView#agreed()} says.</li>
 * </ol>
 */
public final class ViewBuilder {
    private final List<Probe> probes;
    private final Map<String, NodeId> remembered;
    private final Map<NodeId, Probe> answered = new TreeMap<>();

    /** @param remembered ids by pod name, as a snapshot recorded them: names a pod that does not answer and has a new address */
    private ViewBuilder(List<Probe> probes, Map<String, NodeId> remembered) {
        this.probes = probes;
        this.remembered = remembered;
        probes.forEach(p -> p.report().ifPresent(r -> answered.putIfAbsent(r.id(), p)));
    }

    public static ClusterView build(List<Probe> probes, Map<String, NodeId> remembered) {
        return new ViewBuilder(probes, remembered).build();
    }

    private ClusterView build() {
        List<NodeReport> all = probes.stream().flatMap(p -> p.report().stream()).filter(r -> !r.alone()).toList();
        List<NodeReport> views = all.stream().filter(view -> !isCutOff(view, all)).toList();
        // servers of one cluster say nearly the same, so most rows are the same objects
        Set<NodeRow> rows = Collections.newSetFromMap(new IdentityHashMap<>());
        Set<NodeId> ids = all.stream().map(NodeReport::id).collect(Collectors.toCollection(TreeSet::new));
        Set<NodeId> failing = new HashSet<>();
        Set<NodeId> hearsay = new HashSet<>();
        for (NodeReport view : views) {
            for (NodeRow row : view.rows()) {
                if (rows.add(row)) {
                    if (!row.handshake()) {
                        ids.add(row.id());
                    }
                    if (row.failing()) {
                        failing.add(row.id());
                    }
                    if (row.failing() || row.addressUnknown()) {
                        hearsay.add(row.id());
                    }
                }
            }
        }
        if (!hearsay.isEmpty()) {
            rows.stream().filter(r -> !r.slots().isEmpty()).map(NodeRow::id).forEach(hearsay::remove);
        }
        Shared shared = shared(views, rows, hearsay);

        Map<NodeId, Member> members = new TreeMap<>();
        shared.view().ifPresent(view -> ids.forEach(id -> view.row(id)
                // a node that most have forgotten knows its role better than a server that has missed the FORGET
                .or(() -> probeOf(id).flatMap(Probe::report).map(NodeReport::own))
                .or(() -> views.stream().flatMap(v -> v.row(id).stream()).findFirst())
                .map(row -> withKnownPrimary(row, views))
                .ifPresent(row -> members.put(id, member(row, failing)))));
        probes.forEach(p -> p.report().filter(NodeReport::alone)
                .ifPresent(r -> members.put(r.id(), member(r.own(), failing))));

        return new ClusterView(members, shared.disagreements(), openSlots(views));
    }

    /** A server that has heard of a dead replica only by gossip knows no primary of it (clusterProcessGossipSection). */
    private static NodeRow withKnownPrimary(NodeRow row, List<NodeReport> views) {
        return row.role() == Role.PRIMARY || row.primary().isPresent() ? row
                : views.stream().flatMap(v -> v.row(row.id()).stream()).filter(r -> r.primary().isPresent()).findFirst().orElse(row);
    }

    /** Returns whether the server reaches no other primary, while one that has the majority reports it as failed or has forgotten it. */
    private static boolean isCutOff(NodeReport view, List<NodeReport> all) {
        return !view.stateOk() && view.rows().stream().allMatch(row -> row.myself() || row.slots().isEmpty() || row.failing())
                && all.stream().anyMatch(other -> other.stateOk() && !other.own().slots().isEmpty()
                        && other.row(view.id()).map(NodeRow::failed).orElse(true));
    }

    /** The view that most have; none when nobody has one. */
    private record Shared(Optional<NodeReport> view, List<String> disagreements) {
    }

    private Shared shared(List<NodeReport> views, Set<NodeRow> rows, Set<NodeId> hearsay) {
        Optional<NodeReport> first = views.stream().min(Comparator.comparing(NodeReport::id));
        // mostly they do, and nothing has to be put into words to see it
        if (first.isEmpty() || allSayTheSame(views, rows, hearsay)) {
            return new Shared(first, List.of());
        }
        Map<NodeRow, Optional<String>> placements = new IdentityHashMap<>();
        rows.forEach(r -> placements.put(r, placement(r, hearsay)));
        // by identity: a report's hash goes over everything that it says
        Map<NodeReport, Map<NodeId, String>> maps = new IdentityHashMap<>();
        views.forEach(v -> maps.put(v, placements(v, placements)));
        Map<Map<NodeId, String>, Long> shares = maps.values().stream().collect(Collectors.groupingBy(m -> m, Collectors.counting()));
        NodeReport most = views.stream().max(Comparator.comparing((NodeReport v) -> shares.get(maps.get(v)))
                // a replica on old files has outdated rows about nodes that the others have forgotten
                .thenComparing(v -> !v.own().slots().isEmpty()).thenComparing(NodeReport::id, Comparator.reverseOrder())).orElseThrow();
        return new Shared(Optional.of(most), disagreements(most, views, maps));
    }

    /**
     * All list the same nodes, and place each alike, unless its place is hearsay. Each line is looked at once, however many servers tell
     * it.
     */
    private static boolean allSayTheSame(List<NodeReport> views, Set<NodeRow> rows, Set<NodeId> hearsay) {
        Map<NodeId, NodeRow> placed = new HashMap<>();
        for (NodeRow row : rows) {
            NodeRow other = placed.putIfAbsent(row.id(), row);
            if (row.handshake() || other != null && !hearsay.contains(row.id()) && !placedAlike(row, other)) {
                return false;
            }
        }
        return views.stream().allMatch(view -> view.rows().size() == placed.size());
    }

    private static boolean placedAlike(NodeRow a, NodeRow b) {
        return a.role() == b.role() && (a.role() == Role.PRIMARY ? a.slots().equals(b.slots()) : a.primary().equals(b.primary()));
    }

    private static Map<NodeId, String> placements(NodeReport view, Map<NodeRow, Optional<String>> all) {
        Map<NodeId, String> map = new HashMap<>();
        view.rows().forEach(row -> all.get(row).ifPresent(placement -> map.put(row.id(), placement)));
        return map;
    }

    private Optional<String> placement(NodeRow row, Set<NodeId> hearsay) {
        if (row.handshake()) {
            return Optional.of("joining").filter(text -> answersAt(row.address()));
        }
        return hearsay.contains(row.id()) ? Optional.empty() : Optional.of(row.role() == Role.PRIMARY
                ? row.slots().asRole()
                : "replica of " + row.primary().map(this::nameOf).orElse("an unknown node"));
    }

    /**
     * A handshake with an address at which no server answers never becomes a member. It has a random ID, owns nothing, and is dropped after
     * the node timeout (clusterNodeCronHandleReconnect), but a script may repeat its {@code CLUSTER MEET} for ever.
     */
    private boolean answersAt(Address address) {
        return answered.values().stream().anyMatch(p -> p.pod().at(address.host())
                && p.report().orElseThrow().own().address().port() == address.port());
    }

    private List<String> disagreements(NodeReport reference, List<NodeReport> views, Map<NodeReport, Map<NodeId, String>> maps) {
        List<String> differences = new ArrayList<>();
        Map<NodeId, String> expected = maps.get(reference);
        for (NodeReport view : views) {
            Map<NodeId, String> seen = maps.get(view);
            if (seen.equals(expected)) {
                continue;
            }
            Set<NodeId> ids = new TreeSet<>(expected.keySet());
            ids.addAll(seen.keySet());
            for (NodeId id : ids) {
                String mine = expected.getOrDefault(id, "unknown");
                String theirs = seen.getOrDefault(id, "unknown");
                if (!mine.equals(theirs)) {
                    differences.add(nameOf(reference.id()) + " sees " + nameOf(id) + " as " + mine + ", but " + nameOf(view.id())
                            + " sees it as " + theirs);
                }
            }
        }
        return differences;
    }

    private String nameOf(NodeId id) {
        return probeOf(id).map(p -> p.pod().name()).orElse("node " + id.brief());
    }

    private Optional<Probe> probeOf(NodeId id) {
        return Optional.ofNullable(answered.get(id));
    }

    /** Of primaries only: replicas of Valkey repeat what their primary says, and may keep it for ever (valkey#998). */
    private List<OpenSlot> openSlots(List<NodeReport> views) {
        return views.stream().filter(v -> v.own().role() == Role.PRIMARY)
                .flatMap(v -> v.own().openSlots().stream().map(s -> OpenSlot.parse(v.id(), s))).toList();
    }

    private Member member(NodeRow row, Set<NodeId> failing) {
        Optional<Probe> own = probeOf(row.id());
        Optional<Probe> probe = own
                .or(() -> silent().filter(p -> p.pod().at(row.address().host()))
                        .min(Comparator.comparing(p -> p.pod().reach().listening().port().filter(port -> port == row.address().port()).isEmpty())))
                .or(() -> silent().filter(p -> row.id().equals(remembered.get(p.pod().name()))).findFirst())
                .or(() -> silent().filter(p -> row.podByHostname().filter(p.pod().name()::equals).isPresent()).findFirst());
        Optional<NodeReport> report = own.flatMap(Probe::report).map(said -> withTrueSyncState(row, said));
        return new Member(row.id(), row.address(), row.role(), row.primary(), row.slots(), row.configEpoch(),
                failing.contains(row.id()), inSync(row, report), report.filter(NodeReport::alone).isPresent(),
                probe.map(Probe::pod), report, probe.flatMap(Probe::problem));
    }

    /**
     * Valkey 9.1 reports {@code master_sync_in_progress:1} all the time while its primary refuses its login (measured on
     * 9.1.2). So a copy of which nothing has arrived counts only if the primary may be making one.
     */
    private NodeReport withTrueSyncState(NodeRow row, NodeReport said) {
        Replication own = said.replication();
        if (!own.syncing() || said.loading() || own.syncReadBytes() > 0 || own.syncTotalBytes() > 0) {
            return said;
        }
        boolean primaryIsIdle = row.primary().flatMap(this::probeOf).flatMap(Probe::report)
                .filter(primary -> primary.replication().replicas().stream().allMatch(ReplicaLink::online)).isPresent();
        return primaryIsIdle ? said.with(own.withoutSync(), said.rows()) : said;
    }

    private java.util.stream.Stream<Probe> silent() {
        return probes.stream().filter(p -> p.report().isEmpty());
    }

    private boolean inSync(NodeRow row, Optional<NodeReport> report) {
        if (row.role() == Role.PRIMARY) {
            return report.isPresent();
        }
        Optional<NodeReport> primary = row.primary().flatMap(this::probeOf).flatMap(Probe::report);
        return report.isPresent() && primary.isPresent() && InSync.lacks(report.get(), primary.get()).isEmpty();
    }
}
