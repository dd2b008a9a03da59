package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Topology;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Watches one cluster of a {@link SimulatedNamespace}. This class records the operator's commands to the servers, and
 * checks that the operator keeps the cluster safe.
 */
public final class WatchedCluster {
    public final String name;
    public final Topology topology;
    public final InMemoryCluster servers;

    private final Pods pods;
    private final List<String> first;
    private final List<String> added = new ArrayList<>();
    private final List<Handover> handovers = new ArrayList<>();
    private final Map<String, String> firstSettings;

    /**
     * The pods that the operator had allowed to stop before a failure made the cluster need them again. For example, a
     * replica is allowed to stop, and then its primary crashes. The checks do not blame the operator for these pods.
     */
    private final Set<String> releasedBeforeFailure = new HashSet<>();

    /**
     * The pods that a person has deleted or promoted. A pod stays in this set until it has restarted, or until its
     * failover has ended.
     */
    final Set<String> changedByHand = new HashSet<>();

    private Set<String> released = Set.of();
    private boolean failed;
    private boolean slotsMoved;

    /** A failover that the operator has requested. The UIDs distinguish a pod from a later pod of the same name. */
    public record Handover(String from, String fromUid, String to, String toUid) {}

    WatchedCluster(String name, Topology topology, InMemoryCluster servers, Pods pods) {
        this.name = name;
        this.topology = topology;
        this.servers = servers;
        this.pods = pods;
        this.first = topology.pods();
        this.firstSettings = settings();
        servers.onCall(this::record);
    }

    private void record(Call call) {
        slotsMoved |= call.what().equals("open") || call.what().equals("migrate");
        if (call.what().equals("failover")) {
            pods().stream()
                    .filter(pod -> servers.ip(pod).equals(call.host()))
                    .forEach(to -> servers.primaryOf(to)
                            .ifPresent(from -> handovers.add(new Handover(from, uid(from), to, uid(to)))));
        }
    }

    private String uid(String pod) {
        return pods.find(pod).orElseThrow().uid();
    }

    /** Returns the pods of the topology, and those that were added since. */
    public List<String> pods() {
        return Stream.concat(first.stream(), added.stream()).toList();
    }

    /**
     * Adds the pod with the next ordinal, and returns its name. The pod's server is empty and has not joined the
     * cluster.
     */
    public String addPod(String worker) {
        String pod = name + "-" + pods().size();
        pods.create(name, pod, worker);
        added.add(pod);
        return pod;
    }

    public List<Handover> handovers() {
        return List.copyOf(handovers);
    }

    public boolean slotsMoved() {
        return slotsMoved;
    }

    public boolean ownsSlots(String pod) {
        return !servers.slots(pod).isEmpty();
    }

    /** Kills the server. Its pod stays. */
    public void fail(String pod) {
        disturb();
        servers.kill(pod);
    }

    /**
     * Tells the checks that a failure or a person has changed the cluster. A pod with the label {@code drainable} can
     * be needed again, for example a replica whose primary has crashed. The checks then tolerate the label, but still
     * fail if the pod stops.
     */
    public void disturb() {
        failed = true;
        releasedBeforeFailure.addAll(released);
    }

    /** Fails unless the pod's shard keeps a working copy without it. Only the servers' true state counts, not what they answer. */
    void assertCanDoWithout(String pod) {
        if (!servers.up(pod)) {
            return;
        }
        assertFalse(ownsSlots(pod), () -> "the primary " + pod + " stops\n" + servers.placement());
        Optional<String> primary = servers.primaryOf(pod).filter(this::ownsSlots);
        boolean anotherCopy = pods().stream()
                .filter(other -> !other.equals(pod)
                        && servers.up(other)
                        && !pods.isTerminating(other)
                        && !servers.cannotSave(other))
                .anyMatch(other -> primary.equals(Optional.of(other))
                        || (servers.primaryOf(other).equals(primary) && servers.inSync(other)));
        assertTrue(
                primary.isEmpty() || anotherCopy,
                () -> pod + " stops with the last copy that would stay\n" + servers.placement());
    }

    /**
     * Checks the invariants of the servers, and that the cluster can do without each pod that is allowed to stop.
     *
     * @param releasedPods the pods of the namespace that the operator has allowed to stop at any moment
     */
    void check(Set<String> releasedPods) {
        released = pods().stream().filter(releasedPods::contains).collect(Collectors.toSet());
        releasedBeforeFailure.addAll(changedByHand);
        releasedBeforeFailure.retainAll(released);
        List<String> answeredFor = released.stream()
                .filter(pod -> !releasedBeforeFailure.contains(pod))
                .sorted()
                .toList();
        if (!topology.shards().isEmpty()) {
            servers.assertInvariants(answeredFor);
        }
        // The operator must never allow a shard's primary or its last replica to stop.
        List<String> needed = answeredFor.stream().filter(pods::needed).toList();
        assertEquals(List.of(), needed, () -> "released pods are needed\n" + servers.placement());
        assertEquals(0, servers.lostFailovers(), () -> "two failovers were requested at a time: " + handovers);
    }

    /**
     * Checks that the settings and the shards are as they were at the start. The roles within a shard may differ,
     * because the operator adapts the roles when pods have moved to other workers.
     */
    void assertRestored() {
        assertEquals(firstSettings, settings());
        int count = topology.shards().size();
        for (int i = 0; i < count; i++) {
            List<String> shard = topology.shards().get(i);
            SlotRanges slots = SlotRanges.of(i * SlotRanges.ALL / count, (i + 1) * SlotRanges.ALL / count - 1);
            boolean whole = shard.stream()
                    .allMatch(pod -> servers.up(pod)
                            && servers.slots(servers.primaryOf(pod).orElse(pod)).equals(slots));
            assertTrue(whole || failed, () -> shard + " do not serve " + slots + "\n" + servers.placement());
        }
    }

    private Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        topology.pods()
                .forEach(pod -> Setting.PUT_BACK.forEach(
                        setting -> settings.put(setting + " on " + pod, servers.setting(pod, setting))));
        return settings;
    }
}
