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

/** One informer that lists in pages, and that is replaced by a new one whenever it fails, before or after its first list. */
final class RetryingInformer<T extends HasMetadata> {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingInformer.class);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(30);
    /** A missing permission is often intended, and each attempt is a line in the audit log. */
    private static final Duration LONGEST_FORBIDDEN_PAUSE = Duration.ofMinutes(2);

    private static final Duration CHECK_EVERY = Duration.ofSeconds(5);
    /** The client opens each watch again every few minutes, and continues where it was. That gap is no outage. */
    private static final Duration RECONNECTION = Duration.ofSeconds(10);
    /** The client retries a watch for ever, also after its permission was withdrawn. Only a new list shows the cause. */
    private static final Duration GIVE_UP = Duration.ofSeconds(45);

    private final InformerState initial;
    private final FilterWatchListDeletable<T, ?, ?> source;
    private final ReducedCache<T, ?> cache;
    private final ScheduledExecutorService executor;
    private final CountDownLatch attempted = new CountDownLatch(1);
    private Optional<SharedIndexInformer<T>> informer = Optional.empty();
    private InformerState.Phase phase = InformerState.Phase.CONNECTING;
    private Optional<Long> disconnectedAt = Optional.empty();
    private Duration pause = FIRST_PAUSE;
    private boolean stopped;
    /** Counts the discarded informers, to distinguish the current one from them. */
    private final AtomicInteger generation = new AtomicInteger();
    /** The time at which the current informer last delivered an object. A list after a gap delivers objects without a watch. */
    private volatile long deliveredAt = System.nanoTime();

    /** @param executor runs the lists, so its size bounds how many pages are in memory */
    RetryingInformer(
            InformerState initial,
            FilterWatchListDeletable<T, ?, ?> source,
            ReducedCache<T, ?> cache,
            ScheduledExecutorService executor) {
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
        boolean lost = phase == InformerState.Phase.WATCHING && disconnectedFor(RECONNECTION);
        return new InformerState(
                initial.resource(),
                initial.namespace(),
                initial.optional(),
                lost ? InformerState.Phase.CONNECTING : phase);
    }

    private void connect() {
        try {
            // a small list tests the permission, because the client logs a failed informer with a stack trace
            source.list(new ListOptionsBuilder().withLimit(1L).build());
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
            failed(
                    e instanceof KubernetesClientException refusal
                            && refusal.getCode() == HttpURLConnection.HTTP_FORBIDDEN,
                    String.valueOf(e.getMessage()));
        } finally {
            attempted.countDown();
        }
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
        pause = FIRST_PAUSE;
        disconnectedAt = Optional.empty();
        schedule(this::check, CHECK_EVERY);
    }

    private synchronized void check() {
        boolean stuck = disconnectedFor(GIVE_UP) && System.nanoTime() - deliveredAt > GIVE_UP.toNanos();
        if (stuck || informer.filter(SharedIndexInformer::isRunning).isEmpty()) {
            failed(false, "the watch has ended");
        } else {
            schedule(this::check, CHECK_EVERY);
        }
    }

    private boolean disconnectedFor(Duration time) {
        long now = System.nanoTime();
        boolean watching = informer.filter(SharedIndexInformer::isWatching).isPresent();
        disconnectedAt = watching ? Optional.empty() : disconnectedAt.or(() -> Optional.of(now));
        return disconnectedAt.filter(since -> now - since > time.toNanos()).isPresent();
    }

    private synchronized void failed(boolean forbidden, String why) {
        if (stopped) {
            return;
        }
        if (!forbidden) {
            LOG.warn("cannot watch {}; trying again in {} s: {}", initial.name(), pause.toSeconds(), why);
        } else if (phase != InformerState.Phase.FORBIDDEN) {
            LOG.atLevel(initial.optional() ? org.slf4j.event.Level.INFO : org.slf4j.event.Level.WARN)
                    .log("the operator may not list or watch {}; it keeps trying: {}", initial.name(), why);
        }
        discard(forbidden ? InformerState.Phase.FORBIDDEN : InformerState.Phase.CONNECTING);
        schedule(this::connect, pause);
        pause = Collections.min(List.of(pause.multipliedBy(2), forbidden ? LONGEST_FORBIDDEN_PAUSE : LONGEST_PAUSE));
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
