package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.SlotWork;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The workers that count and move slots in a namespace, one piece of work a pod at a time.
 *
 * <ol>
 * <li>Work runs in threads of its own; a turn of the loop only starts it, looks at it and tells it to stop.</li>
 * <li>A count asks up to {@link #COUNTED_AT_ONCE} servers side by side. When one fails the others are counted all the same.</li>
 * <li>A move runs its transfers in order, as many at the same time as is asked for. When one fails the others come to an end.</li>
 * <li>What failed is told to the planner as long as it is not to be tried again: a pause that doubles up to half a minute, once for each piece of
 * work that failed, until a move ends well. A count that does says nothing of the next move. Where a server went away at our commands twice
 * in a row, it is {@link #AFTER_ENDS}: one whose disk is full ends each time.</li>
 * <li>A move stops by itself as soon as the process may not act in its namespace any more ({@link NamespaceLease}).</li>
 * <li>Before the process ends all work is told to stop, and waited for: whoever comes next must not find another mover at work.</li>
 * </ol>
 *
 * <p>Properties: nothing is decided from here but what to wait for; after the death of the process the cluster itself shows how far
 * the move has got. A count is thrown away when a move has ended: what it counted is elsewhere. Unless none of it has moved; but where a
 * target had no room another plan is made, from what is there now.
 */
public final class SlotWorkers {
    private static final Logger LOG = LoggerFactory.getLogger(SlotWorkers.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
    private static final Duration AFTER_ENDS = Duration.ofMinutes(10);
    /** A request that is refused for long is judged by a fresh count now and then. */
    private static final Duration COUNT_HOLDS = Duration.ofMinutes(5);
    private static final int COUNTED_AT_ONCE = 4;

    private final SlotWork work;
    private final Executor executor;
    private final Clock clock;
    private final BooleanSupplier mayAct;
    private final Map<String, Desk> desks = new ConcurrentHashMap<>();
    private boolean ended;

    /**
     * What has arrived of a transfer when a worker ended it, whether it was stopped, failed, or had nothing left to do.
     *
     * @param dropped keys that were deleted, since there was no room for them
     */
    public record Finished(Transfer transfer, long keys, long bytes, long dropped, Duration took) {
    }

    /**
     * How slots are to move.
     *
     * @param atOnce  how many transfers may run side by side
     * @param allowed which keys may be lost for want of room
     * @param noFork  the servers that have no room for an atomic migration
     */
    public record Terms(int atOnce, KeyLoss allowed, Set<NodeId> noFork) {
    }

    /** What a pod's worker does and has found. */
    private static final class Desk {
        private volatile Optional<Task> task = Optional.empty();
        private final Map<NodeId, Inventory> counted = new ConcurrentHashMap<>();
        private volatile Instant countedAt = Instant.MIN;
        private final Queue<Finished> finished = new ConcurrentLinkedQueue<>();
        private final Queue<Transfer> delivered = new ConcurrentLinkedQueue<>();
        private volatile Optional<SlotsSeen.Failure> failure = Optional.empty();
        private volatile Instant failedAt = Instant.MIN;
        private volatile Duration pause = Duration.ZERO;
        private int ends;
    }

    /** One piece of work. */
    private static final class Task implements SlotWork.Listener {
        private final List<Transfer> transfers;
        private final long bytes;
        private final Instant began;
        private final AtomicLong moved = new AtomicLong();
        private final AtomicLong keys = new AtomicLong();
        private final AtomicInteger left;
        private final BooleanSupplier mayGoOn;
        private volatile boolean stop;
        private volatile boolean failed;
        /** What was counted before it says no longer what is where. */
        private volatile boolean outdatesCount;

        Task(List<Transfer> transfers, long bytes, Instant began, int threads, BooleanSupplier mayGoOn) {
            this.mayGoOn = mayGoOn;
            this.transfers = transfers;
            this.bytes = bytes;
            this.began = began;
            this.left = new AtomicInteger(threads);
        }

        @Override
        public boolean stopped() {
            if (!mayGoOn.getAsBoolean()) {
                stop = true;
            }
            return stop;
        }

        @Override
        public void moved(SlotRanges slots, long movedKeys, long movedBytes) {
            outdatesCount = true;
            keys.addAndGet(movedKeys);
            moved.addAndGet(movedBytes);
        }
    }

    /** @param mayAct whether this process may still act in the namespace */
    public SlotWorkers(SlotWork work, Executor executor, Clock clock, BooleanSupplier mayAct) {
        this.mayAct = mayAct;
        this.work = work;
        this.executor = executor;
        this.clock = clock;
    }

    /**
     * Counts, several servers side by side, unless something is being done for this pod already.
     *
     * @param byKey the servers whose slots may move key by key
     */
    public void count(String pod, Map<NodeId, SlotRanges> slots, Map<NodeId, Endpoint> endpoints, Set<NodeId> byKey) {
        Desk desk = desk(pod);
        Queue<Map.Entry<NodeId, SlotRanges>> queue = new ConcurrentLinkedQueue<>(new TreeMap<>(slots).entrySet());
        Task task = new Task(List.of(), 0, clock.instant(), Math.max(1, Math.min(COUNTED_AT_ONCE, slots.size())), () -> true);
        begin(desk, task, () -> {
            for (Map.Entry<NodeId, SlotRanges> e = queue.poll(); e != null && !task.stop; e = queue.poll()) {
                Endpoint server = endpoint(endpoints, e.getKey());
                Inventory inventory = byKey.contains(e.getKey()) ? work.countEveryKey(server, e.getKey(), e.getValue(), task)
                        : work.count(server, e.getKey(), e.getValue(), task);
                if (!task.stop) {
                    desk.counted.put(e.getKey(), inventory);
                    desk.countedAt = clock.instant();
                }
            }
        });
    }

    /** Moves, unless something is being done for this pod already. */
    public void move(String pod, List<Transfer> transfers, Terms terms, Map<NodeId, Endpoint> endpoints, List<NodeId> primaries) {
        Desk desk = desk(pod);
        SlotRanges slots = SlotRanges.union(transfers.stream().map(Transfer::slots));
        if (desk.delivered.stream().anyMatch(t -> t.slots().intersects(slots))) {
            desk.delivered.clear();
        }
        Queue<Transfer> queue = new ConcurrentLinkedQueue<>(transfers);
        int threads = Math.min(terms.atOnce(), transfers.size());
        long bytes = transfers.stream().mapToLong(t -> Optional.ofNullable(desk.counted.get(t.from())).map(i -> i.bytes(t.slots())).orElse(0L)).sum();
        Task task = new Task(transfers, bytes, clock.instant(), threads, mayAct);
        Errand errand = new Errand(desk, task, terms, endpoints, primaries);
        begin(desk, task, () -> {
            try {
                for (Transfer t = queue.poll(); t != null && !task.stopped(); t = queue.poll()) {
                    move(errand, t);
                }
            } catch (ServerException e) {
                task.stop = true;
                throw e;
            }
        });
    }

    /** Returns at once, because the server saves in a process of its own. */
    public void startSave(Endpoint server) throws ServerException {
        work.startSave(server);
    }

    /** What the transfers of a move have in common. */
    private record Errand(Desk desk, Task task, Terms terms, Map<NodeId, Endpoint> endpoints, List<NodeId> primaries) {
    }

    private void move(Errand errand, Transfer t) throws ServerException {
        Desk desk = errand.desk();
        Task task = errand.task();
        Map<NodeId, Endpoint> endpoints = errand.endpoints();
        List<Endpoint> witnesses = new ArrayList<>();
        for (NodeId id : errand.primaries()) {
            if (!id.equals(t.from()) && !id.equals(t.to()) && endpoints.containsKey(id)) {
                witnesses.add(endpoints.get(id));
            }
        }
        OfOne one = new OfOne(task, clock.instant());
        try {
            work.move(new SlotWork.Order(t, endpoint(endpoints, t.from()), endpoint(endpoints, t.to()), witnesses,
                    Optional.ofNullable(desk.counted.get(t.from())).filter(i -> i.covers(t.slots())),
                    errand.terms().allowed(), !errand.terms().noFork().contains(t.from()), endpoints), one);
        } finally {
            if (!one.arrived.isEmpty()) {
                desk.delivered.add(new Transfer(t.from(), t.to(), one.arrived));
                desk.finished.add(new Finished(new Transfer(t.from(), t.to(), one.arrived), one.keys, one.bytes, one.dropped,
                        Duration.between(one.began, clock.instant())));
            }
        }
    }

    /** Follows one transfer of a move, in its thread. */
    private static final class OfOne implements SlotWork.Listener {
        private final Task task;
        private final Instant began;
        private SlotRanges arrived = SlotRanges.NONE;
        private long keys;
        private long bytes;
        private long dropped;

        OfOne(Task task, Instant began) {
            this.task = task;
            this.began = began;
        }

        @Override
        public boolean stopped() {
            return task.stopped();
        }

        @Override
        public void moved(SlotRanges slots, long movedKeys, long movedBytes) {
            arrived = arrived.plus(slots);
            keys += movedKeys;
            bytes += movedBytes;
            task.moved(slots, movedKeys, movedBytes);
        }

        @Override
        public void dropped(long some) {
            dropped += some;
        }
    }

    private interface Job {
        void run() throws ServerException;
    }

    private synchronized void begin(Desk desk, Task task, Job job) {
        if (ended || desk.task.isPresent()) {
            return;
        }
        desk.task = Optional.of(task);
        int threads = task.left.get();
        for (int i = 0; i < threads; i++) {
            executor.execute(() -> run(desk, task, job));
        }
    }

    private void run(Desk desk, Task task, Job job) {
        try {
            job.run();
        } catch (ServerException e) {
            LOG.warn("work on slots came to a stop: {}", e.getMessage());
            failed(desk, task, new SlotsSeen.Failure(e.kind() == ServerException.Kind.OutOfMemory, e.getMessage()), e.hungUp());
        } catch (RuntimeException e) {
            LOG.error("work on slots came to a stop", e);
            failed(desk, task, new SlotsSeen.Failure(false, "an internal error of the operator: " + e), false);
        } finally {
            if (task.left.decrementAndGet() == 0) {
                end(desk, task);
            }
        }
    }

    private synchronized void failed(Desk desk, Task task, SlotsSeen.Failure failure, boolean hungUp) {
        if (task.failed) {
            return;
        }
        task.failed = true;
        if (!task.transfers.isEmpty()) {
            task.stop = true;
            task.outdatesCount |= failure.outOfMemory();
        }
        desk.pause = desk.pause.isZero() ? FIRST_PAUSE : Collections.min(List.of(desk.pause.multipliedBy(2), LONGEST_PAUSE));
        desk.ends = hungUp ? desk.ends + 1 : 0;
        boolean again = desk.ends > 1;
        desk.pause = again ? AFTER_ENDS : desk.pause;
        desk.failedAt = clock.instant();
        desk.failure = Optional.of(!again ? failure
                : new SlotsSeen.Failure(failure.outOfMemory(), failure.message() + ", " + desk.ends + " times in a row. A server that "
                + "cannot write to its disk does this: check its log, and free disk space. The operator tries again after "
                        + AFTER_ENDS.toMinutes() + " minutes"));
    }

    private synchronized void end(Desk desk, Task task) {
        if (task.outdatesCount) {
            desk.counted.clear();
        }
        if (!task.stop && !task.failed && !task.transfers.isEmpty()) {
            desk.failure = Optional.empty();
            desk.pause = Duration.ZERO;
            desk.ends = 0;
        }
        desk.task = Optional.empty();
        notifyAll();
    }

    /**
     * Begins nothing any more, and waits until what is under way has come to an end.
     *
     * @return the pods for which it has not, when the time was over
     */
    public synchronized List<String> end(Duration patience) {
        ended = true;
        desks.values().forEach(desk -> desk.task.ifPresent(t -> t.stop = true));
        long end = System.nanoTime() + patience.toNanos();
        try {
            for (long left = patience.toMillis(); left > 0 && !busy().isEmpty(); left = Duration.ofNanos(end - System.nanoTime()).toMillis()) {
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return busy();
    }

    /** Returns the pods for which work is running. */
    public List<String> busy() {
        return desks.entrySet().stream().filter(e -> e.getValue().task.isPresent()).map(Map.Entry::getKey).sorted().toList();
    }

    private static Endpoint endpoint(Map<NodeId, Endpoint> endpoints, NodeId id) throws ServerException {
        return Optional.ofNullable(endpoints.get(id))
                .orElseThrow(() -> new ServerException(ServerException.Kind.Unreachable, "no pod is known for node " + id.brief()));
    }

    /** Tells the work to come to an end; it does so without leaving a slot half-way. */
    public void stop(String pod) {
        desk(pod).task.ifPresent(t -> t.stop = true);
    }

    /** @param left slots that somebody else has left half-way */
    public SlotsSeen seen(String pod, SlotRanges left, Instant now) {
        Desk desk = desk(pod);
        if (desk.task.isEmpty() && desk.countedAt.isBefore(now.minus(COUNT_HOLDS))) {
            desk.counted.clear();
        }
        Optional<SlotsSeen.Working> working = desk.task.map(t -> new SlotsSeen.Working(t.transfers, t.bytes, t.moved.get(),
                Duration.between(t.began, now).toMillis()));
        Optional<SlotsSeen.Failure> failure = desk.failure.filter(f -> now.isBefore(desk.failedAt.plus(desk.pause)));
        return new SlotsSeen(working, desk.counted, failure, left, List.copyOf(desk.delivered));
    }

    /** What has come to its end since the last time, to be told once. */
    public List<Finished> takeFinished(String pod) {
        List<Finished> all = new ArrayList<>();
        for (Finished f = desk(pod).finished.poll(); f != null; f = desk(pod).finished.poll()) {
            all.add(f);
        }
        return all;
    }

    /** Of pods that nobody names any more nothing is left to be done: who did had its finalizer taken away. */
    public void keep(Set<String> pods) {
        desks.keySet().stream().filter(pod -> !pods.contains(pod)).forEach(pod -> {
            stop(pod);
            forget(pod);
        });
    }

    /** Nothing of this maintenance is going on any more. */
    public void forget(String pod) {
        desks.computeIfPresent(pod, (p, desk) -> desk.task.isPresent() ? desk : null);
    }

    private Desk desk(String pod) {
        return desks.computeIfAbsent(pod, p -> new Desk());
    }
}
