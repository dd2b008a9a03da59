package dev.redismaintenance.server.atomic;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.SlotWork.Listener;
import dev.redismaintenance.server.SlotWork.Order;
import dev.redismaintenance.server.reply.SlotJobsText;
import dev.redismaintenance.server.slots.Libraries;
import dev.redismaintenance.server.slots.Owners;
import dev.redismaintenance.server.slots.SlotCount;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Moves slots with Valkey's {@code CLUSTER MIGRATESLOTS}: the source copies whole ranges through a forked process, and the target takes
 * them over in one instant.
 *
 * <ol>
 * <li>Look who owns the slots, in both servers' eyes, and which jobs the source is at. Jobs of this order, left by an operator that is
 * gone, are taken over; at somebody else's the order is refused.
 * <li>The target has every function library of the source, which stay behind (server's code), and {@link TargetGuard} refuses what cannot
 * end well. Nothing has been touched so far.
 * <li>Cut the slots into jobs ({@link JobSize}) and order one at a time, when the source has none: what deletes the keys of a job then
 * never forks for the next one before it answers its clients. Before each job the target's room is looked at again, with what others are
 * copying there ({@link UnderWay#copies}): there may be room for either and not for both.
 * <li>While it is copied the target is asked how far it is, for the source answers nobody once it deletes keys.
 * <li>Who takes over tells the others only when it next wakes up, and nobody may be there to wake it ({@code clusterBeforeSleep} of 9.1.2
 * puts off what the take-over asks of it, to its clock of 100 ms at the latest), and until then the source takes no writes: so it is asked something.
 * <li>After each job: both servers say the target owns the slots, and {@link TargetGuard} counts what arrived.
 * <li>A job that failed was rolled back by the servers. Who owns its slots is read anew from both before anything else, also when the
 * server does not know how it ended; then it is tried again, {@link #TRIES} times in a row at most, each time with half as much: its stream
 * may have grown too long for the source's output buffer.
 * </ol>
 *
 * <p>It changes no setting of any server. Each slot has one
 * owner and all its keys at every moment; the order may be cut anywhere, and the jobs that then still run at the servers end by themselves.
 * Orders of the same source may run at the same time: their jobs take turns. A job has no id when it is issued: it is the newest with these slots and this target.
 */
public final class AtomicMove {
    static final int TRIES = 3;
    public static final Duration LOOK_EVERY = Duration.ofMillis(4);
    private static final Duration LOOK_SELDOM = Duration.ofMillis(15);
    /** While the source takes no writes, or the target nothing. */
    private static final Duration LOOK_OFTEN = Duration.ofMillis(1);
    private static final int JOBS_PER_MILLISECOND = 20;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration AGREEMENT_WITHIN = Duration.ofSeconds(10);
    private static final Duration CANCEL_WITHIN = Duration.ofSeconds(30);
    private static final String SLOTS_GIVEN = "failover-";
    private static final String REFUSED_BY_TARGET = "Failed to process command";

    private final Line source;
    private final Line target;
    private final ValkeyJobs server;
    private final Transfer transfer;
    private final Listener listener;
    private final Order order;
    private final UnderWay underWay;
    private final Exchange exchange;
    private final JobSize size = JobSize.ofValkey();
    private final Map<String, Job> running = new LinkedHashMap<>();
    private Inventory inventory;
    private TargetGuard guard;
    private SlotRanges left = SlotRanges.NONE;
    private int failures;
    private boolean copying;
    private boolean arrived;
    private long sourceAsked = System.nanoTime();
    private long notBefore = System.nanoTime();

    /** @param keys how many the slots held when the job began */
    private record Job(SlotRanges slots, long keys) {
    }

    public AtomicMove(Line source, Line target, Order order, Listener listener, UnderWay underWay, Exchange exchange) {
        this.exchange = exchange;
        this.order = order;
        this.underWay = underWay;
        this.source = source;
        this.target = target;
        this.server = new ValkeyJobs(source, target);
        this.transfer = order.transfer();
        this.listener = listener;
        this.inventory = order.inventory().orElse(null);
    }

    public void run() throws ServerException {
        begin();
        try {
            while (!left.isEmpty() || !running.isEmpty()) {
                if (listener.stopped()) {
                    stop();
                    return;
                }
                turn();
            }
        } catch (ServerException e) {
            if (e.kind() != Kind.Unreachable) {
                withdraw(e);
            }
            throw e;
        }
    }

    private void begin() throws ServerException {
        Owners owners = agreed(transfer.slots());
        left = owners.atSource(transfer.slots());
        long patience = System.nanoTime() + SECOND.toNanos();
        Optional<SlotJob> other = adopt();
        // another order of this source may just be on its way here
        while (other.isPresent() && System.nanoTime() < patience) {
            sleep(LOOK_EVERY);
            other = adopt();
        }
        if (other.isPresent()) {
            throw new ServerException(Kind.Refused, "someone else is moving slots " + other.get().slots() + " of " + source.server()
                    + " to "
                    + other.get().target() + ": wait for it to end, or cancel it with CLUSTER CANCELSLOTMIGRATIONS");
        }
        if (inventory == null) {
            inventory = SlotCount.inventory(source, transfer.from(), left);
        }
        Optional<ServerException> lacking = Libraries.lacking(source, target, order.witnesses(), exchange);
        if (lacking.isPresent()) {
            throw lacking.get();
        }
        guard = TargetGuard.before(source, target, left, inventory, order.allowed());
    }

    /** Takes over the jobs of this order; gives one that is nobody's here. */
    private Optional<SlotJob> adopt() throws ServerException {
        SlotJob other = null;
        for (SlotJob job : server.exports()) {
            boolean own = job.target().equals(transfer.to()) && job.slots().minus(transfer.slots()).isEmpty();
            if (job.active() && own && !running.containsKey(job.id())) {
                running.put(job.id(), new Job(job.slots(), SlotCount.sum(source, job.slots())));
                left = left.minus(job.slots());
            } else if (job.active() && !own && !underWay.ofAnother(job, order)) {
                other = job;
            }
        }
        return Optional.ofNullable(other);
    }

    private void turn() throws ServerException {
        if (running.isEmpty() && System.nanoTime() - notBefore < 0) {
            sleep(LOOK_EVERY);
            return;
        }
        if (copying && arriving()) {
            return;
        }
        List<SlotJob> jobs = server.exports();
        long now = System.nanoTime();
        sourceAsked = now;
        Map<String, SlotJob> told = new LinkedHashMap<>();
        jobs.forEach(job -> told.put(job.id(), job));
        Map<Job, Optional<SlotJob>> ended = new LinkedHashMap<>();
        for (Iterator<Map.Entry<String, Job>> all = running.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<String, Job> one = all.next();
            SlotJob job = told.get(one.getKey());
            if (job == null || !job.active()) {
                ended.put(one.getValue(), Optional.ofNullable(job));
                all.remove();
            }
        }
        copying = !arrived && jobs.stream().anyMatch(job -> own(job) && job.state().equals(SlotJobsText.COPYING));
        // first, for the source is idle
        if (!left.isEmpty() && now - notBefore >= 0 && jobs.stream().noneMatch(SlotJob::active)) {
            try {
                issue(told);
            } catch (ServerException e) {
                settle(ended);
                throw e;
            }
        }
        settle(ended);
        if (handingOver(jobs)) {
            wakeTarget();
            sleep(LOOK_OFTEN);
        } else {
            // what looks take the servers need for copying, where they share their processors with us
            sleep((copying ? LOOK_SELDOM : LOOK_EVERY).plusMillis(jobs.size() / JOBS_PER_MILLISECOND));
        }
    }

    /** Is the target still taking what is copied? Waits for a moment where it is. The question also wakes it when it has taken over. */
    private boolean arriving() throws ServerException {
        // a target does not learn at once that its source is gone
        if (System.nanoTime() - sourceAsked > SECOND.toNanos()) {
            return false;
        }
        arrived = server.imports().stream().noneMatch(job -> own(job) && job.state().equals(SlotJobsText.ARRIVING));
        if (arrived) {
            underWay.copied(order);
        } else {
            sleep(LOOK_EVERY);
        }
        return !arrived;
    }

    private static boolean handingOver(Collection<SlotJob> jobs) {
        return jobs.stream().anyMatch(job -> job.active() && job.state().startsWith(SLOTS_GIVEN));
    }

    /** The answer does not matter; it is a command that this account may send. */
    private void wakeTarget() throws ServerException {
        target.ask("CLUSTER", "COUNTKEYSINSLOT", "0");
    }

    private void issue(Map<String, SlotJob> known) throws ServerException {
        SlotRanges slots = size.next(left, inventory);
        long bytes = inventory.bytes(slots);
        guard.requireRoom(bytes + underWay.copies(order, bytes));
        arrived = false;
        server.issue(slots, transfer.to());
        // meanwhile the source connects
        Job next = new Job(slots, SlotCount.sum(source, slots));
        SlotJob job = server.exports().stream()
                .filter(j -> !known.containsKey(j.id()) && !running.containsKey(j.id()))
                .filter(j -> j.slots().equals(slots) && j.target().equals(transfer.to())).findFirst()
                .orElseThrow(() -> new ServerException(Kind.Refused,
                        source.server() + " accepted the migration of slots " + slots + " but does not report it"));
        running.put(job.id(), next);
        left = left.minus(slots);
    }

    private void settle(Map<Job, Optional<SlotJob>> ended) throws ServerException {
        for (Map.Entry<Job, Optional<SlotJob>> end : ended.entrySet()) {
            settle(end.getKey(), end.getValue());
        }
    }

    /** @param end as the source told; empty when it does not know the job any more: it has been restarted */
    private void settle(Job job, Optional<SlotJob> end) throws ServerException {
        Owners owners = agreed(job.slots());
        SlotRanges moved = owners.atTarget(job.slots());
        SlotRanges back = owners.atSource(job.slots());
        left = left.plus(back);
        if (!moved.isEmpty()) {
            long arrived = guard.after(moved, back.isEmpty() ? job.keys() : 0);
            failures = 0;
            size.carried();
            listener.moved(moved, arrived, inventory.bytes(moved));
        }
        if (!back.isEmpty()) {
            failed(job, end);
        }
    }

    private void failed(Job job, Optional<SlotJob> end) throws ServerException {
        underWay.copied(order);
        if (listener.stopped()) {
            return;
        }
        Optional<SlotJob> atTarget = end.flatMap(e -> server.atTarget(e.id()));
        String why = Stream.of(end, atTarget).flatMap(Optional::stream).map(e -> (e.state() + " " + e.message()).strip()).distinct()
                .reduce((a, b) -> a + "; at the target: " + b).orElse("the server no longer knows it");
        if (why.contains("(OOM)")) {
            throw new ServerException(Kind.OutOfMemory, target.server() + " ran out of memory while it took slots " + job.slots()
                    + ". They stay at " + source.server() + ". Raise its maxmemory, or move fewer slots there");
        }
        // the source cuts a stream that grows faster than it can be sent; it says no more than this, and the target no more than that it ended
        boolean cut = end.filter(e -> e.message().startsWith("Connection lost to target")).isPresent() && !why.contains(REFUSED_BY_TARGET);
        failures++;
        if (failures > TRIES || ValkeyJobs.refusedForModule(why)) {
            throw new ServerException(Kind.Refused, "the move of slots " + job.slots() + " from " + source.server() + " to " + target.server()
                    + " has failed " + failures + " times in a row: " + why + wayOut(why, cut));
        }
        size.failed();
        notBefore = System.nanoTime() + SECOND.toNanos() * failures * failures / 2;
    }

    /** What the servers do not say. */
    private String wayOut(String why, boolean cut) {
        if (cut) {
            return outgrown(source);
        }
        if (why.contains("AUTH") || why.contains("WRONGPASS") || why.contains(REFUSED_BY_TARGET)) {
            return "; the source logs in to the target with its primaryuser and primaryauth, and that user needs all commands, keys and "
                    + "databases there";
        }
        return why.contains("Unable to connect") ? "; the source connects to the target like a replica, with TLS if tls-replication is "
                + "on: use the same setting on all servers" : "";
    }

    /** What to do about a stream that a source has cut. */
    static String outgrown(Line source) {
        return "; where clients write into these slots faster than it can be sent on, raise client-output-buffer-limit replica of "
                + source.server();
    }

    /** Waits until both say the same of these slots, which takes them a moment after a job. */
    private Owners agreed(SlotRanges slots) throws ServerException {
        return agreed(source, target, transfer, slots);
    }

    /** Each server learns a moment later than the other who owns a slot now. */
    static Owners agreed(Line source, Line target, Transfer transfer, SlotRanges slots) throws ServerException {
        long until = System.nanoTime() + AGREEMENT_WITHIN.toNanos();
        while (true) {
            Owners owners = Owners.look(source, transfer.from(), target, transfer.to());
            SlotRanges elsewhere = owners.elsewhere(slots);
            if (elsewhere.isEmpty()) {
                return owners;
            }
            if (System.nanoTime() >= until) {
                throw new ServerException(Kind.Refused, "slots " + elsewhere + " belong neither to " + source.server() + " nor to " + target.server()
                        + ", as both report");
            }
            sleep(LOOK_EVERY);
        }
    }

    /**
     * Ends what runs. The source cancels all that it has begun, or nothing: where a job of somebody else is among them, ours are let end. So is one
     * that is being copied, and is only cancelled when it does not end for long: one that is cancelled as it hands over has a source that takes
     * writes again while the target takes over (server's code; a lost write was seen), and it may begin to hand over at any moment.
     */
    private void stop() throws ServerException {
        left = SlotRanges.NONE;
        long until = System.nanoTime() + CANCEL_WITHIN.toNanos();
        long patience = System.nanoTime() + CANCEL_WITHIN.dividedBy(2).toNanos();
        while (!running.isEmpty()) {
            List<SlotJob> active = server.exports().stream().filter(SlotJob::active).toList();
            boolean harmless = System.nanoTime() < patience ? SlotJobsText.noneCopiedYet(active) : !handingOver(active);
            if (harmless && mayCancel(active)) {
                server.cancel();
            } else if (handingOver(active)) {
                wakeTarget();
            }
            settleEnded();
            waitOnce(until);
        }
        left = SlotRanges.NONE;
        // it removes what it has of the slots
        while (server.imports().stream().anyMatch(job -> job.active() && job.source().equals(transfer.from())
                && job.slots().minus(transfer.slots()).isEmpty())) {
            waitOnce(until);
        }
    }

    private boolean mayCancel(Collection<SlotJob> active) {
        return active.stream().anyMatch(this::own) && active.stream().allMatch(job -> own(job) || underWay.ofAnother(job, order));
    }

    private boolean own(SlotJob job) {
        return running.containsKey(job.id());
    }

    private void waitOnce(long until) throws ServerException {
        if (System.nanoTime() >= until) {
            throw new ServerException(Kind.Refused,
                    source.server() + " and " + target.server() + " have not ended their migrations after they were told to stop");
        }
        sleep(LOOK_EVERY);
    }

    private void settleEnded() throws ServerException {
        List<SlotJob> jobs = server.exports();
        for (String id : List.copyOf(running.keySet())) {
            Optional<SlotJob> job = jobs.stream().filter(j -> j.id().equals(id)).findFirst();
            if (job.filter(SlotJob::active).isEmpty()) {
                settle(running.remove(id), job);
            }
        }
    }

    /** The order has failed: its other jobs would fail likewise, or do more harm. One that is being copied ends by itself. */
    private void withdraw(ServerException why) {
        try {
            List<SlotJob> active = server.exports().stream().filter(SlotJob::active).toList();
            if (mayCancel(active) && SlotJobsText.noneCopiedYet(active)) {
                server.cancel();
            }
        } catch (ServerException e) {
            why.addSuppressed(e);
        }
    }

    public static void sleep(Duration time) throws ServerException {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ServerException(Kind.Unreachable, "the move was interrupted", e);
        }
    }
}
