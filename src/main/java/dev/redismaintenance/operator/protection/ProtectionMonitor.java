package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Maintains a ProtectedCluster for each cluster that has opted in, by starting a {@link ProtectedClusterCheck} whenever a check
 * is due. Only one thread calls this class.
 */
public final class ProtectionMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectionMonitor.class);

    private static final Map<String, Metric> METRICS = Map.of(
            ProtectionStatus.PROTECTED,
            Metric.CLUSTER_PROTECTED,
            ProtectionStatus.DRAINABLE,
            Metric.CLUSTER_DRAINABLE,
            ProtectionStatus.RESILIENT,
            Metric.CLUSTER_RESILIENT,
            ProtectionStatus.SERVING,
            Metric.CLUSTER_SERVING);

    private final ProtectedClusterCheck check;
    private final Executor executor;
    private final Consumer<List<Sample>> metrics;
    private final WebhookStart webhook;
    private final BiConsumer<String, List<PodFacts>> repairs;
    private final Map<Key, FailoverDetector> roles = new HashMap<>();

    /**
     * For each ProtectedCluster, its resourceVersion at the time when this class last asked the reconciler to spread
     * the cluster's primaries and replicas.
     */
    private final Map<Key, String> repairRequestedFor = new HashMap<>();

    private final Map<Key, CheckSchedule> schedules = new HashMap<>();

    /** Whether a missing permission has been logged. It is logged only once, because it affects many clusters alike. */
    private final AtomicBoolean forbiddenLogged = new AtomicBoolean();

    private record Key(String namespace, String group) {}

    /**
     * @param executor runs the checks in parallel, so that a server that does not answer delays no other cluster
     * @param repairs receives a namespace and pods, and asks the reconciler to spread their primaries and replicas over
     *     the workers if necessary
     * @param whyNotReady says in a sentence why this operator pod fails its readiness probe
     */
    public ProtectionMonitor(
            ProtectedClusterCheck check,
            Executor executor,
            Consumer<List<Sample>> metrics,
            BiConsumer<String, List<PodFacts>> repairs,
            Supplier<Optional<String>> whyNotReady) {
        this.check = check;
        this.repairs = repairs;
        this.executor = executor;
        this.metrics = metrics;
        this.webhook = new WebhookStart(whyNotReady, check.clock().instant());
    }

    /** Starts the checks that are due. It reads only caches itself. */
    public void tick() {
        Instant now = check.clock().instant();
        webhook.observe(now);
        Set<Key> present = new HashSet<>();
        List<Sample> samples = new ArrayList<>();
        for (String namespace : check.api().namespaces()) {
            for (WorkloadGroup group : check.groups(namespace)) {
                Key key = new Key(namespace, group.key());
                present.add(key);
                group.report().ifPresent(report -> samples.addAll(samples(namespace, report)));
                startDue(key, group, now);
            }
            for (PlacementRepairRequest request : check.kubernetes().repairRequests(namespace)) {
                Key key = new Key(namespace, "repair/" + request.report().name());
                present.add(key);
                if (!request.report()
                        .version()
                        .equals(repairRequestedFor.put(key, request.report().version()))) {
                    repairs.accept(namespace, request.pods());
                }
            }
        }
        Stream.of(schedules, roles, repairRequestedFor)
                .forEach(byKey -> byKey.keySet().retainAll(present));
        metrics.accept(samples);
    }

    private void startDue(Key key, WorkloadGroup group, Instant now) {
        CheckSchedule schedule =
                schedules.computeIfAbsent(key, absent -> new CheckSchedule(key.toString(), group, now));
        FailoverDetector monitor = roles.computeIfAbsent(
                key, absent -> new FailoverDetector(check.preview().servers(), now, key.hashCode()));
        if (schedule.starts(group, now)) {
            executor.execute(() -> run(key, schedule, monitor));
        } else if (!group.workloads().isEmpty() && monitor.starts(now)) {
            executor.execute(() -> {
                if (monitor.hasChanged() || hasNewsOfStall(key, group)) {
                    schedule.changed(check.clock().instant());
                }
            });
        }
    }

    private boolean hasNewsOfStall(Key key, WorkloadGroup group) {
        try {
            return check.hasNewsOfStall(key.namespace(), group);
        } catch (KubernetesException e) {
            // The next regular check meets the same failure, and shows it as CheckFailed.
            LOG.debug("the maintenances of {} cannot be read: {}", key.namespace(), e.getMessage());
            return false;
        }
    }

    /**
     * Checks one cluster. Its workloads are looked up again, because an earlier check in the queue may have found that
     * further workloads belong to the same cluster.
     */
    private void run(Key key, CheckSchedule schedule, FailoverDetector monitor) {
        try {
            Optional<WorkloadGroup> group = check.groups(key.namespace()).stream()
                    .filter(one -> one.key().equals(key.group()))
                    .findFirst();
            ProtectedClusterCheck.Result result = group.isEmpty()
                    ? ProtectedClusterCheck.Result.DONE
                    : check.run(
                            key.namespace(),
                            group.get(),
                            schedule.isInDoubt(),
                            CheckSchedule.isRecent(group.get(), check.clock().instant()),
                            monitor,
                            webhook);
            schedule.ended(result, check.clock().instant());
        } catch (KubernetesException e) {
            boolean first = schedule.failed(check.clock().instant());
            LOG.atLevel(deservesWarning(e, first) ? Level.WARN : Level.DEBUG)
                    .log(
                            "the ProtectedCluster of {}/{} is not up to date: {}",
                            key.namespace(),
                            key.group(),
                            e.getMessage());
        } catch (RuntimeException e) {
            schedule.failed(check.clock().instant());
            LOG.error("the check of the cluster of {}/{} has failed, and is repeated", key.namespace(), key.group(), e);
        }
    }

    private boolean deservesWarning(KubernetesException failure, boolean firstInARow) {
        if (failure.conflict() || failure.namespaceEnds()) {
            return false;
        }
        boolean lacksPermission = failure.forbidden() && !failure.refused();
        return lacksPermission ? !forbiddenLogged.getAndSet(true) : firstInARow;
    }

    private static List<Sample> samples(String namespace, StoredProtectedCluster report) {
        return report.status().stream()
                .flatMap(status -> status.conditions().stream())
                .filter(condition -> METRICS.containsKey(condition.type()))
                .map(condition -> Sample.of(
                        METRICS.get(condition.type()),
                        condition.status() == ConditionStatus.True ? 1 : 0,
                        namespace,
                        report.name(),
                        condition.reason()))
                .toList();
    }
}
