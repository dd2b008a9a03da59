package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a cluster as its owner has laid it out, and as its simulated servers really are. The test's checks compare
 * the operator's claims with this class, which takes no data from the operator.
 */
final class TrueCluster {
    /** The value in {@link #shardOf} for a spare node, which belongs to no shard. */
    static final int SPARE = -1;

    final String name;
    final WatchedCluster watched;
    final InMemoryCluster servers;
    final Volumes volumes;
    final List<SimulatedStatefulSets.StatefulSet> statefulSets = new ArrayList<>();

    /** The shard that the owner has given each member. */
    final Map<String, Integer> shardOf = new TreeMap<>();

    final Map<Integer, SlotRanges> slotsOf = new TreeMap<>();

    /**
     * Maps the name of each PodDisruptionBudget to its {@code maxUnavailable}. Each budget selects all pods of the
     * cluster.
     */
    final Map<String, Integer> budgets = new TreeMap<>();

    /** The members that have lost their files, or may have lost them, for a reason that is not the operator's fault. */
    final Set<String> lostFiles = new TreeSet<>();

    /** The servers that are silent, cannot save, or cannot reach their primary because of a fault. */
    final Set<String> faulty = new TreeSet<>();

    /** The primary that a person has chosen for a shard. */
    final Map<Integer, String> chosenPrimaries = new TreeMap<>();

    /** The replicas that the owner has given another primary. */
    final Set<String> movedByOwner = new TreeSet<>();
    /** Whether all servers lack the memory to take the slots of another shard. */
    boolean full;

    /**
     * The pods that have found their outdated files on a hostPath again, after an eviction that did not come from the
     * operator.
     */
    final Set<String> onOldFiles = new TreeSet<>();

    boolean hasNewPassword;
    boolean restoreSkipped;

    private final SimulatedNamespace namespace;
    private final SimulatedStatefulSets workloads;
    private final CaseLog story;
    private int changedAt = Integer.MIN_VALUE / 2;

    TrueCluster(CaseRun run, WatchedCluster watched, Volumes volumes) {
        this.namespace = run.namespace;
        this.workloads = run.workloads;
        this.story = run.story;
        this.name = watched.name;
        this.watched = watched;
        this.servers = watched.servers;
        this.volumes = volumes;
        List<List<String>> shards = watched.topology.shards();
        for (int shard = 0; shard < shards.size(); shard++) {
            slotsOf.put(shard, servers.slots(shards.get(shard).get(0)));
            for (String pod : shards.get(shard)) {
                shardOf.put(pod, shard);
            }
        }
        watched.topology.spares().forEach(pod -> shardOf.put(pod, SPARE));
        servers.replaceLostPrimaries();
    }

    /** Returns the present pods of the StatefulSets, including pods that are not members of the Redis cluster. */
    List<String> pods() {
        return watched.pods().stream()
                .filter(pod -> !namespace.scaledDown.contains(pod) || namespace.pods.exists(pod))
                .toList();
    }

    List<String> members(int shard) {
        return shardOf.keySet().stream()
                .filter(pod -> shardOf.get(pod) == shard)
                .toList();
    }

    void giveVolume(String pod) {
        switch (volumes) {
            case NONE -> namespace.pods.withoutVolume(pod);
            case LOCAL -> namespace.pods.scheduler().bind(pod, namespace.pods.machineOf(pod));
            case HOST_PATH -> namespace.pods.onHostPath(pod);
            case MOVABLE -> {}
        }
    }

    /** Creates or updates the simulated PodDisruptionBudgets, so that they cover all present pods of the cluster. */
    void applyBudgets() {
        budgets.forEach((budget, limit) -> namespace.pods.scheduler().addBudget(budget, pods(), limit));
    }

    /**
     * Records that a fault or a person is changing the cluster now. The checks give the operator some time to notice.
     */
    void changes() {
        changedAt = story.now();
        story.tellChange("last change of " + name, "at " + changedAt);
    }

    boolean changedWithin(int seconds) {
        return story.now() - changedAt <= seconds;
    }

    boolean ownsSlots(String pod) {
        return watched.ownsSlots(pod);
    }

    /** Returns the primary whose slots the pod serves or copies. */
    Optional<String> primaryFor(String pod) {
        return Optional.of(servers.primaryOf(pod).orElse(pod)).filter(this::ownsSlots);
    }

    /**
     * Returns the number of the shard that a primary serves. A primary that temporarily also has slots of another shard
     * still serves its own shard.
     */
    int servedBy(String primary) {
        SlotRanges slots = servers.slots(primary);
        return slotsOf.keySet().stream()
                .max(Comparator.comparing((Integer shard) ->
                                shardOf.getOrDefault(primary, SPARE).equals(shard)
                                        && slots.intersects(slotsOf.get(shard)))
                        .thenComparingInt(shard ->
                                slots.count() - slots.minus(slotsOf.get(shard)).count()))
                .orElseThrow();
    }

    Optional<String> primaryOf(int shard) {
        return pods().stream()
                .filter(pod -> servers.slots(pod).equals(slotsOf.get(shard)))
                .findFirst();
    }

    /** Returns whether the pod runs, and has all writes of a shard. */
    boolean isCopy(String pod) {
        return servers.up(pod) && primaryFor(pod).isPresent() && (ownsSlots(pod) || servers.inSync(pod));
    }

    /** Returns the other pods that have all writes of this pod's shard, and will keep them. */
    List<String> otherCopies(String pod) {
        Optional<String> primary = primaryFor(pod);
        return pods().stream()
                .filter(other -> !other.equals(pod) && primaryFor(other).equals(primary) && isCopy(other))
                .filter(other -> !namespace.pods.isTerminating(other) && !servers.cannotSave(other))
                .toList();
    }

    /**
     * Returns whether the pod's files have the last keys of its shard, because no running server has any keys of that
     * shard. Leftover keys of slots that have moved to another shard are ignored.
     */
    boolean hasLastFiles(String pod) {
        Optional<String> primary = primaryFor(pod);
        return primary.isPresent()
                && servers.holdsKeys(pod, servers.slots(primary.get()))
                && pods().stream()
                        .noneMatch(other -> servers.up(other)
                                && servers.holdsKeys(other)
                                && primaryFor(other).equals(primary));
    }

    /** Returns whether the member has no working copy because of a fault, as opposed to a drain, an update or a maintenance. */
    boolean isBroken(String pod) {
        return faulty.contains(pod)
                || workloads.crashes(pod)
                || ((lostFiles.contains(pod) || hasNewPassword) && !isCopy(pod));
    }

    /** Returns whether the member has restarted empty outside the cluster, and needs a person to join it again. */
    boolean runsOutside(String pod) {
        return lostFiles.contains(pod) && shardOf.containsKey(pod) && servers.up(pod) && !servers.isMember(pod);
    }

    /** Returns whether a shard is lost: a node has lost its files, and no pod has the keys of the shard any more. */
    boolean hasDestroyedShard() {
        return !lostFiles.isEmpty()
                && slotsOf.values().stream()
                        .anyMatch(slots -> pods().stream()
                                .noneMatch(pod -> primaryFor(pod)
                                                .filter(primary ->
                                                        servers.slots(primary).intersects(slots))
                                                .isPresent()
                                        && servers.holdsKeys(pod)));
    }

    /**
     * Returns whether the pod replicates a node that has lost its files for a reason that is not the operator's fault.
     */
    boolean followsLostFiles(String pod) {
        return servers.primaryOf(pod)
                .filter(primary -> lostFiles.stream().anyMatch(lost -> primary.startsWith(lost + "~")))
                .isPresent();
    }

    /** Returns on how many workers the given pods run. If the cluster spans three zones, it counts zones instead. */
    long places(List<String> pods, String further) {
        return Stream.concat(pods.stream(), Stream.of(further))
                .map(this::place)
                .distinct()
                .count();
    }

    String place(String pod) {
        Function<String, Optional<String>> zone =
                name -> namespace.pods.find(name).flatMap(PodFacts::zone);
        long zones = pods().stream()
                .filter(servers::isMember)
                .flatMap(name -> zone.apply(name).stream())
                .distinct()
                .count();
        return zone.apply(pod).filter(any -> zones > 2).orElse(namespace.pods.machineOf(pod));
    }

    /** Returns whether a copy of each shard and a majority of the primaries outlast any one worker or zone. */
    boolean isResilient() {
        List<String> primaries = pods().stream().filter(this::ownsSlots).toList();
        List<String> places = primaries.stream().map(this::place).toList();
        return places.stream().allMatch(place -> 2 * Collections.frequency(places, place) < places.size())
                && primaries.stream().allMatch(primary -> places(otherCopies(primary), primary) > 1);
    }

    /** Returns whether each slot has an owner that runs. */
    boolean servesAllSlots() {
        return SlotRanges.union(pods().stream().filter(servers::up).map(servers::slots))
                        .count()
                == SlotRanges.ALL;
    }

    boolean isSubjectOf(ProtectedClusterStatus status) {
        return status.workloads().stream()
                .anyMatch(workload ->
                        workload.name().equals(name) || workload.name().startsWith(name + "-"));
    }

    boolean hasMajority() {
        return servers.majorityWithout(List.of());
    }

    /** Returns the members that belong to a shard but have no working copy of that shard. */
    List<String> missingCopies() {
        return shardOf.keySet().stream()
                .filter(pod -> shardOf.get(pod) != SPARE && !isCopy(pod))
                .toList();
    }

    Optional<String> podAt(String ip) {
        return pods().stream()
                .filter(pod -> servers.up(pod) && servers.ip(pod).equals(ip))
                .findFirst();
    }

    /** Returns the role of each pod in one line. */
    String roles() {
        return pods().stream().map(this::role).collect(Collectors.joining(", "));
    }

    private String role(String pod) {
        String role = servers.primaryOf(pod)
                .map(primary -> "of " + primary + (servers.inSync(pod) ? "" : " unsynced"))
                .orElseGet(() -> servers.isMember(pod) ? servers.slots(pod).count() + " slots" : "alone");
        String place = namespace.pods.exists(pod) ? namespace.pods.machineOf(pod) : "pending";
        return pod + " (" + place + (servers.up(pod) ? "" : ", down") + ") " + role;
    }
}
