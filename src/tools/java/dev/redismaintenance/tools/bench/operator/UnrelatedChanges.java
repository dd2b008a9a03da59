package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.tools.bench.operator.UnrelatedPods.Change;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Changes unrelated pods and Kubernetes Nodes at a steady rate until it is closed. */
final class UnrelatedChanges implements AutoCloseable {
    static final int PODS_A_SECOND = 10;
    /**
     * The rate of updates to Kubernetes Nodes. It is near the rate of 2,000 kubelets that each report every five
     * minutes.
     */
    static final int NODES_A_SECOND = PODS_A_SECOND / 2;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger turns = new AtomicInteger();
    private final Random random = new Random();
    private final ScheduledFuture<?> running;

    /**
     * Starts the changes.
     *
     * @param newest half of the changes go to the pods from this number on, so that the pods added last, in the
     *     servers' namespace, change often
     */
    UnrelatedChanges(UnrelatedPods pods, int newest, UnrelatedNodes nodes) {
        running = timer.scheduleAtFixedRate(
                () -> {
                    int turn = turns.getAndIncrement();
                    Change change = Change.values()[turn % Change.values().length];
                    pods.change(random.nextInt(pods.count()), change, random.nextInt(1_000_000));
                    pods.change(random.nextInt(newest, pods.count()), change, random.nextInt(1_000_000));
                    nodes.heartbeat(random.nextInt(nodes.withWorkers()));
                },
                0,
                1000 / NODES_A_SECOND,
                TimeUnit.MILLISECONDS);
    }

    /** Returns the number of changed pods. A busy machine does not reach the intended rate. */
    int pods() {
        return 2 * turns.get();
    }

    /** Rethrows the error that stopped the changes early, if any. */
    @Override
    public void close() throws ExecutionException, InterruptedException {
        timer.shutdown();
        if (!timer.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("a change of an unrelated pod does not end");
        }
        if (!running.isCancelled()) {
            running.get();
        }
    }
}
