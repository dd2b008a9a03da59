package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.slots.BigKey;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.SlotWork;
import dev.redismaintenance.server.atomic.AtomicMove;
import dev.redismaintenance.server.atomic.RedisAtomicMove;
import dev.redismaintenance.server.atomic.SourceTrim;
import dev.redismaintenance.server.atomic.UnderWay;
import dev.redismaintenance.server.atomic.ValkeyJobs;
import dev.redismaintenance.server.keybykey.KeyByKeyMove;
import dev.redismaintenance.server.slots.Databases;
import dev.redismaintenance.server.slots.KeyCount;
import dev.redismaintenance.server.slots.Libraries;
import dev.redismaintenance.server.slots.Owners;
import dev.redismaintenance.server.slots.SlotCount;
import dev.redismaintenance.server.slots.StreamSlots;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** {@link SlotWork} over the network: takes the best way that is safe between the two servers. For any number of threads. */
public final class JedisSlotWork implements SlotWork {

    private final Servers servers;
    /** Waits ten seconds for an answer: a server that deletes the keys of a job answers nothing meanwhile. */
    private final Exchange exchange = new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(10));
    private final UnderWay underWay = new UnderWay();
    private final WaysInUse ways = new WaysInUse();

    public JedisSlotWork() {
        this(new JedisServers());
    }

    /** @param servers gives the reports from which the way is chosen */
    public JedisSlotWork(Servers servers) {
        this.servers = servers;
    }

    /**
     * Before an atomic move each slot's share of the data is enough. Not where servers drop keys to make room, which are set alike in a cluster: one
     * big key more than was reckoned with, and others are lost.
     */
    @Override
    public Inventory count(Endpoint server, NodeId node, SlotRanges slots, Listener listener) throws ServerException {
        NodeReport report = servers.report(server);
        boolean atomic = report.wayTo(report).atomic();
        if (atomic && !report.evicts()) {
            try (Line line = exchange.open(server)) {
                return SlotCount.inventory(line, node, slots);
            }
        }
        Inventory every = countEveryKey(server, node, slots, listener);
        // an atomic job copies in another process, and no key is so big that it would have to be told: 206 MB held clients up for 26 ms (measured, 9.1)
        return atomic ? new Inventory(node, slots, every.slots(), false, List.of(), every.libraries()) : every;
    }

    @Override
    public Inventory countEveryKey(Endpoint server, NodeId node, SlotRanges slots, Listener listener) throws ServerException {
        return new KeyCount(exchange).count(server, node, slots, listener);
    }

    /**
     * What is half-way key by key is finished that way first: servers refuse atomic jobs while a slot is open. And so go slots of which the
     * target has {@link #leftOver keys}, since that way clears them. Slots with streams go last, because the atomic tasks bring
     * the function libraries that a move key by key demands.
     */
    @Override
    public void move(Order order, Listener listener) throws ServerException {
        NodeReport source = servers.report(order.source());
        NodeReport target = servers.report(order.target());
        requireNoWritesLeftBehind(order, target);
        MoveWay way = order.mayFork() ? source.wayTo(target) : MoveWay.KEY_BY_KEY;
        if (way == MoveWay.KEY_BY_KEY || replacesLibrary(order, source, target)) {
            moveKeyByKey(order, listener);
            return;
        }
        SlotRanges first = Owners.openSlots(source.own()).plus(Owners.openSlots(target.own())).common(order.transfer().slots());
        if (way == MoveWay.ATOMIC_FROM_SOURCE) {
            first = first.plus(leftOver(order, target));
        }
        if (!first.isEmpty()) {
            moveKeyByKey(part(order, first), listener);
        }
        SlotRanges streams = withStreams(order, source, listener).minus(first);
        SlotRanges rest = order.transfer().slots().minus(first).minus(streams);
        if (!rest.isEmpty() && !listener.stopped()) {
            moveWhole(part(order, rest), way, listener);
        }
        if (!streams.isEmpty() && !listener.stopped()) {
            moveKeyByKey(part(order, streams), listener);
        }
    }

    /** Slots that a task is moving already stay with it: Redis refuses to open them. */
    private SlotRanges withStreams(Order order, NodeReport source, Listener listener) throws ServerException {
        if (!source.needs(Precaution.STREAMS_KEY_BY_KEY)) {
            return SlotRanges.NONE;
        }
        SlotRanges going = SlotRanges.union(source.jobs().stream().filter(SlotJob::active).map(SlotJob::slots));
        try (Line line = exchange.open(order.source())) {
            return StreamSlots.on(line, listener).common(order.transfer().slots()).minus(going);
        }
    }

    /** A move deletes the {@link #leftOver keys} that the target has in the slots. Those that MSETEX has written are no copies. */
    private void requireNoWritesLeftBehind(Order order, NodeReport target) throws ServerException {
        if (!target.needs(Precaution.NO_MOVE_UNDER_MSETEX)) {
            return;
        }
        SlotRanges closed = order.transfer().slots().minus(Owners.openSlots(target.own()));
        SlotRanges slots = leftOver(part(order, closed), target);
        if (!slots.isEmpty()) {
            throw new ServerException(ServerException.Kind.Refused, order.target() + " has keys in " + Plural.of(slots.count(), "slot")
                    + " that it does not own, such as slot " + slots.stream().findFirst().orElseThrow() + ", and they may be writes of "
                    + "MSETEX. Write them again through the cluster, and then run CLUSTER FLUSHSLOT there for each such slot");
        }
    }

    /**
     * Looks for keys that are too big first. The planner has not done so if it expected an atomic move. Open slots are finished in
     * any case.
     */
    private void moveKeyByKey(Order order, Listener listener) throws ServerException {
        NodeReport source = servers.report(order.source());
        SlotRanges closed = order.transfer().slots().common(source.own().slots()).minus(Owners.openSlots(source.own()));
        if (order.inventory().filter(inventory -> !inventory.exact()).isPresent() && !closed.isEmpty()) {
            Inventory counted = countEveryKey(order.source(), order.transfer().from(), closed, listener);
            List<BigKey> tooBig = counted.tooBig(closed, source.nodeTimeoutOrDefault());
            if (!tooBig.isEmpty()) {
                BigKey key = tooBig.getFirst();
                throw new ServerException(ServerException.Kind.Refused, "slot " + key.slot() + " has to move key by key, but a "
                        + key.type() + " of " + Bytes.text(key.bytes()) + " in it would block " + order.source()
                        + " until it is reported as failed. Split or delete that key");
            }
        }
        move(order, MoveWay.KEY_BY_KEY, listener);
    }

    @Override
    public void startSave(Endpoint server) throws ServerException {
        try (Line line = exchange.open(server)) {
            BackgroundSave.start(line);
        }
    }

    /** A task that is under way has brought its libraries already, so it meets no conflict when it is taken up again. */
    private boolean replacesLibrary(Order order, NodeReport source, NodeReport target) throws ServerException {
        if (!source.way().bringsLibraries() || !source.profile().hasLibraries() || !target.profile().hasLibraries()) {
            return false;
        }
        try (Line from = exchange.open(order.source()); Line to = exchange.open(order.target())) {
            return Libraries.conflict(from, to);
        }
    }

    /**
     * Key by key where a module turns out to forbid the atomic way: Valkey's own header names {@code SETSLOT} for such modules. And where
     * keys may be dropped for want of room, since an atomic job takes all or nothing.
     */
    private void moveWhole(Order order, MoveWay way, Listener listener) throws ServerException {
        try {
            move(order, way, listener);
        } catch (ServerException e) {
            boolean dropping = order.allowed() == KeyLoss.DROPPED && e.kind() == ServerException.Kind.OutOfMemory;
            if (!dropping && !ValkeyJobs.refusedForModule(e.getMessage())) {
                throw e;
            }
            moveKeyByKey(order, listener);
        }
    }

    /** Waits until this way is free. */
    private void move(Order order, MoveWay way, Listener listener) throws ServerException {
        while (!ways.begins(order.transfer(), way)) {
            if (listener.stopped()) {
                return;
            }
            AtomicMove.sleep(AtomicMove.LOOK_EVERY);
        }
        try {
            if (way.atomic()) {
                moveAtomically(order, way, listener);
            } else {
                new KeyByKeyMove(exchange).move(order, listener);
            }
        } finally {
            ways.ended(order.transfer());
        }
    }

    /**
     * Slots of the source of which the target has keys, left by a move that was broken off. A Valkey that is to take such a slot atomically
     * ends with a failed assertion, and what it has in memory is gone (measured, 9.1.2: kvstore.c, kvstoreSetIsImporting). What a job is
     * bringing there just now is no leftover; the jobs are asked for after the keys, so that none is overlooked.
     */
    private SlotRanges leftOver(Order order, NodeReport target) throws ServerException {
        SlotRanges some;
        try (Line line = exchange.open(order.target())) {
            some = SlotRanges.of(Databases.of(line).count(order.transfer().slots().minus(target.own().slots())).keySet());
        }
        if (some.isEmpty()) {
            return some;
        }
        NodeReport now = servers.report(order.target());
        SlotRanges coming = Stream.of(servers.report(order.source()), now).flatMap(r -> r.jobs().stream()).filter(SlotJob::active).map(SlotJob::slots)
                .reduce(SlotRanges.NONE, SlotRanges::plus);
        return some.minus(coming).minus(now.own().slots());
    }

    private static Order part(Order order, SlotRanges slots) {
        return new Order(new Transfer(order.transfer().from(), order.transfer().to(), slots), order.source(), order.target(), order.witnesses(),
                order.inventory(), order.allowed(), order.mayFork(), order.members());
    }

    private void moveAtomically(Order order, MoveWay way, Listener listener) throws ServerException {
        underWay.begins(order);
        try (Line source = exchange.open(order.source()); Line target = exchange.open(order.target())) {
            if (way == MoveWay.ATOMIC_FROM_SOURCE) {
                new AtomicMove(source, target, order, listener, underWay, exchange).run();
            } else {
                new RedisAtomicMove(source, target, order, listener).run();
                SourceTrim.await(source, listener);
            }
        } finally {
            underWay.ended(order);
        }
    }
}
