package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.threads.DaemonThreads;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@link InServiceKeeper} for pods that declare the readiness gate: never twice at a time for one pod, once for any number of
 * changes that wait, and again after a failure.
 */
final class InServiceQueue {
    private static final Logger LOG = LoggerFactory.getLogger(InServiceQueue.class);
    private static final int THREADS = 8;
    private static final Duration FIRST_RETRY = Duration.ofMillis(500);
    private static final Duration LONGEST_RETRY = Duration.ofSeconds(30);

    private final Work work;
    private final ScheduledExecutorService executor =
            Executors.newScheduledThreadPool(THREADS, DaemonThreads.named("in-service"));
    private final Map<PodName, State> states = new HashMap<>();
    /** The pause before the retry that is scheduled for each pod whose last call failed. */
    private final Map<PodName, Duration> retries = new HashMap<>();

    interface Work {
        void keep(String namespace, String pod) throws KubernetesException;
    }

    private record PodName(String namespace, String name) {}

    private enum State {
        QUEUED,
        RUNNING,
        CHANGED_WHILE_RUNNING
    }

    InServiceQueue(Work work) {
        this.work = work;
    }

    synchronized void add(String namespace, String name) {
        PodName pod = new PodName(namespace, name);
        if (states.get(pod) == State.RUNNING) {
            states.put(pod, State.CHANGED_WHILE_RUNNING);
        } else if (!executor.isShutdown() && states.putIfAbsent(pod, State.QUEUED) == null) {
            executor.execute(() -> run(pod));
        }
    }

    synchronized void stop() {
        executor.shutdownNow();
    }

    private void run(PodName pod) {
        begin(pod);
        boolean failed = false;
        try {
            work.keep(pod.namespace(), pod.name());
        } catch (KubernetesException e) {
            failed = true;
            LOG.warn("{}/{}: {}", pod.namespace(), pod.name(), e.getMessage());
        } catch (RuntimeException e) {
            failed = true;
            LOG.warn("{}/{}: its readiness gate could not be set", pod.namespace(), pod.name(), e);
        }
        end(pod, failed);
    }

    private synchronized void begin(PodName pod) {
        states.put(pod, State.RUNNING);
    }

    private synchronized void end(PodName pod, boolean failed) {
        if (states.remove(pod) == State.CHANGED_WHILE_RUNNING) {
            add(pod.namespace(), pod.name());
        } else if (!failed) {
            retries.remove(pod);
        } else if (!executor.isShutdown()) {
            Duration pause = retries.merge(
                    pod, FIRST_RETRY, (last, first) -> Collections.min(List.of(last.multipliedBy(2), LONGEST_RETRY)));
            states.put(pod, State.QUEUED);
            executor.schedule(() -> run(pod), pause.toMillis(), TimeUnit.MILLISECONDS);
        }
    }
}
