package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.BigKey;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork.Listener;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.slots.BlockingEstimate;
import dev.redismaintenance.server.slots.Databases;
import dev.redismaintenance.server.slots.IncompatibleTargetRollback;
import dev.redismaintenance.server.slots.Libraries;
import dev.redismaintenance.server.wire.Exchange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Moves slots with {@code SETSLOT} and {@code MIGRATE}, the way that every server has.
 * <ol>
 * <li>Look at both ends ({@link HalfWay}); what the target owns already, the source is told. Where the target cannot read the source's keys
 * nothing is opened ({@link IncompatibleTargetRollback}).</li>
 * <li>Slots that are open already go first, the others ascending, in groups ({@link SlotGroup}).</li>
 * <li>A group is opened when the target has room for it ({@link TargetMemory}) and its {@link Leftovers} are gone, in the same writes that
 * close the one before ({@link SlotStates}).</li>
 * <li>Its keys are carried over ({@link KeyCarrier}), one of the source's {@link Databases} after the other, until the source counts none: a database
 * that is left without any gets no new ones in open slots, COPY, MOVE and scripts from another database included (9.1.2). Then the group may be
 * closed.</li>
 * <li>Where the target has no room for all of them and the order allows it, their keys are deleted ({@link KeyDropper}) and the slots go
 * empty: filled to the brim, a target that evicts nothing would refuse what clients write.</li>
 * <li>Stopped, no room, {@link MsetexWatch}, a target that lacks {@link Libraries} of the source, or {@link TargetReplicationWait} that
 * stay behind: the open group is finished, no other is opened.</li>
 * <li>When all have arrived, {@link StrayCopies} are deleted.</li>
 * </ol>
 * Properties:
 * <ul>
 * <li>Cut anywhere, the next order with the same slots goes on: each step looks at the servers only.</li>
 * <li>Of a key on both sides the source's copy is the truth until the slot is the target's, and overwrites the other (REPLACE). A key only
 * on the target is the target's: while the slot is open, clients are sent there for what the source does not have.</li>
 * <li>An open slot is always finished forward, unless none of its keys has moved and none can. To bring it back, keys would have to move
 * while the source answers for missing ones with nil (not MIGRATING), or writes would have to reach two places (MIGRATING and keys coming
 * back): either loses or invents.</li>
 * <li>A source that died with a slot open and whose replica took over without knowing it (redis 7.0/8.0, measured): the target still has it
 * IMPORTING, so it is opened again from the new source. What clients read as nil, or wrote anew, until then, no client's move could have saved: the
 * new source's copy wins.</li>
 * <li>A client that deletes a key on the source between a MIGRATE that ended without a certain answer and its repetition may find the
 * copy again on the target; the repetition follows at once. The servers' own tool does not repeat at all.</li>
 * </ul>
 */
public final class KeyByKeyMove {
    private static final Duration SOURCE_ANSWERS = Duration.ofSeconds(20);
    private static final Duration UNCOUNTED = Duration.ofSeconds(60);

    private final Exchange exchange;

    public KeyByKeyMove(Exchange exchange) {
        this.exchange = exchange;
    }

    /** As {@code SlotWork.move}. */
    public void move(Order order, Listener listener) throws ServerException {
        try (Fan source = Fan.open(exchange, order.source(), sourceAnswers(order));
                Fan target = Fan.open(exchange, order.target(), exchange.readTimeout().plus(SOURCE_ANSWERS));
                Witnesses witnesses = new Witnesses(order.witnesses(), order.transfer().to(), exchange);
                TargetReplicationWait replicas = new TargetReplicationWait(target, order, listener, exchange)) {
            new Going(order, listener, source, target, witnesses).go(replicas);
        }
    }

    /** While MIGRATE runs the source answers nothing. */
    private static Duration sourceAnswers(Order order) {
        return SOURCE_ANSWERS.plus(order.inventory().filter(Inventory::exact).map(i -> i.bigKeys().stream().map(BigKey::bytes).max(Comparator.naturalOrder())
                .map(BlockingEstimate::atMost).orElse(Duration.ZERO).multipliedBy(3)).orElse(UNCOUNTED));
    }

    private final class Going {
        private final Order order;
        private final Listener listener;
        private final Fan source;
        private final Fan target;
        private final Witnesses witnesses;

        Going(Order order, Listener listener, Fan source, Fan target, Witnesses witnesses) {
            this.order = order;
            this.listener = listener;
            this.source = source;
            this.target = target;
            this.witnesses = witnesses;
        }

        void go(TargetReplicationWait replicas) throws ServerException {
            HalfWay start = HalfWay.between(order.transfer(), source.first(), target.first());
            SlotStates states = new SlotStates(source, target, order.transfer());
            states.tellSource(start.untold());
            states.tellTarget(start.unheard());
            ended(new SlotGroup(start.untold(), 0, 0));
            Leftovers leftovers = new Leftovers(target.first(), order.transfer().from(), start.fresh());
            leftovers.completeInterrupted(start.onlyImporting());

            Optional<Inventory> inventory = order.inventory().filter(Inventory::exact);
            Databases databases = Databases.of(source.first());
            databases.requireAlsoAt(target.first());
            Map<Integer, Long> keys = databases.count(start.open().plus(start.fresh()));
            Optional<IncompatibleTargetRollback> unreadable = keys.isEmpty() ? Optional.empty()
                    : IncompatibleTargetRollback.between(order.transfer(), source.first(), target.first());
            if (unreadable.isPresent()) {
                SlotRanges left = SlotRanges.of(keys.keySet());
                states.close(start.open().minus(left));
                ended(new SlotGroup(start.open().minus(left), 0, 0));
                throw unreadable.get().closeSlots(start.open().common(left));
            }
            SlotBytes bytes = new SlotBytes(inventory, source.first());
            long atOnce = source.successorForgetsOpenSlots() || target.successorForgetsOpenSlots() ? SlotGroup.BYTES_AT_RISK : SlotGroup.BYTES;
            List<SlotGroup> groups = new ArrayList<>(SlotGroup.of(start.open(), atOnce, keys, slot -> bytes.of(slot, keys.get(slot))));
            groups.addAll(SlotGroup.of(start.fresh(), atOnce, keys, slot -> bytes.of(slot, keys.get(slot))));
            TargetMemory memory = new TargetMemory(target.first(), order.allowed());
            Optional<ServerException> lacking = start.fresh().isEmpty() ? Optional.empty()
                    : Libraries.lacking(source.first(), target.first(), order.witnesses(), exchange);
            // it tells of all databases together, and each of them has to be asked for its big keys
            KeyCarrier carrier = new KeyCarrier(source.first(), Migrate.between(source.first(), target.first(), order.transfer().to()),
                    inventory.filter(i -> !databases.several()));

            boolean empty = order.allowed() == KeyLoss.DROPPED
                    && memory.lacksRoomFor(groups.stream().mapToLong(SlotGroup::bytes).sum()).isPresent();
            MsetexWatch msetex = new MsetexWatch(source.first(), target.first());
            SlotGroup last = SlotGroup.NONE;
            for (SlotGroup group : groups) {
                boolean begun = group.slots().intersects(start.open());
                Optional<ServerException> behind = begun ? Optional.empty() : replicas.awaitCopy();
                if (!begun && listener.stopped()) {
                    break;
                }
                Optional<ServerException> full = empty ? Optional.empty() : memory.lacksRoomFor(group.bytes());
                Optional<ServerException> unsafe = begun ? Optional.empty() : msetex.objection().or(() -> lacking);
                Optional<ServerException> refused = unsafe.or(() -> full.filter(e -> !mayDropFor(e))).or(() -> behind);
                if (refused.isPresent()) {
                    states.close(last.slots());
                    ended(last);
                    throw refused.get();
                }
                leftovers.clear(group.slots());
                states.turn(last.slots(), group.slots());
                ended(last);
                last = empty || full.isPresent() ? drop(databases, group) : carry(databases, carrier, group);
            }
            // No slot is left to hold back, so the last ones are closed even if a replica stays behind.
            replicas.awaitCopy();
            states.close(last.slots());
            ended(last);
            requireClosed();
            Optional<ServerException> evicts = memory.isFull();
            if (evicts.isPresent()) {
                throw evicts.get();
            }
            clearStrayCopies();
        }

        /** The slots have arrived whatever comes of it. */
        private void clearStrayCopies() {
            List<Fan> others = witnesses.told();
            if (others.size() < order.witnesses().size()) {
                return;
            }
            try {
                new StrayCopies(source.first(), target.first(), order.transfer()).clear(others);
            } catch (ServerException unsure) {
                // what is not certainly a copy stays
            }
        }

        /** Gives what has arrived. */
        private SlotGroup carry(Databases databases, KeyCarrier carrier, SlotGroup group) throws ServerException {
            try {
                databases.each(database -> {
                    databases.requireAt(target.first(), database);
                    carrier.carry(database, group.slots());
                });
                return group;
            } catch (ServerException e) {
                if (!mayDropFor(e)) {
                    throw e;
                }
                // a single key may be bigger than the room that there was
                return drop(databases, group);
            }
        }

        private boolean mayDropFor(ServerException lack) {
            return order.allowed() == KeyLoss.DROPPED && lack.kind() == Kind.OutOfMemory;
        }

        private SlotGroup drop(Databases databases, SlotGroup group) throws ServerException {
            long[] dropped = {0};
            databases.each(database -> dropped[0] += new KeyDropper(source.first()).drop(group.slots()));
            listener.dropped(dropped[0]);
            return new SlotGroup(group.slots(), Math.max(0, group.keys() - dropped[0]), 0);
        }

        private void ended(SlotGroup group) {
            if (!group.isEmpty()) {
                witnesses.owns(group.slots());
                listener.moved(group.slots(), group.keys(), group.bytes());
            }
        }

        private void requireClosed() throws ServerException {
            HalfWay end = HalfWay.between(order.transfer(), source.first(), target.first());
            SlotRanges left = end.open().plus(end.untold());
            if (!left.isEmpty()) {
                throw new ServerException(Kind.Refused, "slots " + left + " are still open between " + source.server() + " and " + target.server());
            }
        }
    }
}
