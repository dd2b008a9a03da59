package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.RepairRequest;
import dev.redismaintenance.kubernetes.StoredReport;
import dev.redismaintenance.metrics.Metric;
import dev.redismaintenance.metrics.Sample;
import java.time.Duration;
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
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Keeps a ProtectedCluster for each cluster that has opted in, by a {@link ClusterCheck} whenever one is due. One thread calls it. */
public final class ProtectionMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(ProtectionMonitor.class);

    /** After an installation, the webhook is unreachable until a pod of the operator is ready and in its Service. */
    static final Duration WEBHOOK_START = Duration.ofSeconds(30);

    private static final Map<String, Metric> METRICS = Map.of(
            ProtectionStatus.PROTECTED,
            Metric.CLUSTER_PROTECTED,
            ProtectionStatus.DRAINABLE,
            Metric.CLUSTER_DRAINABLE,
            ProtectionStatus.RESILIENT,
            Metric.CLUSTER_RESILIENT);

    private final ClusterCheck check;
    private final Executor executor;
    private final Consumer<List<Sample>> metrics;
    private final Instant reachableFrom;
    private final BiConsumer<String, List<PodFacts>> repairs;
    private final Map<Key, RoleMonitor> roles = new HashMap<>();

    /** The version of each report for which a pass was asked. */
    private final Map<Key, String> passed = new HashMap<>();

    private final Map<Key, CheckSchedule> schedules = new HashMap<>();

    /** A missing permission concerns many clusters alike, and is logged once. */
    private final AtomicBoolean forbiddenLogged = new AtomicBoolean();

    private record Key(String namespace, String group) {}

    /**
     * @param executor runs the checks side by side, so that a silent server delays no other cluster
     * @param repairs asks for a pass that looks at the placement of these pods of a namespace
     */
    public ProtectionMonitor(
            ClusterCheck check,
            Executor executor,
            Consumer<List<Sample>> metrics,
            BiConsumer<String, List<PodFacts>> repairs) {
        this.check = check;
        this.repairs = repairs;
        this.executor = executor;
        this.metrics = metrics;
        this.reachableFrom =
                check.clock().instant().plus(check.settings().webhook().isPresent() ? WEBHOOK_START : Duration.ZERO);
    }

    /** Starts the checks that are due. It reads only caches itself. */
    public void tick() {
        Instant now = check.clock().instant();
        Set<Key> present = new HashSet<>();
        List<Sample> samples = new ArrayList<>();
        for (String namespace : check.api().namespaces()) {
            for (WorkloadGroup group : check.groups(namespace)) {
                Key key = new Key(namespace, group.key());
                present.add(key);
                group.report().ifPresent(report -> samples.addAll(samples(namespace, report)));
                startDue(key, group, now);
            }
            for (RepairRequest request : check.kubernetes().repairRequests(namespace)) {
                Key key = new Key(namespace, "repair/" + request.report().name());
                present.add(key);
                if (!request.report()
                        .version()
                        .equals(passed.put(key, request.report().version()))) {
                    repairs.accept(namespace, request.pods());
                }
            }
        }
        Stream.of(schedules, roles, passed).forEach(byKey -> byKey.keySet().retainAll(present));
        metrics.accept(samples);
    }

    private void startDue(Key key, WorkloadGroup group, Instant now) {
        CheckSchedule schedule =
                schedules.computeIfAbsent(key, absent -> new CheckSchedule(key.toString(), group, now));
        RoleMonitor monitor = roles.computeIfAbsent(
                key, absent -> new RoleMonitor(check.preview().servers(), now, key.hashCode()));
        if (schedule.starts(group, now)) {
            executor.execute(() -> run(key, schedule, monitor));
        } else if (!group.workloads().isEmpty() && monitor.starts(now)) {
            executor.execute(() -> {
                if (monitor.hasChanged()) {
                    schedule.changed(check.clock().instant());
                }
            });
        }
    }

    /** The group is looked up again, because an earlier check in the queue may have joined it to another. */
    private void run(Key key, CheckSchedule schedule, RoleMonitor monitor) {
        try {
            Optional<WorkloadGroup> group = check.groups(key.namespace()).stream()
                    .filter(one -> one.key().equals(key.group()))
                    .findFirst();
            boolean confirming =
                    schedule.isInDoubt() && !check.clock().instant().isBefore(reachableFrom);
            ClusterCheck.Result result = group.isEmpty()
                    ? ClusterCheck.Result.DONE
                    : check.run(
                            key.namespace(),
                            group.get(),
                            confirming,
                            CheckSchedule.isRecent(group.get(), check.clock().instant()),
                            monitor);
            schedule.ended(result, check.clock().instant());
        } catch (KubernetesException e) {
            boolean first = schedule.failed(check.clock().instant());
            LOG.atLevel(isNews(e, first) ? Level.WARN : Level.DEBUG)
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

    private boolean isNews(KubernetesException failure, boolean firstInARow) {
        if (failure.conflict() || failure.namespaceEnds()) {
            return false;
        }
        boolean lacksPermission = failure.forbidden() && !failure.refused();
        return lacksPermission ? !forbiddenLogged.getAndSet(true) : firstInARow;
    }

    private static List<Sample> samples(String namespace, StoredReport report) {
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
