package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.pod.PlacementMode;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import dev.redismaintenance.operator.report.EventReason;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of opt-in annotations that have no effect, because their value is wrong or automatic maintenance is off.
 * Without automatic maintenance, the operator has no permission to watch StatefulSets. It then reads the StatefulSets
 * of the server pods by name, one per tick. Only one thread calls this class.
 */
public final class AnnotationCheck {
    private static final Logger LOG = LoggerFactory.getLogger(AnnotationCheck.class);
    private static final Duration PERIOD = Duration.ofMinutes(1);

    /**
     * A warning is repeated after this time, because Kubernetes deletes an event after an hour by default. A read that
     * has failed for a missing permission is retried after the same time.
     */
    private static final Duration REPETITION = Duration.ofHours(1);

    private final Kubernetes kubernetes;
    private final boolean automatic;
    private final Clock clock;
    private final Consumer<List<Sample>> metrics;
    private final Map<Key, Instant> dueAt = new HashMap<>();
    private final Map<Key, Warned> warned = new HashMap<>();

    private record Key(String namespace, String workload) {}

    private record Warned(ProtectionReason reason, long period) {}

    public AnnotationCheck(Kubernetes kubernetes, boolean automatic, Clock clock, Consumer<List<Sample>> metrics) {
        this.kubernetes = kubernetes;
        this.automatic = automatic;
        this.clock = clock;
        this.metrics = metrics;
    }

    /**
     * Checks the workloads that are due. With automatic maintenance, a tick checks every workload, because all are in
     * the cache. Otherwise a tick reads at most one StatefulSet from the API server.
     *
     * @param servers the cached pods, by namespace
     */
    public void tick(Map<String, List<PodFacts>> servers) {
        Instant now = clock.instant();
        Map<Key, PodFacts> workloads = new HashMap<>();
        servers.forEach((namespace, pods) -> pods.stream()
                .filter(pod ->
                        pod.reach().automatic() || pod.reach().statefulSet().isPresent())
                .forEach(pod -> workloads.putIfAbsent(new Key(namespace, OptedInWorkload.nameOf(pod)), pod)));
        dueAt.keySet().retainAll(workloads.keySet());
        warned.keySet().retainAll(workloads.keySet());
        workloads.keySet().forEach(key -> dueAt.putIfAbsent(key, Instant.EPOCH));
        dueAt.entrySet().stream()
                .filter(entry -> !now.isBefore(entry.getValue()))
                .sorted(Map.Entry.comparingByValue())
                .limit(automatic ? Long.MAX_VALUE : 1)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(key -> dueAt.put(key, now.plus(check(key, workloads.get(key), now))));
        metrics.accept(warned.entrySet().stream()
                .map(entry -> Sample.of(
                        Metric.CLUSTER_PROTECTED,
                        0,
                        entry.getKey().namespace(),
                        entry.getKey().workload(),
                        entry.getValue().reason().name()))
                .toList());
    }

    /** Returns the time until the next check. */
    private Duration check(Key key, PodFacts pod, Instant now) {
        try {
            Optional<Warned> next =
                    problem(key, pod).map(reason -> new Warned(reason, now.getEpochSecond() / REPETITION.toSeconds()));
            Optional<Warned> last = Optional.ofNullable(warned.get(key));
            warned.compute(key, (same, before) -> next.orElse(null));
            if (next.isPresent() && !next.equals(last)) {
                warn(key, pod, next.get());
            }
            return automatic ? Duration.ZERO : PERIOD;
        } catch (KubernetesException e) {
            LOG.debug(
                    "the annotation of {}/{} is checked again later: {}",
                    key.namespace(),
                    key.workload(),
                    e.getMessage());
            return e.forbidden() ? REPETITION : PERIOD;
        }
    }

    private Optional<ProtectionReason> problem(Key key, PodFacts pod) throws KubernetesException {
        Optional<String> value =
                pod.reach().automatic() ? Optional.of("true") : kubernetes.optInOf(key.namespace(), key.workload());
        if (value.isEmpty()) {
            return hasOnlyPlacement(key, pod) ? Optional.of(ProtectionReason.OnlyPlacementAnnotated) : Optional.empty();
        }
        return switch (value.get()) {
            case "false" -> Optional.empty();
            case "true" -> Optional.of(ProtectionReason.AutomaticMaintenanceOff).filter(off -> !automatic);
            // An earlier opt-in lasts, and its ProtectedCluster has the warning.
            default ->
                automatic && !kubernetes.asking(key.namespace(), List.of(pod)).isEmpty()
                        ? Optional.empty()
                        : Optional.of(ProtectionReason.InvalidAnnotation);
        };
    }

    /**
     * Returns whether the workload has the annotation {@code placement} but not {@code automatic}, without which the
     * former has no effect. The result is false if automatic maintenance is off in the operator, because no annotation
     * has an effect then.
     */
    private boolean hasOnlyPlacement(Key key, PodFacts pod) throws KubernetesException {
        return automatic
                && kubernetes
                        .placementOf(key.namespace(), key.workload())
                        .filter(text -> !text.equals(PlacementMode.KEEP.text()))
                        .isPresent()
                && kubernetes.asking(key.namespace(), List.of(pod)).isEmpty();
    }

    private void warn(Key key, PodFacts pod, Warned about) throws KubernetesException {
        String message = about.reason() + ": " + about.reason().message();
        LOG.warn("{}/{} is not protected. {}", key.namespace(), key.workload(), message);
        kubernetes.controllerEvent(
                key.namespace(),
                pod,
                (about.reason() == ProtectionReason.OnlyPlacementAnnotated
                                ? EventReason.NotRepaired
                                : EventReason.NotProtected)
                        .event(message, String.valueOf(about.period())));
    }
}
