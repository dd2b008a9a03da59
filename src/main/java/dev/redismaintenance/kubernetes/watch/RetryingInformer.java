package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.PagedList;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs one fabric8 informer, and replaces it with a new informer whenever it fails, before or after its first list. The
 * informer lists in pages.
 */
final class RetryingInformer<T extends HasMetadata> {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingInformer.class);

    /**
     * The intervals with which a failed informer is detected and replaced.
     *
     * @param firstPause the pause after the first failure. Each further failure doubles the pause
     * @param checkEvery how often the watch is checked
     * @param reconnection how long a disconnected watch is still reported as working. Short gaps are normal, because
     *     the client reopens each watch every few minutes
     * @param giveUp how long the watch can be disconnected before the informer is replaced. The client would retry for
     *     ever, even after the permission was withdrawn, and only a new list request reveals that cause
     */
    record Timing(Duration firstPause, Duration checkEvery, Duration reconnection, Duration giveUp) {
        static final Timing DEFAULT = new Timing(
                Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(45));
    }

    /** The kinds of failure. The number is the longest pause between attempts, as a multiple of the first pause. */
    private enum Failure {
        /**
         * The request for a single object, which tests access before the informer starts, has failed. It is retried
         * often, because it is cheap and the cache should recover soon after the API server does.
         */
        UNREACHABLE(4, InformerState.Phase.CONNECTING),
        /** The full list or the watch has failed. It is retried less often, because overload may be the cause. */
        BROKEN(30, InformerState.Phase.CONNECTING),
        /**
         * The permission is missing. The list is retried rarely, because that is often intended, and each attempt adds
         * a line to the audit log.
         */
        FORBIDDEN(120, InformerState.Phase.FORBIDDEN),
        /** The CRD of an optional informer is missing, for example because only the operator's image was upgraded. */
        MISSING(120, InformerState.Phase.FORBIDDEN);

        private final int longestPause;
        private final InformerState.Phase phase;

        Failure(int longestPause, InformerState.Phase phase) {
            this.longestPause = longestPause;
            this.phase = phase;
        }
    }

    private final InformerState initial;
    private final FilterWatchListDeletable<T, ?, ?> source;
    private final CompactInformerStore<T, ?> cache;
    private final ScheduledExecutorService executor;
    private final Timing timing;
    private final CountDownLatch attempted = new CountDownLatch(1);
    private Optional<SharedIndexInformer<T>> informer = Optional.empty();
    private InformerState.Phase phase = InformerState.Phase.CONNECTING;
    private Optional<Long> disconnectedAt = Optional.empty();
    private Duration pause;
    /** The kind of failure that was last logged since the informer last worked. The same kind is not logged again. */
    private Optional<Failure> logged = Optional.empty();

    private boolean stopped;
    /** Is incremented whenever an informer is discarded, so that late writes of a discarded informer can be ignored. */
    private final AtomicInteger generation = new AtomicInteger();
    /**
     * When the current informer last delivered an object. An informer that lists again after a gap has no open watch,
     * but it is not stuck as long as it delivers objects.
     */
    private volatile long deliveredAt = System.nanoTime();

    /** @param executor runs the lists, so its size bounds how many pages are in memory */
    RetryingInformer(
            InformerState initial,
            FilterWatchListDeletable<T, ?, ?> source,
            CompactInformerStore<T, ?> cache,
            ScheduledExecutorService executor) {
        this(initial, source, cache, executor, Timing.DEFAULT);
    }

    RetryingInformer(
            InformerState initial,
            FilterWatchListDeletable<T, ?, ?> source,
            CompactInformerStore<T, ?> cache,
            ScheduledExecutorService executor,
            Timing timing) {
        this.timing = timing;
        this.pause = timing.firstPause();
        this.initial = initial;
        this.source = source;
        this.cache = cache;
        this.executor = executor;
    }

    void start() {
        schedule(this::connect, Duration.ZERO);
    }

    /** Waits until the first attempt has succeeded or failed, and returns false if the time runs out before. */
    boolean awaitAttempt(Duration timeout) throws InterruptedException {
        return attempted.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    synchronized void stop() {
        stopped = true;
        discard(InformerState.Phase.CONNECTING);
    }

    synchronized InformerState state() {
        boolean lost = phase == InformerState.Phase.WATCHING && disconnectedFor(timing.reconnection());
        return new InformerState(
                initial.resource(),
                initial.namespace(),
                initial.optional(),
                lost ? InformerState.Phase.CONNECTING : phase);
    }

    private void connect() {
        Failure otherwise = Failure.UNREACHABLE;
        try {
            // A list of one object tests the permission first, because fabric8 logs a stack trace for a failed
            // informer.
            source.list(new ListOptionsBuilder().withLimit(1L).build());
            otherwise = Failure.BROKEN;
            int own = generation.get();
            ItemStore<T> store = cache.store(initial.namespace(), () -> accepts(own));
            // with a limit, the informer does not send resourceVersion=0, which would turn paging off
            SharedIndexInformer<T> created = source.withLimit(PagedList.SIZE)
                    .runnableInformer(0)
                    .itemStore(store)
                    .removeNamespaceIndex()
                    .exceptionHandler((started, failure) -> false);
            if (adopt(created)) {
                created.run();
                connected();
            }
        } catch (RuntimeException e) {
            failed(refusal(e).orElse(otherwise), String.valueOf(e.getMessage()));
        } finally {
            attempted.countDown();
        }
    }

    private Optional<Failure> refusal(RuntimeException failure) {
        int code = failure instanceof KubernetesClientException answer ? answer.getCode() : 0;
        if (code == HttpURLConnection.HTTP_NOT_FOUND && initial.optional()) {
            return Optional.of(Failure.MISSING);
        }
        return code == HttpURLConnection.HTTP_FORBIDDEN ? Optional.of(Failure.FORBIDDEN) : Optional.empty();
    }

    private boolean accepts(int from) {
        boolean current = from == generation.get();
        if (current) {
            deliveredAt = System.nanoTime();
        }
        return current;
    }

    private synchronized boolean adopt(SharedIndexInformer<T> created) {
        informer = Optional.of(created).filter(one -> !stopped);
        return informer.isPresent();
    }

    private synchronized void connected() {
        if (stopped) {
            return;
        }
        LOG.info("watching {}", initial.name());
        phase = InformerState.Phase.WATCHING;
        pause = timing.firstPause();
        logged = Optional.empty();
        disconnectedAt = Optional.empty();
        schedule(this::check, timing.checkEvery());
    }

    private synchronized void check() {
        if (stopped) {
            return;
        }
        boolean stuck = disconnectedFor(timing.giveUp())
                && System.nanoTime() - deliveredAt > timing.giveUp().toNanos();
        if (stuck || informer.filter(SharedIndexInformer::isRunning).isEmpty()) {
            // The next attempt logs the cause. An optional informer gets no warning, because its CRD may have been
            // deleted on purpose.
            LOG.atLevel(initial.optional() ? Level.DEBUG : Level.WARN).log("the watch of {} has ended", initial.name());
            retry(Failure.BROKEN);
        } else {
            schedule(this::check, timing.checkEvery());
        }
    }

    private boolean disconnectedFor(Duration time) {
        long now = System.nanoTime();
        boolean watching = informer.filter(SharedIndexInformer::isWatching).isPresent();
        disconnectedAt = watching ? Optional.empty() : disconnectedAt.or(() -> Optional.of(now));
        return disconnectedAt.filter(since -> now - since > time.toNanos()).isPresent();
    }

    private synchronized void failed(Failure failure, String why) {
        if (stopped) {
            return;
        }
        if (!logged.equals(Optional.of(failure))) {
            logged = Optional.of(failure);
            log(failure, why);
        }
        retry(failure);
    }

    private void log(Failure failure, String why) {
        switch (failure) {
            case MISSING ->
                LOG.info("the resource {} is missing; the operator works without it, and keeps trying", initial.name());
            case FORBIDDEN ->
                LOG.atLevel(initial.optional() ? Level.INFO : Level.WARN)
                        .log("the operator may not list or watch {}; it keeps trying: {}", initial.name(), why);
            case UNREACHABLE, BROKEN -> LOG.warn("cannot watch {}; the operator keeps trying: {}", initial.name(), why);
        }
    }

    private void retry(Failure failure) {
        discard(failure.phase);
        Duration next = Collections.min(List.of(pause, timing.firstPause().multipliedBy(failure.longestPause)));
        schedule(this::connect, next);
        pause = next.multipliedBy(2);
    }

    private void discard(InformerState.Phase next) {
        generation.incrementAndGet();
        informer.ifPresent(SharedIndexInformer::stop);
        informer = Optional.empty();
        phase = next;
    }

    private synchronized void schedule(Runnable task, Duration delay) {
        if (!stopped) {
            executor.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
