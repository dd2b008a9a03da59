package dev.redismaintenance.operator.drains;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.DrainMemory;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.ClusterId;
import dev.redismaintenance.plan.DrainActivity.Pods;
import dev.redismaintenance.plan.DrainActivity.Signal;
import dev.redismaintenance.plan.DrainTarget;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.DrainAction;
import dev.redismaintenance.plan.machine.DrainPlanner;
import dev.redismaintenance.plan.machine.StopRequests;
import dev.redismaintenance.plan.machine.StopRequests.Asked;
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

/**
 * Works out which automatic maintenances of a namespace start or end, from the evictions and updates that the webhook
 * has recorded. It turns these requests into the input of {@link DrainPlanner}.
 */
final class StopRequestPlanner {
    private final StopRequests requests;
    private final List<Asked> asked;
    private final List<MaintenanceRequest> all;
    private final List<MaintenanceRequest> automatic;
    private final AutomaticMaintenanceProgress running;
    private final DrainMemory known;
    private final Map<String, String> removals;
    private final Set<String> deadlines;
    private final List<MaintenanceRequest> paused;

    /**
     * Collects the refused evictions and updates that have not expired, and the existing automatic maintenances.
     *
     * @param removals the workers that are about to be removed, for example by an autoscaler, each with the reason.
     *     Their maintenances start without waiting for an eviction
     * @param deadlines the workers whose pods have only minutes before the worker is removed
     */
    StopRequestPlanner(
            StopRequests requests,
            List<MaintenanceRequest> all,
            AutomaticMaintenanceProgress running,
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
                .filter(new PausedDrainPolicy(requests, running)::keeps)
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
        // If a person has deleted the automatic maintenance of a worker, keep the worker in the list until its cordon
        // ends. The planner would otherwise forget the deletion, and start a new maintenance.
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
                .filter(pod -> paused.stream().noneMatch(m -> PausedDrainPolicy.isHeldOn(pod, m)))
                .forEach(pod -> actions.add(new DrainAction.Withdraw(pod.name())));
        return actions;
    }

    /**
     * Plans the end of a maintenance that was created for a deletion, a resize or a scale-down.
     * The result is empty while that maintenance is still needed. It is planned separately from drains and updates,
     * because it does not queue behind them, and does not serve them.
     */
    private List<DrainAction> endOfDeletion(MaintenanceRequest m) {
        PendingDeletion.Phase phase = m.deletion().orElseThrow().phase(running.podOf(m), requests.now());
        boolean continues = phase == PendingDeletion.Phase.WAITING
                || (phase != PendingDeletion.Phase.EXPIRED && running.hasBegun(m));
        DrainPlanner.Leaving pod =
                new DrainPlanner.Leaving(m.target(), "", true, Duration.ZERO, false, DrainPlanner.NEVER, false);
        String lapsed = phase == PendingDeletion.Phase.EXPIRED
                ? "the pod was not stopped within " + DeletionRequest.LIFETIME.toSeconds() + " seconds"
                : "the pod has stopped without a handover";
        DrainPlanner.Running state = running.of(m, lapsed);
        if (state.away().compareTo(DrainPlanner.AWAY) >= 0 && running.hasNoSuccessor(m)) {
            return List.of(new DrainAction.EndWithoutRestore(m.name(), "no pod has replaced the deleted one"));
        }
        return DrainPlanner.next(continues ? List.of(pod) : List.of(), List.of(state), Set.of(), Duration.ZERO);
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

    /**
     * Returns whether an automatic maintenance goes on although no pod shows a refused eviction or update now. The
     * webhook records those in annotations of the pods, so the records vanish when the pods are deleted, before the
     * maintenance is over.
     */
    private boolean continues(MaintenanceRequest m) {
        boolean left = running.where(m) != Pods.HERE;
        if (!m.isOfWorker()) {
            boolean stops = requests.pods().stream()
                    .anyMatch(p -> p.terminating() && p.name().equals(m.pod()));
            // Continue only if the maintenance has begun. If the pod has stopped without a handover, the maintenance
            // must not start on the replacement pod, which nobody has asked to stop.
            return (left || stops) && running.hasBegun(m);
        }
        Duration silence = Duration.between(known.lastRequest().get(m.uid()), requests.now());
        return paused.contains(m)
                || (hasStarted(m, all)
                        && requests.leaving().contains(m.spec().getNodeName())
                        && (left || silence.compareTo(requests.requestFor()) < 0));
    }

    /**
     * Returns whether the operator has started to work on the maintenance of a worker. A cordon may keep a started
     * maintenance going, but must not start one. Otherwise a NodeMaintenance that was restored from a backup would
     * cause failovers although nobody drains the worker.
     */
    private static boolean hasStarted(MaintenanceRequest worker, List<MaintenanceRequest> all) {
        return worker.hasStarted() || !worker.parts(all).isEmpty();
    }

    /**
     * Returns whether this maintenance keeps a new one for the same pod or worker from starting. One that is ending
     * does not always do so:
     *
     * <ul>
     * <li>A pod can be asked to stop again, as in the rollback of an update. Its new maintenance then restores the
     *     original roles.</li>
     * <li>A worker can be drained again while its old maintenance is stuck in the restore, or only waits to move pods
     *     back to the worker.</li>
     * </ul>
     */
    private boolean isCurrent(MaintenanceRequest m) {
        MaintenanceStage stage = m.stage();
        boolean replaced =
                running.where(m) != Pods.HERE && askedOf(m.target()).findAny().isPresent();
        boolean givesWay = m.isOfSinglePod()
                ? stage.returns() && (replaced || stage.settled())
                : m.isDeleted()
                        && (stage == MaintenanceStage.RETURN_STALLED
                                || (!m.state().declined() && running.onlyRemembersHomes(m)));
        return running.hasLostPod(m) || !givesWay;
    }

    private String lapsed(MaintenanceRequest m) {
        if (m.isOfWorker() && !requests.leaving().contains(m.spec().getNodeName())) {
            return DrainPlanner.schedulable(m.spec().getNodeName());
        }
        return m.requestedBy().equals(Optional.of(StopRequest.Kind.Update))
                ? "the update does not ask for this pod any more"
                : "no eviction was repeated for " + requests.requestFor().toSeconds() + " seconds";
    }

    private DrainPlanner.Leaving leaving(DrainTarget target) {
        Optional<Instant> lastTurn = Optional.ofNullable(known.lastTurn().get(target));
        // Ignore an eviction that was refused before the last maintenance ended. Otherwise the record that a cancelled
        // drain leaves on the pod would start one maintenance after another, each with a failover, until it expires.
        Optional<Asked> waiting = askedOf(target)
                .filter(one -> !one.pod().leave().drainable())
                .filter(one -> one.kind() == StopRequest.Kind.Update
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
                removal.or(() -> waiting.map(one -> AutomaticMaintenanceCreator.why(one.pod(), one.kind())))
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
                .map(one -> one.kind() == StopRequest.Kind.Eviction ? Signal.EVICTION : Signal.REQUEST)
                .orElse(pauses ? Signal.PAUSE : Signal.ANNOUNCEMENT);
    }

    /**
     * Returns the maintenance that the pod waits for, preferably the maintenance for its latest request. A drain and an
     * update can ask for the same pod alternately, and the pod records only the latest request.
     */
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

    /** Returns the text that explains why each held pod waits, by the name of the pod. */
    Map<String, String> causes(Set<String> declined, List<NodeMaintenance> resources) {
        Map<String, NodeMaintenance> byName =
                resources.stream().collect(Collectors.toMap(m -> m.getMetadata().getName(), m -> m));
        Map<String, String> causes = new HashMap<>();
        List<PodFacts> crashed =
                requests.pods().stream().filter(PodFacts::hasCrashed).toList();
        for (Asked one : held().stream().filter(asked::contains).toList()) {
            boolean serverDown = crashed.stream().anyMatch(pod -> ofOneCluster(pod, one.pod()));
            Optional<String> cause = maintenanceOf(one)
                    .map(m -> mostTelling(m, one.pod()))
                    .map(m -> awaited(m, one.pod())
                            .map(other -> PodHoldMessage.behind(byName.get(other.name()), serverDown))
                            .orElseGet(() -> PodHoldMessage.of(one.pod().name(), byName.get(m.name()), serverDown)));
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

    /**
     * Returns whether two pods belong to the same Redis cluster. Pods with the same controller count too, because the
     * operator does not know the cluster of a pod that has crashed ever since it was created.
     */
    private boolean ofOneCluster(PodFacts one, PodFacts other) {
        Optional<ClusterMemory> cluster = running.namespace().clusters().ofPod(one.name());
        return (cluster.isPresent()
                        && cluster.equals(running.namespace().clusters().ofPod(other.name())))
                || one.hasControllerOf(other);
    }

    /**
     * Finds the stalled or slow maintenance in the same Redis cluster that keeps this pod's maintenance from starting.
     * The message for the user points to that maintenance, because only its status says what would end the wait.
     */
    private Optional<MaintenanceRequest> awaited(MaintenanceRequest m, PodFacts pod) {
        Set<ClusterId> own = running.clustersOf(new DrainTarget.Pod(pod.name()));
        return all.stream()
                .filter(other -> m.stage() == MaintenanceStage.QUEUED && !other.isOfWorker() && other.hasBegun())
                .filter(other -> running.namespace()
                        .clusterOf(other)
                        .filter(cluster -> own.contains(cluster.id()))
                        .isPresent())
                .filter(other -> other.stage().stalled() || awaitsReplica(other))
                .min(Comparator.comparing(other -> !awaitsReplica(other)));
    }

    /**
     * Returns whether the maintenance waits for a replica to get in sync. Other maintenances of the cluster queue
     * behind such a maintenance, so it explains their wait better than one that is stalled for another reason.
     */
    private static boolean awaitsReplica(MaintenanceRequest m) {
        return m.stage() == MaintenanceStage.COPYING || m.isStalledBy(Reason.WaitingForReplica);
    }

    /**
     * Chooses the maintenance whose status best explains why the pod cannot stop yet. That is the pod's own maintenance
     * while it is still at work, and otherwise {@code m}. A worker's status describes only one of its pods, which may
     * belong to another Redis cluster.
     */
    private MaintenanceRequest mostTelling(MaintenanceRequest m, PodFacts pod) {
        return m.parts(all).stream()
                .filter(own -> own.pod().equals(pod.name())
                        && own.isAnswered()
                        && !own.stage().servesNothing())
                .findFirst()
                .orElse(m);
    }

    /**
     * Returns for each pod that was asked to stop whether its release can be expected soon, because its maintenance
     * waits for nothing slow. A maintenance that is about to start counts as quick too.
     */
    Map<String, Boolean> underWay(Set<String> declined) {
        return asked.stream()
                .collect(Collectors.toMap(
                        one -> one.pod().name(),
                        one -> maintenanceOf(one)
                                .map(m -> mostTelling(m, one.pod()).stage())
                                .map(stage -> stage == MaintenanceStage.ENTERING || stage.servesNothing())
                                .orElseGet(() -> !declined.contains(one.target().name()))));
    }

    List<Asked> held() {
        return requests.counting().stream()
                .filter(one -> !one.pod().leave().drainable())
                .toList();
    }
}
