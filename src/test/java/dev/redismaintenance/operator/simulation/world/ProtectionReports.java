package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.api.ProtectedClusterStatus.ClusterCondition;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.kubernetes.ProtectedClusterApi;
import dev.redismaintenance.kubernetes.StoredProtectedCluster;
import dev.redismaintenance.kubernetes.WebhookScope;
import dev.redismaintenance.metrics.Sample;
import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.protection.MissedHandoverReporter;
import dev.redismaintenance.operator.protection.ProtectedClusterCheck;
import dev.redismaintenance.operator.protection.ProtectionMonitor;
import dev.redismaintenance.snapshot.RepairRecordText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stores the ProtectedCluster resources of a {@link SimulatedNamespace} in memory, and runs the monitors that write them.
 * A test can set the answer that the operator's dry-run eviction gets.
 */
public final class ProtectionReports implements ProtectedClusterApi {
    public final Set<String> notAnnotated = new HashSet<>();
    /**
     * The StatefulSets of {@link #notAnnotated} whose annotation {@code automatic} was removed, rather than set to
     * false.
     */
    public final Set<String> annotationRemoved = new HashSet<>();

    public final Set<String> inherited = new HashSet<>();
    /** Maps the name of a StatefulSet to the value of its annotation {@code redis-maintenance.dev/placement}. */
    public final Map<String, String> placement = new HashMap<>();

    public final List<String> probed = new ArrayList<>();
    public DryRunEvictionResult.Answer answer = DryRunEvictionResult.Answer.HELD_BY_WEBHOOK;
    public WebhookScope scope = WebhookScope.SELECTED;
    public List<Sample> samples = List.of();
    public Optional<String> whyNotReady = Optional.empty();
    public boolean onlyNamespaceAnnotated;
    public Consumer<ProtectedClusterStatus> afterWrite = status -> {};
    public int writes;
    public boolean stopped;

    private final SimulatedNamespace namespace;
    private final Map<String, StoredProtectedCluster> reports = new TreeMap<>();

    public ProtectionReports(SimulatedNamespace namespace) {
        this.namespace = namespace;
        namespace.kubernetes.reportsIn(this);
    }

    List<PlacementRepairRequest> repairRequests() {
        return reports.values().stream()
                .filter(StoredProtectedCluster::needsPass)
                .map(report -> PlacementRepairRequest.of(
                        report, workloads(InMemoryKubernetes.NAMESPACE), namespace.pods.all()))
                .toList();
    }

    void recordRepair(StoredProtectedCluster report, PlacementRepairProgress record) throws KubernetesException {
        PlacementRepairProgress stored = RepairRecordText.read(RepairRecordText.write(record));
        if (!reports.replace(
                report.name(),
                report,
                new StoredProtectedCluster(report.name(), String.valueOf(++writes), report.status(), stored))) {
            throw KubernetesException.ofConflict("the report has changed", null);
        }
    }

    public PlacementRepairProgress record(String name) {
        return reports.get(name).repair();
    }

    /** Starts a {@link ProtectionMonitor}, which writes the ProtectedCluster resources as one operator pod would. */
    public ProtectionReports monitor(boolean webhook) {
        DrainSettings settings = new DrainSettings(
                Set.of(DrainSettings.Trigger.values()),
                Duration.ofSeconds(5),
                Optional.of(new DrainSettings.Webhook(Duration.ofMinutes(6), Set.of()))
                        .filter(on -> webhook));
        ProtectedClusterCheck check = new ProtectedClusterCheck(
                namespace.kubernetes, this, namespace.operator().preview(), settings, namespace.world.clock());
        ProtectionMonitor monitor = new ProtectionMonitor(
                check, Runnable::run, latest -> samples = latest, (in, pods) -> {}, () -> whyNotReady);
        namespace.start(() -> {
            monitor.tick();
            return stopped;
        });
        return this;
    }

    /**
     * Makes each simulated operator process run its own {@link ProtectionMonitor}, which stops when the process dies.
     */
    public ProtectionReports inEachProcess() {
        namespace.operators.reportTo(this);
        return this;
    }

    /** Returns the {@link MissedHandoverReporter} of one more operator pod. */
    public MissedHandoverReporter missedHandovers(Runnable counter) {
        LaggingCache pods = new LaggingCache(namespace);
        pods.receive();
        return new MissedHandoverReporter(
                pods,
                namespace.kubernetes,
                this,
                namespace.operator().preview()::cluster,
                namespace.world.clock(),
                counter);
    }

    public Set<String> names() {
        return Set.copyOf(reports.keySet());
    }

    public ProtectedClusterStatus status(String name) {
        return reports.get(name).status().orElseThrow();
    }

    public ClusterCondition condition(String name, String type) {
        return status(name).conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the status and the reason of the condition, such as "False WebhookUnreachable". */
    public String verdict(String name, String type) {
        return reports.containsKey(name)
                ? condition(name, type).status() + " " + condition(name, type).reason()
                : "none";
    }

    @Override
    public Set<String> namespaces() {
        return Set.of(InMemoryKubernetes.NAMESPACE);
    }

    @Override
    public List<OptedInWorkload> workloads(String in) {
        Map<String, List<PodFacts>> byName = namespace.pods.all().stream()
                .collect(Collectors.groupingBy(OptedInWorkload::nameOf, TreeMap::new, Collectors.toList()));
        return byName.keySet().stream()
                .filter(name -> !notAnnotated.contains(name))
                .map(name -> new OptedInWorkload(
                        name,
                        Optional.of("uid-" + name).filter(uid -> !onlyNamespaceAnnotated),
                        inherited.contains(name),
                        Optional.empty(),
                        byName.get(name),
                        Optional.ofNullable(placement.get(name)),
                        annotationRemoved.contains(name) ? List.of("automatic") : List.of()))
                .toList();
    }

    @Override
    public List<StoredProtectedCluster> reports(String in) {
        return List.copyOf(reports.values());
    }

    @Override
    public StoredProtectedCluster create(String in, String name) throws KubernetesException {
        if (reports.putIfAbsent(name, new StoredProtectedCluster(name, "new", Optional.empty())) != null) {
            throw KubernetesException.ofConflict("the report exists", null);
        }
        return reports.get(name);
    }

    @Override
    public void write(String in, StoredProtectedCluster report, ProtectedClusterStatus status)
            throws KubernetesException {
        if (!reports.replace(
                report.name(),
                report,
                new StoredProtectedCluster(
                        report.name(), String.valueOf(++writes), Optional.of(status), report.repair()))) {
            throw KubernetesException.ofConflict("the report has changed", null);
        }
        afterWrite.accept(status);
    }

    @Override
    public void delete(String in, StoredProtectedCluster report) {
        reports.remove(report.name());
    }

    @Override
    public DryRunEvictionResult probe(String in, String pod) {
        probed.add(pod);
        return new DryRunEvictionResult(answer, "the sentence of the API server");
    }

    @Override
    public WebhookScope webhookScope(String in) {
        return scope;
    }
}
