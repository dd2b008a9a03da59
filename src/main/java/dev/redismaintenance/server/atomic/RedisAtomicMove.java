package dev.redismaintenance.server.atomic;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork.Listener;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.reply.SlotJobsText;
import dev.redismaintenance.server.reply.WayAnswers;
import dev.redismaintenance.server.slots.Owners;
import dev.redismaintenance.server.slots.SlotCount;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Moves slots with Redis's {@code CLUSTER MIGRATION IMPORT} (8.4).
 *
 * <ol>
 * <li>The order goes to the target, which has one task at a time. A task of this order that is there is taken over; at another one the
 * order is refused.
 * <li>{@link TargetGuard} refuses what cannot end well.
 * <li>One task after the other ({@link JobSize}), each when the target has room for it: what a task brings may exceed {@code maxmemory}
 * (measured, 8.8).
 * <li>Where a target without slots is to get all of the source's, it first gets a single one: a source whose slots all go to it in one message
 * would become its replica, whatever its settings say (measured, 8.8).
 * <li>A task that fails is cancelled, or the target would begin it anew each second with as much, and its error told by another one
 * ({@code Cancelled due to user request}). It is tried again with half as much, {@link AtomicMove#TRIES} times in a row at most: its stream
 * may have grown too long for the source's output buffer.
 * <li>Nothing but the target is told to cancel, and not when it {@linkplain SlotJobsText#handingOver may be handing over}. A task whose
 * {@linkplain NodeRow#isLostSourceOf source is lost} is cancelled in every state.
 * <li>After each task: both servers say the target owns the slots, and {@link TargetGuard} counts what arrived.
 * </ol>
 */
public final class RedisAtomicMove {
    private static final Duration LOOK_EVERY = Duration.ofMillis(10);
    /** A replica waits at least 500 ms before its election ({@code clusterHandleSlaveFailover}), so ten looks are soon enough. */
    private static final int LOOKS_PER_SOURCE_CHECK = 10;
    private static final Duration PAUSE = Duration.ofMillis(250);
    /** Of the target, when the source has closed the connection: it does so with a stream that grows faster than it can be sent. */
    private static final Pattern CUT = Pattern.compile("channel - (Connection is closed|Read error)");

    private final Line source;
    private final Line target;
    private final Transfer transfer;
    private final KeyLoss allowed;
    private final Listener listener;
    private final JobSize size = JobSize.ofRedis();
    private Inventory inventory;
    private SlotRanges left = SlotRanges.NONE;
    private TargetGuard guard;
    private int failures;

    public RedisAtomicMove(Line source, Line target, Order order, Listener listener) {
        this.source = source;
        this.target = target;
        this.transfer = order.transfer();
        this.allowed = order.allowed();
        this.listener = listener;
        this.inventory = order.inventory().orElse(null);
    }

    public void run() throws ServerException {
        left = agreed(transfer.slots()).atSource(transfer.slots());
        Optional<SlotJob> found = SlotJobsText.ofRedis(Answers.reply(target, WayAnswers.OF_REDIS)).stream()
                .filter(task -> !task.export() && task.active()).findFirst();
        if (found.isPresent() && !ours(found.get())) {
            throw new ServerException(Kind.Refused, "someone else is moving slots " + found.get().slots() + " to " + target.server()
                    + ": wait for it to end, or cancel it there with CLUSTER MIGRATION CANCEL ID " + found.get().id());
        }
        if (inventory == null) {
            inventory = SlotCount.inventory(source, transfer.from(), left);
        }
        guard = TargetGuard.before(source, target, left, inventory, allowed);
        if (found.isPresent()) {
            follow(found.get().id(), found.get().slots(), SlotCount.sum(source, found.get().slots()));
        }
        while (!left.isEmpty() && !listener.stopped()) {
            SlotRanges one = SlotRanges.of(List.of(left.stream().findFirst().orElseThrow()));
            boolean all = slotsOf(transfer.to()).isEmpty() && slotsOf(transfer.from()).minus(left).isEmpty();
            SlotRanges slots = all ? one : size.next(left, inventory);
            guard.requireRoom(inventory.bytes(slots));
            long keys = SlotCount.sum(source, slots);
            follow(begin(slots), slots, keys);
        }
    }

    private boolean ours(SlotJob task) {
        return task.source().equals(transfer.from()) && task.slots().minus(transfer.slots()).isEmpty();
    }

    private SlotRanges slotsOf(NodeId id) throws ServerException {
        return Owners.slotsOf(Answers.nodes(target), id);
    }

    private String begin(SlotRanges slots) throws ServerException {
        List<String> words = new ArrayList<>(List.of("CLUSTER", "MIGRATION", "IMPORT"));
        slots.ranges().forEach(range -> words.addAll(List.of(String.valueOf(range[0]), String.valueOf(range[1]))));
        Object answer = target.ask(words.toArray(String[]::new));
        if (Reply.of(answer) instanceof Reply.Text id && !id.text().isEmpty()) {
            return id.text();
        }
        throw Answers.unexpected(target, Command.of("CLUSTER", "MIGRATION", "IMPORT"), answer);
    }

    /** Until it has ended; cancels it when the work is to stop, or when it or its source has failed. */
    private void follow(String id, SlotRanges slots, long keys) throws ServerException {
        String why = "the server no longer knows it";
        boolean cancelled = false;
        int looks = 0;
        for (Optional<SlotJob> task = task(target, id); task.isPresent(); task = task(target, id)) {
            String state = task.get().state();
            why = cancelled ? why : (state + " " + task.get().message()).strip();
            if (!task.get().active()) {
                break;
            }
            boolean failed = state.equals(SlotJobsText.FAILED);
            boolean lost = !cancelled && !failed && ++looks % LOOKS_PER_SOURCE_CHECK == 0 && hasLostSource(task.get());
            if (!cancelled && (failed || lost || listener.stopped() && !SlotJobsText.handingOver(state))) {
                cancel(id);
                cancelled = true;
                why += failed ? toldBySource(id) : "";
                why += lost ? "; the target reports the source as failing, or another owner of the slots" : "";
            }
            AtomicMove.sleep(LOOK_EVERY);
        }
        settle(slots, keys, why);
    }

    private boolean hasLostSource(SlotJob task) throws ServerException {
        return Answers.nodes(target).stream().anyMatch(row -> row.isLostSourceOf(task));
    }

    private String toldBySource(String id) throws ServerException {
        return task(source, id).map(SlotJob::message).filter(message -> !message.isEmpty()).map(message -> "; at the source: " + message)
                .orElse("");
    }

    private void settle(SlotRanges slots, long keys, String why) throws ServerException {
        Owners owners = agreed(slots);
        SlotRanges moved = owners.atTarget(slots);
        left = left.minus(moved);
        if (!moved.isEmpty()) {
            failures = 0;
            size.carried();
            listener.moved(moved, guard.after(moved, moved.equals(slots) ? keys : 0), inventory.bytes(moved));
        }
        if (!moved.equals(slots) && !listener.stopped()) {
            failed(slots.minus(moved), why);
        }
    }

    private void failed(SlotRanges slots, String why) throws ServerException {
        failures++;
        if (failures > AtomicMove.TRIES) {
            throw new ServerException(Kind.Refused, "the move of slots " + slots + " from " + source.server() + " to " + target.server()
                    + " has failed " + failures + " times in a row: " + why + (CUT.matcher(why).find() ? AtomicMove.outgrown(source) : ""));
        }
        size.failed();
        AtomicMove.sleep(PAUSE.multipliedBy(failures));
    }

    private void cancel(String id) throws ServerException {
        Object answer = target.ask("CLUSTER", "MIGRATION", "CANCEL", "ID", id);
        if (answer instanceof JedisDataException) {
            throw Answers.unexpected(target, Command.of("CLUSTER", "MIGRATION", "CANCEL"), answer);
        }
    }

    /** Empty when the server does not know it: a target that was restarted. */
    private static Optional<SlotJob> task(Line line, String id) throws ServerException {
        return SlotJobsText.ofRedis(Answers.reply(line, Command.of("CLUSTER", "MIGRATION", "STATUS", "ID", id))).stream().findFirst();
    }

    private Owners agreed(SlotRanges slots) throws ServerException {
        return AtomicMove.agreed(source, target, transfer, slots);
    }
}
