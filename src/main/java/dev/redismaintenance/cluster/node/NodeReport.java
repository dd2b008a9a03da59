package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What one server said about itself and the cluster when it was asked.
 *
 * @param flavour      {@code redis} or {@code valkey}
 * @param version      the server's version
 * @param stateOk      {@code cluster_state:ok}
 * @param currentEpoch the highest epoch it has seen
 * @param keys         keys in all its databases
 * @param loading      whether it is reading its data from disk
 * @param settings     the run-time settings that were asked for ({@link Setting}); one that the server does not know is absent
 * @param rows         its {@code CLUSTER NODES}
 * @param way          the best way that it offers to move slots, whatever its faults; see {@link #wayTo}
 * @param jobs         atomic migrations that it tells of, ended ones included
 * @param persistence  whether it can write to its disk
 * @param profile      its users, modules and function libraries
 */
public record NodeReport(String flavour, String version, String runId, boolean stateOk, long currentEpoch, long keys,
                         boolean loading, Replication replication, Memory memory, Map<String, String> settings,
                         List<NodeRow> rows, MoveWay way, List<SlotJob> jobs, Persistence persistence, ServerProfile profile) {
    public NodeReport {
        settings = Map.copyOf(settings);
        rows = Rows.of(rows);
        jobs = List.copyOf(jobs);
    }

    public NodeReport(String flavour, String version, String runId, boolean stateOk, long currentEpoch, long keys, boolean loading,
                      Replication replication, Memory memory, Map<String, String> settings, List<NodeRow> rows, MoveWay way,
                              List<SlotJob> jobs) {
        this(flavour, version, runId, stateOk, currentEpoch, keys, loading, replication, memory, settings, rows, way, jobs,
                Persistence.SOUND);
    }

    public NodeReport(String flavour, String version, String runId, boolean stateOk, long currentEpoch, long keys, boolean loading,
                      Replication replication, Memory memory, Map<String, String> settings, List<NodeRow> rows, MoveWay way,
                      List<SlotJob> jobs, Persistence persistence) {
        this(flavour, version, runId, stateOk, currentEpoch, keys, loading, replication, memory, settings, rows, way, jobs, persistence,
                ServerProfile.PLAIN);
    }

    public NodeReport with(ServerProfile other) {
        return new NodeReport(flavour, version, runId, stateOk, currentEpoch, keys, loading, replication, memory, settings, rows, way, jobs,
                persistence, other);
    }

    public NodeReport with(Memory other) {
        return new NodeReport(flavour, version, runId, stateOk, currentEpoch, keys, loading, replication, other, settings, rows, way, jobs,
                persistence, profile);
    }

    /** The same server with another value of a setting. */
    public NodeReport with(String setting, String value) {
        Map<String, String> changed = new TreeMap<>(settings);
        changed.put(setting, value);
        return new NodeReport(flavour, version, runId, stateOk, currentEpoch, keys, loading, replication, memory, changed, rows, way, jobs,
                persistence, profile);
    }

    /** The same server with so many keys. */
    public NodeReport with(long newKeys) {
        return new NodeReport(flavour, version, runId, stateOk, currentEpoch, newKeys, loading, replication, memory, settings, rows, way,
                jobs, persistence, profile);
    }

    /** The same server, of which something else is known about its disk. */
    public NodeReport with(Persistence known) {
        return new NodeReport(flavour, version, runId, stateOk, currentEpoch, keys, loading, replication, memory, settings, rows, way, jobs,
                known, profile);
    }

    /** The same server once it has learnt its own address. */
    public NodeReport at(String host) {
        return with(replication, rows.stream().map(row -> row.myself() ? row.at(host) : row).toList());
    }

    /** Returns the report once this server has the new address of another node. */
    public NodeReport finding(NodeId other, String host) {
        return with(replication, rows.stream().map(row -> row.id().equals(other) ? row.at(host) : row).toList());
    }

    /** The same server once it takes the cluster for in order. */
    public NodeReport inOrder() {
        return new NodeReport(flavour, version, runId, true, currentEpoch, keys, loading, replication, memory, settings, rows, way, jobs,
                persistence, profile);
    }

    public Rows lines() {
        return (Rows) rows;
    }

    public NodeReport without(NodeId forgotten) {
        return with(replication, rows.stream().filter(row -> !row.id().equals(forgotten)).toList());
    }

    public NodeReport with(Replication newReplication, List<NodeRow> newRows) {
        return new NodeReport(flavour, version, runId, stateOk, currentEpoch, keys, loading, newReplication, memory, settings, newRows, way,
                jobs, persistence, profile);
    }

    /** Its own line. */
    public NodeRow own() {
        return lines().own().orElseThrow(() -> new NoSuchElementException("a server listed no line of its own in CLUSTER NODES"));
    }

    public NodeId id() {
        return own().id();
    }

    public Optional<NodeRow> row(NodeId id) {
        return lines().row(id);
    }

    public Optional<String> setting(String name) {
        return Optional.ofNullable(settings.get(name));
    }

    /** Where it is full it drops keys to make room, in silence. */
    public boolean evicts() {
        return memory.limit() > 0 && setting(Setting.MAXMEMORY_POLICY).filter(policy -> !policy.equals("noeviction")).isPresent();
    }

    public DataFormat format() {
        return DataFormat.of(flavour, version);
    }

    /** Of silence, after which the others take it for failed. */
    public Optional<Duration> nodeTimeout() {
        return setting(Setting.NODE_TIMEOUT).map(Long::parseLong).map(Duration::ofMillis);
    }

    public Duration nodeTimeoutOrDefault() {
        return nodeTimeout().orElse(Duration.ofSeconds(15));
    }

    /** It knows no other node: a node that was reset, or has lost its memory. */
    public boolean alone() {
        return rows.stream().allMatch(NodeRow::myself);
    }

    /** A replica can become an empty primary and stay a member (Valkey 9: {@code CLUSTER REPLICATE NO ONE}); others forget the cluster. */
    public boolean letsGoAsMember() {
        return way == MoveWay.ATOMIC_FROM_SOURCE;
    }

    /** Returns whether its version has a fault that calls for the precaution. */
    public boolean needs(Precaution precaution) {
        return ServerFaults.demand(precaution, flavour, version);
    }

    /** Returns the best way to move slots to the target that both servers offer, and in which neither has a known fault. */
    public MoveWay wayTo(NodeReport target) {
        if (way != target.way || needs(Precaution.KEY_BY_KEY) || target.needs(Precaution.KEY_BY_KEY)) {
            return MoveWay.KEY_BY_KEY;
        }
        boolean mayReject = target.needs(Precaution.KEY_BY_KEY_WITH_MIN_REPLICAS)
                && target.setting(Setting.MIN_REPLICAS_TO_WRITE).filter(count -> !count.equals("0")).isPresent();
        return mayReject ? MoveWay.KEY_BY_KEY : way;
    }

    /** Returns whether it can load every key that the source sends key by key, or at least rejects what it cannot read. */
    public boolean readsKeysOf(NodeReport source) {
        boolean misreads = needs(Precaution.NO_FOREIGN_LISTPACKS)
                && needs(Precaution.COMPARE_LISTPACKS) != source.needs(Precaution.COMPARE_LISTPACKS);
        return !misreads && format().readsKeysOf(source.format());
    }
}
