package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.Machine;
import dev.redismaintenance.kubernetes.client.DrainSource;
import dev.redismaintenance.threads.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks once a second whether a Kubernetes Node is about to go on which pods run that ask for automatic maintenance. */
public final class DrainWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DrainWatch.class);

    private final Kubernetes kubernetes;
    private final DrainSource source;
    private final DrainLoop loop;
    private final Consumer<Map<DrainLoop.Place, Duration>> waiting;
    /** The asking StatefulSets whose pods have been read, by each namespace in which anybody has ever asked or that was included. */
    private final Map<String, Set<String>> known = new ConcurrentSkipListMap<>();

    private final ScheduledExecutorService clock =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("drains"));

    /** @param waiting is told after each look how long drains have waited */
    public DrainWatch(
            Kubernetes kubernetes,
            DrainSource source,
            DrainLoop loop,
            Consumer<Map<DrainLoop.Place, Duration>> waiting) {
        this.kubernetes = kubernetes;
        this.source = source;
        this.loop = loop;
        this.waiting = waiting;
    }

    public void start() {
        clock.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
    }

    public void stop() {
        clock.shutdownNow();
    }

    /** Has the namespace checked from now on, although nobody there may ask any more. Any thread may call this. */
    public void include(String namespace) {
        known.putIfAbsent(namespace, Set.of());
    }

    /** Takes one look; {@link #start} repeats it. */
    public void look() {
        try {
            // taken before who asks, so that a list which ends in between is not mistaken for a complete one
            List<String> namespaces = Stream.of(known, source.askingPods(), source.askingSets())
                    .flatMap(by -> by.keySet().stream())
                    .distinct()
                    .filter(source::knows)
                    .toList();
            Map<String, Set<String>> pods = source.askingPods();
            Map<String, Set<String>> sets = source.askingSets();
            // whoever does not ask any more may have one that is still to end
            namespaces.forEach(this::include);
            Optional<List<Machine>> machines = known.isEmpty() ? Optional.empty() : source.machines();
            if (machines.isPresent()) {
                loop.see(machines.get());
                namespaces.forEach(ns -> turn(
                        ns,
                        new DrainLoop.Asking(pods.getOrDefault(ns, Set.of()), sets.getOrDefault(ns, Set.of())),
                        machines.get()));
                waiting.accept(loop.waiting());
            }
        } catch (RuntimeException e) {
            // thrown, it would be the last one
            LOG.warn("drains were not looked for", e);
        }
    }

    private void turn(String namespace, DrainLoop.Asking asking, List<Machine> machines) {
        try {
            if (!known.get(namespace).equals(asking.statefulSets())) {
                // their pods are followed from this read on, also those that do not look like servers
                kubernetes.pods(namespace, asking.query());
                known.put(namespace, asking.statefulSets());
            }
            loop.turn(namespace, asking, machines);
        } catch (KubernetesException e) {
            LOG.warn("automatic maintenance in namespace {} is tried again: {}", namespace, e.getMessage());
        }
    }
}
