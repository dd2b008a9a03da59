package dev.redismaintenance.webhook;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.Watchable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one Kubernetes object, and tells whether it may have changed. While the watch is not open, the answer is
 * always yes, so the caller falls back to polling.
 */
final class ObjectWatch<T> implements Watcher<T>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectWatch.class);

    private final String name;
    private final Watchable<T> object;
    private final Duration pause;
    private final AtomicBoolean changed = new AtomicBoolean();
    private volatile boolean open;
    private volatile boolean closed;
    private volatile Optional<Watch> watch = Optional.empty();
    private Optional<Long> failedAt = Optional.empty();

    /**
     * @param object must come from a client that does not reconnect its watches, because a silent reconnection would
     *     hide that changes may have been missed
     * @param pause how long to wait after a failed attempt to open the watch
     */
    ObjectWatch(String name, Watchable<T> object, Duration pause) {
        this.name = name;
        this.object = object;
        this.pause = pause;
    }

    /** Returns whether the object may have changed since the last call. */
    boolean takeChange() {
        return changed.getAndSet(false) || !open;
    }

    /** Opens the watch, unless it is open or has failed recently. Only one thread may call this method. */
    void keepOpen() {
        if (open
                || failedAt.filter(time -> System.nanoTime() - time < pause.toNanos())
                        .isPresent()) {
            return;
        }
        // The object may have been deleted since it was read, and a new watch would not report that.
        changed.set(true);
        open = true;
        try {
            watch = Optional.of(object.watch(this));
            failedAt = Optional.empty();
        } catch (KubernetesClientException e) {
            open = false;
            if (failedAt.isEmpty() && !closed) {
                LOG.info("{} cannot be watched, so the operator polls it: {}", name, e.getMessage());
            }
            failedAt = Optional.of(System.nanoTime());
        }
        if (closed) {
            close();
        }
    }

    @Override
    public void eventReceived(Action action, T resource) {
        changed.set(true);
    }

    /**
     * Does not log the cause, because it can quote the object with its secrets. If the problem lasts, the next read of
     * the object reports it.
     */
    @Override
    public void onClose(WatcherException cause) {
        LOG.debug("{} is no longer watched", name);
        open = false;
    }

    @Override
    public void close() {
        closed = true;
        watch.ifPresent(Watch::close);
    }
}
