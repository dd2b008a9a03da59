package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.ClusterOverview;
import dev.redismaintenance.operator.observe.DisruptionBudgetReader;
import dev.redismaintenance.operator.observe.DrainPreviewObserver;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.PlacementRepairObserver;
import dev.redismaintenance.operator.observe.WorkerObservation;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.PatchCommandAdvice;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.DrainForecast;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReleasePlanner;
import dev.redismaintenance.plan.pod.ReleaseRequest;
import dev.redismaintenance.server.Servers;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Predicts how a drain of each worker of a cluster would go. The prediction uses the same observers and planners as a
 * real drain, but changes nothing.
 */
public final class DrainPreview {
    private final DrainPreviewObserver.Sources sources;
    private final Supplier<OperatorMemory> emptyMemory;
    private final Clock clock;
    private final boolean heals;

    DrainPreview(
            DrainPreviewObserver.Sources sources, Supplier<OperatorMemory> emptyMemory, Clock clock, boolean heals) {
        this.heals = heals;
        this.sources = sources;
        this.emptyMemory = emptyMemory;
        this.clock = clock;
    }

    public PlacementRepairObserver repairs() {
        return new PlacementRepairObserver(sources.kubernetes(), sources.discovery());
    }

    /** Returns what {@link ClusterReconnector} would do next. */
    public Optional<Decision> reconnection(ClusterView view) {
        return Reunion.atRest(view, heals);
    }

    public Servers servers() {
        return sources.servers();
    }

    /** Finds the cluster of these pods. */
    public ClusterOverview.Seen cluster(String namespace, List<PodFacts> pods, ServerAnswerCache answers)
            throws KubernetesException {
        Set<String> names = pods.stream().map(PodFacts::name).collect(Collectors.toSet());
        return new ClusterOverview(sources.kubernetes(), sources.discovery())
                .look(namespace, pod -> names.contains(pod.name()), PodQuery.named(names), answers);
    }

    /**
     * Returns a forecast for each worker that runs one of the pods.
     *
     * @param pods the pods of one cluster that have opted in to automatic maintenance
     * @param webhook whether the webhook protects the pods. If a PodDisruptionBudget protects them instead, the
     *     operator releases no pod of a stalled drain
     */
    public List<DrainForecast> of(String namespace, List<PodFacts> pods, boolean webhook, ServerAnswerCache answers)
            throws KubernetesException {
        DrainPreviewObserver survey = new DrainPreviewObserver(sources, emptyMemory.get(), answers);
        List<String> workers = pods.stream()
                .filter(pod -> !pod.terminating())
                .flatMap(pod -> pod.kubernetesNode().stream())
                .distinct()
                .toList();
        List<DrainForecast> forecasts = new ArrayList<>();
        Optional<WorkerObservation> largest = Optional.empty();
        for (String worker : workers) {
            MaintenanceRequest drain = MaintenanceRequest.drainOf(namespace, worker, webhook, clock.instant());
            WorkerObservation seen = survey.look(drain, pods, Set.of(), clock.instant());
            DrainForecast forecast = DrainForecast.of(seen.situation());
            forecasts.add(
                    forecast.isHeld() && webhook
                            ? afterReleases(survey, drain, seen, pods).orElse(forecast)
                            : forecast);
            if (!forecast.isHeld()
                    && seen.ahead().size()
                            > largest.map(other -> other.ahead().size()).orElse(0)) {
                largest = Optional.of(seen);
            }
        }
        // The worker with the most pods needs the most room in a ResourceQuota, so only the writes for that worker are
        // tried. The result applies to all workers.
        Optional<Trouble> refused =
                largest.isPresent() ? refusedWrite(namespace, largest.get(), webhook) : Optional.empty();
        DisruptionBudgetReader budgets = new DisruptionBudgetReader(sources.kubernetes(), namespace, webhook);
        List<DrainForecast> all = new ArrayList<>();
        for (DrainForecast forecast : forecasts) {
            DrainForecast own = refused.map(forecast::refusedBy).orElse(forecast);
            DrainForecast advised = own.saying(PatchCommandAdvice.addTo(own.message(), namespace, own.worker()));
            all.add(budgets.of(own.worker(), pods).map(advised::orWorse).orElse(advised));
        }
        return all;
    }

    /**
     * Predicts whether a drain completes although the maintenance of its worker cannot start. Returns empty if the
     * drain would be stuck. The operator still lets pods stop that have nothing to hand over
     * ({@link PodsWithoutMaintenance}), and that can be enough. For example, an empty node restarts on another worker,
     * and can then become the replica that a primary lacks.
     */
    private Optional<DrainForecast> afterReleases(
            DrainPreviewObserver survey, MaintenanceRequest drain, WorkerObservation seen, List<PodFacts> pods)
            throws KubernetesException {
        String worker = drain.spec().getNodeName();
        List<PodFacts> held = pods.stream()
                .filter(pod -> pod.isOn(worker) && pod.running() && !pod.terminating())
                .filter(pod -> !seen.situation().ignored().contains(pod.name()))
                .toList();
        List<PodFacts> released = new ArrayList<>();
        for (PodFacts pod : held) {
            Observation look = survey.lookAt(pod.name(), drain, seen, clock.instant());
            Decision own = look.hindrance(false)
                    .orElseGet(() -> EnterPlanner.decide(look.situation(), look.request(clock.instant())));
            if (ReleasePlanner.decide(look.situation(), ReleaseRequest.ofStalledDrain(own.reason()))
                    .granted()) {
                released.add(pod);
            }
        }
        if (released.equals(held)) {
            return Optional.of(DrainForecast.free(worker, DrainForecast.Outcome.FREE));
        }
        Set<String> moved = new HashSet<>();
        for (PodFacts pod : released) {
            if (pod.ready()
                    && sources.kubernetes()
                            .elsewhere(drain.namespace(), pod.name())
                            .possible()) {
                moved.add(pod.name());
            }
        }
        return moved.isEmpty()
                ? Optional.empty()
                : Optional.of(DrainForecast.of(
                                survey.look(drain, pods, moved, clock.instant()).situation()))
                        .filter(then -> !then.isHeld());
    }

    /**
     * Returns why the API server would refuse a write that the drain needs. The writes are sent as server-side dry
     * runs. The NodeMaintenances of the pods need an owner even in a dry run, so this method makes one up.
     */
    private Optional<Trouble> refusedWrite(String namespace, WorkerObservation seen, boolean webhook)
            throws KubernetesException {
        String worker = seen.situation().kubernetesNode();
        NodeMaintenance owner = new NodeMaintenance();
        owner.setMetadata(ApiCalls.named(namespace, worker)
                .withUid(UUID.nameUUIDFromBytes(worker.getBytes(StandardCharsets.UTF_8))
                        .toString())
                .withLabels(AutomaticMaintenance.labels(
                        Optional.of(StopRequest.Kind.Drain).filter(kind -> webhook)))
                .build());
        owner.setSpec(new NodeMaintenanceSpec());
        owner.getSpec().setNodeName(worker);
        owner.getSpec().setDryRun(true);
        return new ApiWritePreflight(sources.kubernetes())
                .obstacle(
                        namespace,
                        RequiredApiWrites.ofMachine(owner, seen, clock.instant())
                                .sample());
    }
}
