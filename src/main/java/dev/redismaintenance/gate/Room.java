package dev.redismaintenance.gate;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.BigKey;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.text.BacklogText;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * What can a server hold? This is the one rule for handovers, copies and slot moves, at both of their ends.
 *
 * <p>A primary may take as many bytes of somebody else's slots as it and each of its replicas may:
 *
 * <ol>
 * <li>{@code maxmemory} with {@code noeviction}: up to nine tenths of it, with a tenth more than the data for the overhead of
 *     taking it.</li>
 * <li>{@code maxmemory} with a policy that evicts: the data one and a quarter times below it, since the server would drop keys in
 *     silence (measured: 71,070 of 99,981 keys lost on a full one).</li>
 * <li>The container's memory limit: up to four fifths of it; above that a fork or a burst of clients gets the server killed.</li>
 * </ol>
 *
 * <p>A server that takes data is counted {@linkplain Memory#withFullBacklog with a full replication backlog}.
 *
 * <p>A node takes a whole shard up to the same shares of its limits. A limit that is no lower than that of the present primary always
 * suffices, since the shard is no worse off.
 *
 * <p>What returns to the node in maintenance may fill its limits whole, and the {@code maxmemory} of its replicas does not count. Without
 * the maintenance it would be there as well.
 *
 * <p>A server that sends data needs memory for that within its container's limit. {@code maxmemory} counts neither a fork nor the buffers
 * of replicas ({@code freeMemoryGetNotCountedMemory}).
 *
 * <p>Where there is no limit, there is room: what the machine has is not known here.
 *
 * <p>Where keys may be lost ({@link KeyLoss}), a server that evicts has room for as much as it may evict: its {@code maxmemory} holds it
 * where it is. Slots that go without their keys need none, but clients write new ones: who refuses writes, or soon will, is no place for
 * them.
 */
public final class Room {
    /** No limit is known. */
    public static final long UNLIMITED = Long.MAX_VALUE;
    /** A fork under heavy writes took 58 % of the used memory for copy-on-write, and 16 % for its stream (measured, Valkey 9.1). */
    private static final double FORK = 0.75;
    /** MIGRATE holds a key twice more: as its dump, and in the command that it sends ({@code migrateCommand}). */
    private static final int COPIES_OF_KEY = 2;

    /** Whose data a node is to take, and up to which share of its limits. */
    enum Data {
        /** The maintenance has chosen the node for them. */
        OF_OTHERS(0.9, 0.8),
        /** They return to the node. */
        OWN(1, 1);

        private final double ofMaxmemory;
        private final double ofContainer;

        Data(double ofMaxmemory, double ofContainer) {
            this.ofMaxmemory = ofMaxmemory;
            this.ofContainer = ofContainer;
        }
    }

    private Room() {
    }

    public static long of(ClusterView view, Member primary, KeyLoss allowed) {
        return of(view, primary, allowed, Data.OF_OTHERS);
    }

    static long of(ClusterView view, Member primary, KeyLoss allowed, Data data) {
        return Stream.concat(Stream.of(primary), view.replicasOf(primary.id()).stream().filter(Member::reachable))
                .mapToLong(m -> room(m, data == Data.OF_OTHERS || m.id().equals(primary.id()), allowed, data)).min().orElseThrow();
    }

    /** Returns how many bytes of its own slots the node could take back once it is empty. The node must have a report. */
    public static long forReturn(ClusterView view, Member node, KeyLoss allowed) {
        ClusterView emptied = view.withReport(node.id(), report -> report.with(ReplicationBacklogCheck.afterSending(report).withoutData()));
        return room(emptied.members().get(node.id()), true, allowed, Data.OWN);
    }

    private static long room(Member m, boolean byMaxmemory, KeyLoss allowed, Data data) {
        if (m.report().isEmpty()) {
            return 0;
        }
        long room = allowed == KeyLoss.NONE ? own(m, data) : lossy(m, allowed, data);
        return byMaxmemory ? room : Math.max(room, inContainer(m, data));
    }

    /** Why the node could not hold the shard as its primary. A replica ignores {@code maxmemory}, and obeys it once it is promoted. */
    public static Optional<String> cannotServe(Member node, Member primary) {
        return cannotServe(node, primary, KeyLoss.NONE, Data.OF_OTHERS);
    }

    /** Returns whether the node could hold a copy of the shard, but not within its {@code maxmemory}. */
    public static boolean lacksOnlyMaxmemory(Member node, Member primary) {
        return cannotServe(node, primary).isPresent() && cannotReplicate(node, primary, Data.OF_OTHERS).isEmpty();
    }

    /** The same where the request may allow the loss of keys. */
    public static Optional<String> cannotServe(Member node, Member primary, KeyLoss allowed) {
        return cannotServe(node, primary, allowed, Data.OF_OTHERS);
    }

    static Optional<String> cannotServe(Member node, Member primary, KeyLoss allowed, Data data) {
        boolean mayEvict = allowed != KeyLoss.NONE && memory(node).filter(m -> m.evictable() == 1).isPresent();
        Optional<String> maxmemory = mayEvict ? Optional.empty() : lacks(node, primary, "maxmemory", Room::maxmemory, data.ofMaxmemory);
        return maxmemory.or(() -> cannotReplicate(node, primary, data));
    }

    /** Why the node could not hold a copy of the shard. */
    static Optional<String> cannotReplicate(Member node, Member primary, Data data) {
        return lacks(node, primary, "container memory limit", Room::container, data.ofContainer);
    }

    private static Optional<String> lacks(Member node, Member primary, String name, ToLongFunction<Member> limit, double share) {
        long own = limit.applyAsLong(node);
        long present = limit.applyAsLong(primary);
        long needed = Math.max(withFullBacklog(primary), node.replicaOf(primary.id()) ? withFullBacklog(node) : 0);
        if (own == 0 || (present > 0 && own >= present) || needed <= own * share) {
            return Optional.empty();
        }
        return Optional.of("cannot hold the " + Bytes.text(needed) + " of the shard of " + primary.name() + ": its " + name + " is "
                + Bytes.text(own) + ", and it needs " + Bytes.text((long) Math.ceil(needed / share)) + backlogClause(primary));
    }

    /** The memory that a fork of this server may take: for a full copy, and for an atomic migration. */
    public static long forFork(Member source) {
        return (long) (used(source) * FORK);
    }

    /** The memory that the source takes while these of its slots move key by key; keys that are not known as big need next to none. */
    public static long forKeys(Inventory inventory, SlotRanges slots) {
        return COPIES_OF_KEY * inventory.bigKeys().stream().filter(key -> slots.contains(key.slot()))
                .mapToLong(BigKey::bytes).max().orElse(0);
    }

    /** Why the server could not take so much more memory while it sends data. */
    static Optional<String> cannotSend(Member source, long extra) {
        long limit = container(source);
        if (limit == 0 || extra == 0 || used(source) + extra <= limit) {
            return Optional.empty();
        }
        return Optional.of("uses " + Bytes.text(used(source)) + " and needs up to " + Bytes.text(extra)
                + " more to send its data, but its container memory limit is " + Bytes.text(limit));
    }

    /** Returns why the server could not fork once it has received so many bytes. */
    public static Optional<String> cannotFork(Member target, long incoming) {
        return cannotSend(target, incoming + (long) ((used(target) + incoming) * FORK));
    }

    /** Why the server could not fork. */
    public static Optional<String> cannotFork(Member source) {
        return cannotSend(source, forFork(source));
    }

    /**
     * Returns whether the server lacks the memory to send slots atomically: for the fork, or on Redis for the
     * {@link ReplicationBacklogCheck}.
     */
    public static boolean onlyKeyByKey(Member source, KeyLoss allowed) {
        boolean startsBacklog = source.report().filter(report -> report.way() == MoveWay.ATOMIC_FROM_TARGET).isPresent();
        return cannotFork(source).isPresent() || (startsBacklog && ReplicationBacklogCheck.doesNotFit(source, allowed).isPresent());
    }

    /** Returns how slots move from the source to the target. Every server can move them key by key. */
    public static MoveWay way(Member source, Member target, KeyLoss allowed) {
        if (!source.reachable() || !target.reachable() || onlyKeyByKey(source, allowed)) {
            return MoveWay.KEY_BY_KEY;
        }
        return source.report().orElseThrow().wayTo(target.report().orElseThrow());
    }

    public static MoveWay way(ClusterView view, Transfer transfer, KeyLoss allowed) {
        return view.member(transfer.from()).flatMap(source -> view.member(transfer.to()).map(target -> way(source, target, allowed)))
                .orElse(MoveWay.KEY_BY_KEY);
    }

    /** Returns whether slots would move key by key from this server to some primary. Its big keys must be known then. */
    public static boolean mayMoveKeyByKey(ClusterView view, Member source, KeyLoss allowed) {
        return source.reachable() && view.all().stream()
                .filter(other -> other.role() == Role.PRIMARY && other.reachable() && !other.id().equals(source.id()))
                .anyMatch(target -> !way(source, target, allowed).atomic());
    }

    /** Does the count tell what a move from this server needs to know? One that was made for an atomic move knows no big keys. */
    public static boolean suffices(Inventory inventory, ClusterView view, Member source, KeyLoss allowed) {
        return inventory.exact() || !mayMoveKeyByKey(view, source, allowed);
    }

    private static Optional<Memory> memory(Member m) {
        return m.report().map(NodeReport::memory);
    }

    private static long used(Member m) {
        return memory(m).map(Memory::used).orElse(0L);
    }

    private static long withFullBacklog(Member m) {
        return memory(m).map(Memory::withFullBacklog).orElse(0L);
    }

    static String backlogClause(Member m) {
        return BacklogText.growth(memory(m).map(Memory::backlogToFill).orElse(0L));
    }

    private static long maxmemory(Member m) {
        return memory(m).map(Memory::limit).orElse(0L);
    }

    private static long container(Member m) {
        return m.pod().map(PodFacts::memoryLimit).orElse(0L);
    }

    private static long lossy(Member m, KeyLoss allowed, Data data) {
        Memory memory = m.report().orElseThrow().memory();
        long container = container(m);
        if (memory.limit() == 0 || container > 0 && container < memory.limit()) {
            return allowed == KeyLoss.DROPPED && own(m, data) > 0 ? UNLIMITED : own(m, data);
        }
        if (memory.evictable() == 1 || allowed == KeyLoss.DROPPED && memory.used() < memory.fillable(allowed)) {
            return UNLIMITED;
        }
        return own(m, data) + scaled((long) (memory.dataset() * memory.evictable()), Memory.BELOW_EVICTION);
    }

    private static long own(Member m, Data data) {
        NodeReport report = m.report().orElseThrow();
        Memory memory = report.memory();
        long room = UNLIMITED;
        if (memory.limit() > 0) {
            room = report.evicts() ? scaled(memory.limit() - memory.withFullBacklog(), Memory.BELOW_EVICTION)
                    : scaled((long) (memory.limit() * data.ofMaxmemory) - memory.withFullBacklog(), Memory.OVERHEAD);
        }
        return Math.min(room, inContainer(m, data));
    }

    private static long inContainer(Member m, Data data) {
        return container(m) == 0 ? UNLIMITED : scaled((long) (container(m) * data.ofContainer) - withFullBacklog(m), Memory.OVERHEAD);
    }

    private static long scaled(long free, double divisor) {
        return Math.max(0, (long) (free / divisor));
    }

    static String text(long room) {
        return room == UNLIMITED ? "no limit" : Bytes.text(room);
    }
}
