package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.plan.machine.LeaveRequests;
import dev.redismaintenance.plan.machine.LeaveRequests.Asked;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the requests that the webhook has recorded in one namespace into the input of {@link DrainPlanner}. */
final class RequestedDrains {
    private final LeaveRequests requests;
    private final List<Asked> asked;
    private final List<MaintenanceRequest> all;
    private final List<MaintenanceRequest> automatic;
    private final RunningDrains running;
    private final DrainMemory known;
    private final Map<String, String> removals;
    private final Set<String> deadlines;
    private final List<MaintenanceRequest> paused;

    /**
     * @param removals why each Kubernetes Node with a removal taint starts without a request
     * @param deadlines the Kubernetes Nodes whose pods have only minutes to leave
     */
    RequestedDrains(
            LeaveRequests requests,
            List<MaintenanceRequest> all,
            RunningDrains running,
            Map<String, String> removals,
            Set<String> deadlines) {
        this.requests = requests;
        this.asked = requests.counting().stream()
                .filter(one -> !one.kind().isDeletion())
                .toList();
        this.all = all;
        this.automatic = all.stream()
                .filter(m -> m.isAutomaticRoot() && m.deletion().isEmpty())
                .toList();
        this.running = running;
        this.known = running.known();
        this.removals = removals;
        this.deadlines = deadlines;
        this.paused = automatic.stream()
                .filter(m -> hasStarted(m, all))
                .filter(new PausedDrains(requests, running)::keeps)
                .toList();
    }

    List<DrainAction> next(Set<String> declined) {
        noteRequests();
        Set<DrainTarget> targets = new LinkedHashSet<>();
        removals.keySet().forEach(worker -> targets.add(new DrainTarget.Worker(worker)));
        asked.forEach(one -> targets.add(one.target()));
        automatic.stream().filter(this::continues).forEach(m -> targets.add(m.target()));
        List<MaintenanceRequest> current =
                automatic.stream().filter(this::isCurrent).toList();
        running.publish(targets.stream().collect(Collectors.toMap(target -> target, this::signal)), current);
        // a declined worker has to stay in the list until its cordon ends
        declined.stream()
                .filter(requests.leaving()::contains)
                .forEach(worker -> targets.add(new DrainTarget.Worker(worker)));
        List<DrainAction> actions = running.withThoseGivingWay(DrainPlanner.next(
                targets.stream().map(this::leaving).toList(),
                current.stream().map(m -> running.of(m, lapsed(m))).toList(),
                declined,
                Duration.ZERO));
        all.stream().filter(m -> m.deletion().isPresent()).forEach(m -> actions.addAll(endOfDeletion(m)));
        requests.lapsed().stream()
                .filter(pod -> paused.stream().noneMatch(m -> PausedDrains.isHeldOn(pod, m)))
                .forEach(pod -> actions.add(new DrainAction.Withdraw(pod.name())));
        return actions;
    }

    /** The maintenance for a deletion takes no turn, and stands for no other request of its pod. So it is planned by itself. */
    private List<DrainAction> endOfDeletion(MaintenanceRequest m) {
        PendingDeletion.Phase phase = m.deletion().orElseThrow().phase(running.podOf(m), requests.now());
        boolean continues = phase == PendingDeletion.Phase.WAITING
                || (phase == PendingDeletion.Phase.STOPPED && running.hasBegun(m));
        DrainPlanner.Leaving pod =
                new DrainPlanner.Leaving(m.target(), "", true, Duration.ZERO, false, DrainPlanner.NEVER, false);
        String lapsed = phase == PendingDeletion.Phase.EXPIRED
                ? "the pod was not stopped within " + DeletionRequest.LIFETIME.toSeconds() + " seconds"
                : "the pod has stopped without a handover";
        return DrainPlanner.next(
                continues ? List.of(pod) : List.of(), List.of(running.of(m, lapsed)), Set.of(), Duration.ZERO);
    }

    private void noteRequests() {
        for (MaintenanceRequest m : automatic) {
            Optional<Instant> latest = askedOf(m.target()).map(Asked::at).max(Comparator.naturalOrder());
            latest.ifPresent(at -> known.lastRequest().put(m.uid(), at));
            known.lastRequest().putIfAbsent(m.uid(), requests.now());
        }
    }

    private Stream<Asked> askedOf(DrainTarget target) {
        return asked.stream().filter(one -> one.target().equals(target));
    }

    /** Returns whether a maintenance continues without a request. The request of a pod ends with that pod. */
    private boolean continues(MaintenanceRequest m) {
        boolean left = running.where(m) != Pods.HERE;
        if (!m.isOfWorker()) {
            boolean stops = requests.pods().stream()
                    .anyMatch(p -> p.terminating() && p.name().equals(m.pod()));
            // the successor of a pod that has gone without a handover was not asked to leave
            return (left || stops) && running.hasBegun(m);
        }
        Duration silence = Duration.between(known.lastRequest().get(m.uid()), requests.now());
        return paused.contains(m)
                || (hasStarted(m, all)
                        && requests.leaving().contains(m.spec().getNodeName())
                        && (left || silence.compareTo(requests.requestFor()) < 0));
    }

    /** Only a request starts a maintenance. A copy from a backup has none, even if its worker is cordoned. */
    private static boolean hasStarted(MaintenanceRequest worker, List<MaintenanceRequest> all) {
        return worker.hasStarted() || !worker.parts(all).isEmpty();
    }

    /**
     * Returns false for an ending maintenance whose pod is asked to leave again, as in a rollback. That pod gets a new maintenance, which
     * takes the snapshot over. A worker gets one too if its last one cannot end, because the cause may be in another cluster,
     * or if that one only waits to bring pods home.
     */
    private boolean isCurrent(MaintenanceRequest m) {
        Stage stage = m.stage();
        boolean replaced =
                running.where(m) != Pods.HERE && askedOf(m.target()).findAny().isPresent();
        boolean givesWay = m.isOfSinglePod()
                ? stage.returns() && (replaced || stage.settled())
                : m.isDeleted()
                        && (stage == Stage.RETURN_STALLED || (!m.state().declined() && running.onlyRemembersHomes(m)));
        return running.hasLostPod(m) || !givesWay;
    }

    private String lapsed(MaintenanceRequest m) {
        if (m.isOfWorker() && !requests.leaving().contains(m.spec().getNodeName())) {
            return DrainPlanner.schedulable(m.spec().getNodeName());
        }
        return m.requestedBy().equals(Optional.of(LeaveRequest.Kind.Update))
                ? "the update does not ask for this pod any more"
                : "no eviction was repeated for " + requests.requestFor().toSeconds() + " seconds";
    }

    private DrainPlanner.Leaving leaving(DrainTarget target) {
        Optional<Instant> lastTurn = Optional.ofNullable(known.lastTurn().get(target));
        // a request has to be repeated to get another turn, or a cancelled drain would fail shards over until it
        // expires
        Optional<Asked> waiting = askedOf(target)
                .filter(one -> !one.pod().leave().drainable())
                .filter(one -> one.kind() == LeaveRequest.Kind.Update
                        || lastTurn.filter(one.at()::isBefore).isEmpty())
                .findFirst();
        Optional<String> worker = Optional.of(target.name()).filter(name -> target instanceof DrainTarget.Worker);
        Optional<String> removal = worker.map(removals::get);
        boolean occupied = removal.isPresent()
                && requests.pods().stream().anyMatch(pod -> pod.kubernetesNode().equals(worker));
        boolean manual = all.stream()
                .anyMatch(m -> m.isOfWorker()
                        && !m.automatic()
                        && m.holds()
                        && m.target().equals(target));
        return new DrainPlanner.Leaving(
                target,
                removal.or(() -> waiting.map(one -> AutomaticMaintenances.why(one.pod(), one.kind())))
                        .orElse(""),
                removal.isPresent() || worker.isEmpty(),
                Duration.ZERO,
                (waiting.isPresent() || occupied) && !manual,
                lastTurn.map(then -> Duration.between(then, requests.now())).orElse(DrainPlanner.NEVER),
                worker.filter(deadlines::contains).isPresent());
    }

    private Signal signal(DrainTarget target) {
        boolean pauses = !requests.leaving().contains(target.name())
                && paused.stream().anyMatch(m -> m.target().equals(target) && !running.copiesData(m));
        return askedOf(target)
                .findFirst()
                .map(one -> one.kind() == LeaveRequest.Kind.Eviction ? Signal.EVICTION : Signal.REQUEST)
                .orElse(pauses ? Signal.PAUSE : Signal.ANNOUNCEMENT);
    }

    /** A drain and an update can ask for a pod in turns. The pod records only the latest request. */
    private Optional<MaintenanceRequest> maintenanceOf(Asked one) {
        return all.stream()
                .filter(m -> m.holds()
                        && (m.isOfWorker() || m.isOfSinglePod())
                        && m.deletion().isEmpty())
                .filter(m -> m.isOfWorker()
                        ? one.pod().isOn(m.target().name())
                        : m.pod().equals(one.pod().name()))
                .filter(MaintenanceRequest::isAnswered)
                .min(Comparator.comparing(m -> !m.target().equals(one.target())));
    }

    /** Returns the pods that are held, with the maintenance that each waits for and what that says. */
    Map<String, String> causes(Set<String> declined, List<NodeMaintenance> resources) {
        Map<String, NodeMaintenance> byName =
                resources.stream().collect(Collectors.toMap(m -> m.getMetadata().getName(), m -> m));
        Map<String, String> causes = new HashMap<>();
        List<PodFacts> crashed =
                requests.pods().stream().filter(RequestedDrains::hasCrashed).toList();
        for (Asked one : held().stream().filter(asked::contains).toList()) {
            boolean serverDown = crashed.stream().anyMatch(pod -> ofOneCluster(pod, one.pod()));
            Optional<String> cause = maintenanceOf(one)
                    .map(m -> mostTelling(m, one.pod()))
                    .map(m -> awaited(m, one.pod())
                            .map(other -> HoldCause.behind(byName.get(other.name()), byName.get(m.name()), serverDown))
                            .orElseGet(() -> HoldCause.of(byName.get(m.name()), serverDown)));
            if (one.target() instanceof DrainTarget.Worker worker
                    && declined.contains(worker.name())
                    && cause.isEmpty()) {
                cause = Optional.of("someone has deleted the automatic maintenance of " + worker.text()
                        + ". Uncordon the worker, or create a NodeMaintenance for it");
            }
            cause.ifPresent(text -> causes.put(one.pod().name(), text));
        }
        return causes;
    }

    /** A pod that is only starting or stopping has not crashed. */
    private static boolean hasCrashed(PodFacts pod) {
        return !pod.terminating()
                && (pod.reach().standstill().isPresent()
                        || (pod.running() && pod.reach().started().isEmpty()));
    }

    /** The cluster of a pod that has crashed ever since it was created is not known, but its controller is. */
    private boolean ofOneCluster(PodFacts one, PodFacts other) {
        Optional<ClusterMemory> cluster = running.namespace().clusters().ofPod(one.name());
        return (cluster.isPresent()
                        && cluster.equals(running.namespace().clusters().ofPod(other.name())))
                || one.hasControllerOf(other);
    }

    /** A pod that waits for its turn cannot tell what ends the wait. The maintenance that it waits for can. */
    private Optional<MaintenanceRequest> awaited(MaintenanceRequest m, PodFacts pod) {
        Set<ClusterId> own = running.clustersOf(new DrainTarget.Pod(pod.name()));
        return all.stream()
                .filter(other -> m.stage() == Stage.QUEUED && !other.isOfWorker() && other.hasBegun())
                .filter(other -> running.namespace()
                        .clusterOf(other)
                        .filter(cluster -> own.contains(cluster.id()))
                        .isPresent())
                .filter(other -> other.stage().stalled() || awaitsReplica(other))
                .min(Comparator.comparing(other -> !awaitsReplica(other)));
    }

    /** Such a maintenance keeps its turn, while a stalled one may be of a pod that only counts as down. */
    private static boolean awaitsReplica(MaintenanceRequest m) {
        return m.stage() == Stage.COPYING || m.isStalledBy(Reason.WaitingForReplica);
    }

    /** The status of a worker quotes one of its pods, which may be of another cluster. */
    private MaintenanceRequest mostTelling(MaintenanceRequest m, PodFacts pod) {
        return m.parts(all).stream()
                .filter(own -> own.pod().equals(pod.name())
                        && own.isAnswered()
                        && !own.stage().servesNothing())
                .findFirst()
                .orElse(m);
    }

    /** Returns for each pod that was asked to leave whether it waits for nothing slow. Its maintenance may not have started yet. */
    Map<String, Boolean> underWay(Set<String> declined) {
        return asked.stream()
                .collect(Collectors.toMap(
                        one -> one.pod().name(),
                        one -> maintenanceOf(one)
                                .map(m -> mostTelling(m, one.pod()).stage())
                                .map(stage -> stage == Stage.ENTERING || stage.servesNothing())
                                .orElseGet(() -> !declined.contains(one.target().name()))));
    }

    List<Asked> held() {
        return requests.counting().stream()
                .filter(one -> !one.pod().leave().drainable())
                .toList();
    }
}
