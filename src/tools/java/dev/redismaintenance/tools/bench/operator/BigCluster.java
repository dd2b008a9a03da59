package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.TargetNode;
import dev.redismaintenance.plan.machine.WorkerRehearsal.Candidate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What the servers of a big cluster would say: primaries with one or two replicas each, five nodes on each Kubernetes Node, none with two of one shard. Each
 * says what a node of a small cluster in memory says, with the big one's {@code CLUSTER NODES}. What is asked about it is asked for the first node.
 */
final class BigCluster {
    static final int ON_A_MACHINE = 5;
    private final int shards;
    private final int nodes;
    private final List<NodeRow> rows;
    private final List<NodeReport> reports;
    private final ClusterView view;

    BigCluster(int shards, int replicas) {
        this.shards = shards;
        this.nodes = shards * (1 + replicas);
        this.rows = IntStream.range(0, nodes).mapToObj(this::row).toList();
        List<Member> small = List.copyOf(new Simulation(Topology.of(3, 1, 0)).view().all());
        this.reports = IntStream.range(0, nodes).mapToObj(i -> report(i, small)).toList();
        this.view = view();
    }

    List<NodeReport> reports() {
        return reports;
    }

    ClusterView view() {
        return ViewBuilder.build(IntStream.range(0, nodes).mapToObj(i -> Probe.answered(pod(i), reports.get(i))).toList(), Map.of());
    }

    /** For the first node, before anything was done. */
    Candidate asked() {
        return asked(0);
    }

    /** For the first node, which keeps its role; what its slots hold has been counted. */
    Candidate counted() {
        Candidate c = asked();
        Map<Integer, Inventory.Content> found = slots(0).stream().boxed().collect(Collectors.toMap(slot -> slot, slot -> new Inventory.Content(1000, 1_000_000)));
        Situation s = c.situation();
        Request r = c.request();
        return new Candidate(s.with(new SlotsSeen(Optional.empty(), inventories(found), Optional.empty(), SlotRanges.NONE)),
                Values.request(r.name(), r.uid(), r.podName(), r.reason(), r.now(), false, Optional.of(false), true, false));
    }

    /** The others hold nothing. */
    private Map<NodeId, Inventory> inventories(Map<Integer, Inventory.Content> first) {
        return IntStream.range(0, shards).boxed().collect(Collectors.toMap(BigCluster::id, i -> inventory(i, i == 0 ? first : Map.of())));
    }

    private static Inventory inventory(int i, Map<Integer, Inventory.Content> content) {
        return new Inventory(id(i), SlotRanges.of(content.keySet()), content, true, List.of(), Set.of());
    }

    /** For each node on the first one's machine alone. */
    List<Candidate> machine() {
        return IntStream.range(0, nodes).filter(i -> machine(i).equals(machine(0))).mapToObj(this::asked).toList();
    }

    private Candidate asked(int i) {
        return new Candidate(Situation.NOTHING_SEEN.with(view)
                .with(new TargetNode(Optional.of(pod(i)), Optional.of(id(i)), Optional.empty(), Optional.empty())),
                Values.request("patch", "uid-" + i, "cache-" + i, "kernel patch", "2026-11-22T20:00:00Z", false, Optional.empty(), true, false));
    }

    private boolean replica(int i) {
        return i >= shards;
    }

    /** Itself, or the one that it follows. */
    private int primary(int i) {
        return i % shards;
    }

    private String machine(int i) {
        int machines = nodes / ON_A_MACHINE;
        return "worker-" + (primary(i) + i / shards * (machines / 3)) % machines;
    }

    private static NodeId id(int i) {
        return new NodeId(String.format("%08x%032x", i * 0x9E3779B1, i));
    }

    private static Address address(int i) {
        return new Address("10.1." + i / 250 + "." + (i % 250 + 1), 6379);
    }

    private SlotRanges slots(int i) {
        return replica(i) ? SlotRanges.NONE : SlotRanges.of(i * SlotRanges.ALL / shards, (i + 1) * SlotRanges.ALL / shards - 1);
    }

    private PodFacts pod(int i) {
        return Values.podFacts("cache-" + i, "uid-of-" + i, Optional.of(address(i).host()), Optional.of(machine(i)), Optional.of("zone-" + i % 3), false, true, true,
                false, List.of("data-cache-" + i), Optional.empty());
    }

    private NodeRow row(int i) {
        return Values.nodeRow(id(i), address(i), Set.of(replica(i) ? "slave" : "master"), replica(i) ? Optional.of(id(primary(i))) : Optional.empty(),
                primary(i) + 1, true, slots(i), Set.of());
    }

    private NodeReport report(int i, List<Member> small) {
        NodeReport like = small.stream().filter(m -> (m.role() == Role.REPLICA) == replica(i)).findFirst().flatMap(Member::report).orElseThrow();
        List<NodeRow> seen = new ArrayList<>(rows);
        NodeRow own = rows.get(i);
        Set<String> flags = new HashSet<>(own.flags());
        flags.add("myself");
        seen.set(i, Values.nodeRow(own.id(), own.address(), flags, own.primary(), own.configEpoch(), true, own.slots(), Set.of()));
        Replication said = like.replication();
        List<ReplicaLink> replicas = replica(i) ? List.of() : IntStream.range(1, nodes / shards)
                .mapToObj(copy -> new ReplicaLink(address(i + copy * shards), true)).toList();
        return new NodeReport(like.flavour(), like.version(), String.format("%040x", i), true, shards, 1000L * slots(primary(i)).count(), false,
                new Replication(said.role(), said.linkUp(), said.syncing(), said.offset(), 0, 0, 0, replicas), like.memory(), like.settings(), seen, like.way(), List.of());
    }
}
