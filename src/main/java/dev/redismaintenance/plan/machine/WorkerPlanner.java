package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import dev.redismaintenance.plan.rehearsal.SaveForecast;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides the next steps for the maintenance of a whole worker. Each cluster node on the worker has a NodeMaintenance
 * of its own, whose steps {@code EnterPlanner} and {@code LeavePlanner} decide. This class decides when these
 * NodeMaintenances begin and end, and when the worker is cordoned.
 *
 * <p>At the start of the maintenance:
 *
 * <ol>
 * <li>A changed spec is copied to the NodeMaintenances of the pods that have begun.</li>
 * <li>The steps for the pods of each cluster are simulated (rehearsed) before anything is changed. If a pod would be
 *     refused, a manual maintenance changes nothing at all, and an automatic maintenance changes nothing in that pod's
 *     cluster.</li>
 * <li>The worker is cordoned, unless somebody else has cordoned it. If somebody uncordons the worker later, it stays
 *     uncordoned. An automatic maintenance never cordons a worker and never keeps an existing cordon in place, because
 *     nobody with the right to patch the worker has asked for that.</li>
 * <li>The clusters proceed independently. In each cluster, the pods that need at most a failover begin together, and
 *     the other pods follow in the order of the rehearsal. If a shard has no copy on another worker, one of its pods
 *     moves to another worker first ({@link EvictionPlanner}).</li>
 * </ol>
 *
 * <p>At the end of the maintenance:
 *
 * <ol>
 * <li>A changed spec is copied in the same way.</li>
 * <li>The worker is uncordoned first, so that drained pods can come back. That happens only if the worker was cordoned
 *     for this maintenance, and no other maintenance needs the cordon.</li>
 * <li>The pods return to service in parallel ({@link ReturnPlanner}).</li>
 * </ol>
 *
 * <p>A dry run of the start or the end changes nothing, and only says what would be done.
 *
 * <p>The result is a list of decisions that do not depend on each other. The first decision is the most useful one for
 * the status. Each step may be interrupted at any point and repeated.
 */
public final class WorkerPlanner {
    private static final int NAMED = 10;

    private final WorkerSituation s;

    private WorkerPlanner(WorkerSituation situation) {
        this.s = situation;
    }

    public static List<Decision> enter(WorkerSituation situation, boolean dryRun) {
        WorkerPlanner p = new WorkerPlanner(situation);
        EvictionPlanner evictions = new EvictionPlanner(situation);
        Supplier<List<Decision>> tell = () -> p.tell(Reason.EnteringNodes, WorkerPod::begun);
        return dryRun
                ? first(
                        p::inMaintenance,
                        List.of(
                                one(p::exists),
                                tell,
                                one(p::awaitedByDryRun),
                                one(p::unsaved),
                                one(p::planned),
                                one(p::awaitRelease)))
                : first(
                        p::inMaintenance,
                        List.of(
                                one(p::exists),
                                one(evictions::rollBack),
                                one(p::cordonAgain),
                                tell,
                                p::advance,
                                one(p::awaitRelease),
                                one(p::refuseForVolumes),
                                evictions::evictAll));
    }

    private static List<Decision> first(Supplier<Decision> otherwise, List<Supplier<List<Decision>>> steps) {
        return steps.stream()
                .map(Supplier::get)
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElseGet(() -> List.of(otherwise.get()));
    }

    private static Supplier<List<Decision>> one(Supplier<Optional<Decision>> step) {
        return () -> step.get().stream().toList();
    }

    /**
     * Returns the next decisions for the end of the worker's maintenance.
     *
     * @param restore whether roles and slots are restored; false with {@code skipShardsRestore}
     * @param dryRun if true, nothing is undone. Only the pods that are still entering maintenance get the changed spec,
     *     so that they take no further step
     */
    public static List<Decision> leave(WorkerSituation situation, boolean restore, boolean dryRun) {
        WorkerPlanner p = new WorkerPlanner(situation);
        Supplier<List<Decision>> returnToService = () -> ReturnPlanner.next(situation);
        return first(
                () -> p.outOfMaintenance(restore),
                dryRun
                        ? List.of(
                                () -> p.tell(
                                        Reason.LeavingNodes, pod -> pod.stage().enters()),
                                one(p::counting),
                                one(() -> p.leavingPlanned(restore)),
                                returnToService)
                        : List.of(
                                () -> p.tell(Reason.LeavingNodes, WorkerPod::begun),
                                one(p::uncordon),
                                returnToService));
    }

    /** Returns the plan of a dry run. A pod that has begun reports its remaining steps in its own NodeMaintenance. */
    public static List<WorkerStep> foreseen(WorkerSituation situation, boolean entering) {
        WorkerPlanner p = new WorkerPlanner(situation);
        return entering
                ? Stream.concat(p.asWorkerStep(p.toCordon()), p.toBegin()).toList()
                : Stream.of(
                                p.toTell(),
                                p.asWorkerStep(p.uncordon()),
                                WorkerReturn.foreseen(situation.parts(), situation.rehearsed()))
                        .flatMap(steps -> steps)
                        .toList();
    }

    private Stream<WorkerStep> asWorkerStep(Optional<Decision> cordon) {
        return cordon.stream()
                .map(d -> new WorkerStep(((Decision.Act) d).step(), s.kubernetesNode(), d.message(), List.of()));
    }

    private Optional<Decision> toCordon() {
        return s.cordon()
                .flatMap(c -> cordonAgain().or(this::cordon))
                .filter(d -> d instanceof Decision.Act act && act.step() instanceof Step.CordonNode);
    }

    private Stream<WorkerStep> toBegin() {
        List<WorkerRehearsal.One> parts = s.rehearsed();
        Stream<WorkerStep> begun = parts.stream()
                .flatMap(one -> Stream.concat(
                        Stream.of(new WorkerStep(
                                new Step.BeginPod(one.pod(), one.moves()),
                                one.pod(),
                                "a NodeMaintenance is created for pod " + one.pod(),
                                one.rehearsal().steps())),
                        one.moves() ? moved(one.pod()) : Stream.of()));
        Stream<WorkerStep> emptied = parts.stream()
                .filter(one -> s.evicting().empties(one.pod()) && !one.moves())
                .map(one -> evicted(
                        one.pod(),
                        EvictionRecord.Purpose.EMPTY,
                        "when all are in maintenance, pod " + one.pod() + " is evicted"));
        return Stream.concat(begun, emptied);
    }

    private static Stream<WorkerStep> moved(String pod) {
        return Stream.of(
                evicted(
                        pod,
                        EvictionRecord.Purpose.MOVE,
                        "pod " + pod + " is evicted, and recreated on another worker"),
                new WorkerStep(
                        new Step.EndPod(pod),
                        pod,
                        "the NodeMaintenance of pod " + pod + " is deleted, and the pod returns to service there",
                        List.of()));
    }

    private static WorkerStep evicted(String pod, EvictionRecord.Purpose purpose, String message) {
        return new WorkerStep(new Step.EvictPod(pod, "", purpose), pod, message, List.of());
    }

    private Stream<WorkerStep> toTell() {
        return s.parts().stream()
                .filter(p -> p.begun() && !p.told())
                .map(p -> new WorkerStep(new Step.TellPod(p.pod()), p.pod(), specChangeMessage(p), List.of()));
    }

    private Optional<Decision> exists() {
        return s.cordon().isPresent()
                ? Optional.empty()
                : Optional.of(Decisions.refuse(
                        Reason.KubernetesNodeNotFound,
                        "there is no worker " + s.kubernetesNode()
                                + (s.begun()
                                        ? " any more. If it will not return, delete this NodeMaintenance"
                                        : ". Delete this NodeMaintenance, and create one with a name that kubectl get nodes "
                                                + "lists")));
    }

    /**
     * Cordons the worker again if the maintenance is switched back on while it is ending. The maintenance has already
     * removed its own cordon by then.
     */
    private Optional<Decision> cordonAgain() {
        Cordon cordon = s.cordon().orElseThrow();
        return s.wasLeaving() && s.begun() && !s.ours() && !cordon.foreign() ? cordonNode() : Optional.empty();
    }

    /**
     * Creates the step that cordons the worker. No other code creates that step, so this one check ensures that an
     * automatic maintenance never cordons.
     */
    private Optional<Decision> cordonNode() {
        return s.automatic()
                ? Optional.empty()
                : Optional.of(Decisions.act(
                        new Step.CordonNode(), Reason.Cordoning, "cordoning worker " + s.kubernetesNode()));
    }

    private List<Decision> tell(Reason phase, Predicate<WorkerPod> whom) {
        return s.parts().stream()
                .filter(p -> whom.test(p) && !p.told())
                .map(p -> Decisions.act(new Step.TellPod(p.pod()), phase, specChangeMessage(p)))
                .toList();
    }

    private static String specChangeMessage(WorkerPod p) {
        return "applying the changed spec to the NodeMaintenance of pod " + p.pod();
    }

    /**
     * Returns the next decision for each pod whose maintenance has begun, and for each Redis cluster in which a further
     * pod can begin.
     */
    private List<Decision> advance() {
        EvictionPlanner evictions = new EvictionPlanner(s);
        Stream<Decision> underWay = s.parts().stream()
                .flatMap(p -> Optional.of(p)
                        .filter(pod -> !pod.ending())
                        .flatMap(pod -> pod.moves() ? evictions.move(pod) : evictions.endVisit(pod))
                        .or(() -> underWay(p, false))
                        .stream());
        List<Decision> all = Stream.of(
                        underWay, firstTrouble().stream(), s.ahead().stream().flatMap(this::advance))
                .flatMap(some -> some)
                // if several clusters refuse, a lost replica is reported first, because its shard has a single copy
                // until a person acts
                .sorted(Comparator.comparingInt(WorkerPlanner::rank)
                        .thenComparing(d -> d.reason() != Reason.ReplicaNotJoined))
                .toList();
        if (!s.automatic() && !s.begun()) {
            // a manual maintenance must change nothing if it is refused. It therefore first counts the keys of all
            // slots that have to migrate, because they might not fit into the other primaries
            List<Decision> refusals = all.stream()
                    .filter(Decision.Refuse.class::isInstance)
                    .limit(1)
                    .toList();
            List<Decision> counts =
                    all.stream().filter(d -> d.reason() == Reason.CountingSlots).toList();
            if (!refusals.isEmpty() || !counts.isEmpty()) {
                return refusals.isEmpty() ? counts : refusals;
            }
        }
        boolean begins =
                all.stream().anyMatch(d -> d instanceof Decision.Act act && act.step() instanceof Step.BeginPod);
        return cordon().filter(step -> begins || all.isEmpty()).map(List::of).orElse(all);
    }

    /**
     * Ranks a decision by its use for the worker's status, which shows the first one. Steps come first, then refusals,
     * which need a person, then waits for another maintenance, and last all other waits.
     */
    private static int rank(Decision decision) {
        if (decision instanceof Decision.Wait) {
            return decision.reason() == Reason.WaitingForTurn ? 2 : 3;
        }
        return decision instanceof Decision.Act ? 0 : 1;
    }

    private Stream<Decision> advance(ClusterRehearsal cluster) {
        List<WorkerPod> begun = s.parts().stream()
                .filter(p -> p.begun() && cluster.pods().contains(p.pod()))
                .toList();
        if (begun.stream().anyMatch(p -> p.holdsUpCluster(s.kubernetesNode()))
                || s.troubles().keySet().stream().anyMatch(cluster.pods()::contains)) {
            return Stream.empty();
        }
        Optional<Decision> stop = stop(cluster.rehearsal());
        // while a replica is still loading its shard, do not report that the next pod is blocked. The simulation does
        // not foresee the end of that copy, which could be all that the next pod needs
        boolean copying =
                begun.stream().anyMatch(p -> p.stage() == MaintenanceStage.COPYING && !p.hasLeft(s.kubernetesNode()));
        if (stop.isPresent() && !copying) {
            return stop.stream();
        }
        // even if some pod is blocked, an automatic maintenance starts the pods that need at most a failover. The
        // blocked pod could be a primary that waits for its replica to move off this worker
        return cluster.rehearsal().next().stream()
                .filter(one -> stop.isEmpty() || (s.automatic() && one.quick()))
                .map(this::begin);
    }

    private Optional<Decision> awaitedByDryRun() {
        return s.parts().stream()
                .flatMap(p -> underWay(p, true).stream())
                .findFirst()
                .or(this::firstTrouble)
                .or(() -> s.ahead().stream()
                        .flatMap(cluster -> stop(cluster.rehearsal()).stream())
                        .min(Comparator.comparing((Decision d) -> !(d instanceof Decision.Refuse))
                                .thenComparingInt(WorkerPlanner::rank)));
    }

    private Optional<Decision> underWay(WorkerPod p, boolean dryRun) {
        // avoids a deadlock: a pod that has left this worker can postpone its return to service until the other pods
        // are evicted, so those pods must not wait for it
        boolean rests = !p.ending() || p.stage() == MaintenanceStage.POSTPONED;
        if (!p.begun() || p.stage().servesNothing() || (p.hasLeft(s.kubernetesNode()) && rests)) {
            return Optional.empty();
        }
        if (p.switchedOff()) {
            return Optional.of(
                    Decisions.refuse(
                            Reason.SwitchedOff,
                            "the NodeMaintenance of pod " + p.pod()
                                    + " was switched off by hand. Set its mode to On, or delete it: the operator creates it again"));
        }
        if (p.stage() == MaintenanceStage.PLANNED) {
            return dryRun
                    ? Optional.empty()
                    : Optional.of(Decisions.refuse(
                            Reason.SwitchedOff,
                            "the NodeMaintenance of pod " + p.pod()
                                    + " was changed to a dry run by hand. Set its dryRun to false"));
        }
        String told = withPodPosition(p, p.message());
        if (p.stage().stalled()) {
            return Optional.of(Decisions.refuse(p.reason().orElse(Reason.GateRefused), told));
        }
        boolean queued = p.stage() == MaintenanceStage.QUEUED && s.automatic();
        return Optional.of(Decisions.wait(queued ? Reason.WaitingForTurn : Reason.EnteringNodes, told));
    }

    private String withPodPosition(WorkerPod p, String message) {
        return PodText.about(
                p.pod(), " (" + (s.parts().indexOf(p) + 1) + " of " + s.parts().size() + ")", message);
    }

    private Optional<Decision> firstTrouble() {
        return s.troubles().entrySet().stream()
                .min(Map.Entry.comparingByKey())
                .map(e -> Decisions.refuse(
                        e.getValue().reason(),
                        PodText.about(e.getKey(), e.getValue().message())));
    }

    /**
     * Returns why the cluster's pods on this worker cannot begin their maintenance, according to the simulation. A wait
     * that comes only after other steps or other pods is ignored, because the waiting pod checks again by then.
     */
    private Optional<Decision> stop(WorkerRehearsal cluster) {
        Optional<WorkerRehearsal.One> stop = cluster.stop();
        if (stop.isEmpty()) {
            return Optional.empty();
        }
        Rehearsal rehearsal = stop.get().rehearsal();
        Decision end = rehearsal.end();
        String told = PodText.about(stop.get().pod(), end.message());
        if (end instanceof Decision.Refuse) {
            return Optional.of(new Decision.Refuse(
                    end.reason(),
                    told + (s.begun() || s.ours() || s.automatic() ? "" : "; nothing was changed"),
                    end.gates()));
        }
        boolean atOnce = rehearsal.steps().isEmpty() && cluster.parts().size() == 1;
        return counting(stop.get())
                .or(() -> atOnce ? Optional.of(new Decision.Wait(end.reason(), told, end.gates())) : Optional.empty());
    }

    /**
     * Returns the step that counts the keys in a node's slots, if the simulation cannot plan a slot migration without
     * their sizes. Even a dry run really counts the keys, because the later steps depend on the result.
     */
    private Optional<Decision> counting() {
        return s.stops().stream().flatMap(one -> counting(one).stream()).findFirst();
    }

    private static Optional<Decision> counting(WorkerRehearsal.One one) {
        Decision end = one.rehearsal().end();
        String told = PodText.about(one.pod(), end.message());
        if (end instanceof Decision.Act act && act.step() instanceof Step.CountSlots) {
            return Optional.of(new Decision.Act(act.step(), act.reason(), told, act.gates()));
        }
        return end.reason() == Reason.CountingSlots
                ? Optional.of(new Decision.Wait(end.reason(), told, end.gates()))
                : Optional.empty();
    }

    /** Refuses a dry run that would move slots, and then stall because their target cannot save. */
    private Optional<Decision> unsaved() {
        return s.rehearsed().stream()
                .flatMap(pod -> SaveForecast.of(pod.rehearsal()).stream())
                .findFirst()
                .map(why -> Decisions.refuse(why.reason(), why.message()));
    }

    /** Returns the result of a dry run, or empty if no step is left to plan. */
    private Optional<Decision> planned() {
        long steps = count(foreseen(s, true));
        List<String> halfway = names(MaintenanceStage.PLANNED);
        if (steps == 0 && halfway.isEmpty()) {
            return Optional.empty();
        }
        List<String> ahead = names(MaintenanceStage.PENDING);
        String summary = "dry run: nothing was changed";
        if (steps > 0) {
            summary += inPlan(steps) + (s.ahead().isEmpty() ? "" : " for " + counted(ahead));
        }
        if (!halfway.isEmpty()) {
            summary += ". " + pods(halfway) + " partly in maintenance; status.plan has the remaining steps"
                    + (ahead.isEmpty() ? "" : ". The steps for " + counted(ahead) + " are planned after that");
        }
        String told = summary;
        return Optional.of(s.stops().stream()
                .findFirst()
                .map(one -> Decisions.planned(told + ". The next steps for pod " + one.pod() + " depend on the result: "
                        + one.rehearsal().end().message()))
                .orElseGet(() -> Decisions.planned(told + ". To carry out the plan, set dryRun: false")));
    }

    private Optional<Decision> leavingPlanned(boolean restore) {
        long steps = count(foreseen(s, false));
        if (steps == 0) {
            return Optional.empty();
        }
        List<String> ending =
                s.parts().stream().filter(WorkerPod::ending).map(WorkerPod::pod).toList();
        String already = ending.isEmpty()
                ? ""
                : ". " + pods(ending) + " already returning to service: a deletion is never a dry run";
        String summary = "dry run: nothing was changed" + inPlan(steps);
        Optional<WorkerRehearsal.One> firstRefused = s.ahead().stream()
                .flatMap(a -> a.rehearsal().refused(WorkerReturn.toEnd(s.parts())::contains).stream())
                .findFirst();
        if (firstRefused.isPresent()) {
            Decision end = firstRefused.get().rehearsal().end();
            return Optional.of(new Decision.Refuse(
                    end.reason(),
                    summary + ". After that the maintenance would stall: pod "
                            + firstRefused.get().pod() + ": " + end.message() + already,
                    end.gates()));
        }
        return Optional.of(Decisions.planned(summary
                + s.stops().stream()
                        .findFirst()
                        .map(one -> ". The next steps for pod " + one.pod() + " depend on the result: "
                                + one.rehearsal().end().message() + already)
                        .orElseGet(() -> ". Result: " + end(restore).message() + already
                                + ". To carry out the plan, set dryRun: false")));
    }

    private static String inPlan(long steps) {
        return "; status.plan has " + Plural.of(steps, "step");
    }

    private static long count(List<WorkerStep> steps) {
        return steps.stream().mapToLong(one -> 1 + one.within().size()).sum();
    }

    private Optional<Decision> cordon() {
        Cordon cordon = s.cordon().orElseThrow();
        if (s.ours() && !cordon.unschedulable()) {
            return Optional.of(Decisions.act(
                    new Step.DisownCordon(),
                    Reason.Cordoning,
                    "someone has uncordoned worker "
                            + s.kubernetesNode()
                            + " or registered it again; it stays uncordoned"));
        }
        boolean shared = !cordon.holders().isEmpty() && cordon.unschedulable();
        boolean open = !cordon.unschedulable() && !s.begun() && !s.uncordoned();
        return !s.ours() && (shared || open) ? cordonNode() : Optional.empty();
    }

    private Decision begin(WorkerRehearsal.One one) {
        WorkerPod part = s.parts().stream()
                .filter(p -> p.pod().equals(one.pod()))
                .findFirst()
                .orElseThrow();
        return new Decision.Act(
                new Step.BeginPod(one.pod(), one.moves()),
                Reason.EnteringNodes,
                withPodPosition(part, "its maintenance starts"),
                one.rehearsal().end().gates());
    }

    /**
     * Keeps the worker's maintenance from finishing while a pod serves nothing, but the pod's own NodeMaintenance has
     * not yet confirmed that the worker is safe to shut down.
     */
    private Optional<Decision> awaitRelease() {
        return s.parts().stream()
                .filter(p -> p.stage() == MaintenanceStage.VACATED && !p.hasLeft(s.kubernetesNode()))
                .filter(p -> !new EvictionPlanner(s).isEmptying(p))
                .findFirst()
                .map(p -> s.standsStill()
                        ? Decisions.refuse(Reason.NoLongerSafe, withPodPosition(p, p.message()))
                        : Decisions.wait(Reason.EnteringNodes, withPodPosition(p, p.message())));
    }

    /**
     * Refuses to declare the worker safe to shut down while an unscheduled pod's maintenance needs a person. That pod's
     * volume could still be on this worker, and could hold the last copy of a shard.
     */
    private Optional<Decision> refuseForVolumes() {
        return s.parts().stream()
                .filter(p -> p.stage() == MaintenanceStage.STALLED
                        && p.seat().flatMap(PodLocation::machine).isEmpty())
                .findFirst()
                .map(p -> Decisions.refuse(p.reason().orElse(Reason.NoLongerSafe), withPodPosition(p, p.message())));
    }

    private Decision inMaintenance() {
        Cordon cordon = s.cordon().orElseThrow();
        String cordoned = s.ours() || s.automatic()
                ? "it is cordoned"
                : "someone else cordoned it, so it stays cordoned when this maintenance ends";
        String schedulable = s.automatic()
                ? "an automatic maintenance does not cordon it"
                : "someone has uncordoned it or registered it again, so new pods can start there. To prevent that, cordon it by hand";
        String open = cordon.unschedulable() ? cordoned : schedulable;
        String nodes = s.parts().isEmpty()
                ? "no " + kindOfPods() + "cluster node of this namespace runs on worker " + s.kubernetesNode()
                : "worker " + s.kubernetesNode() + " may be serviced: " + whereabouts();
        return new Decision.Done(
                Reason.InMaintenance, nodes + "; " + open + unowned() + ignored() + stalledElsewhere(), List.of());
    }

    /**
     * Returns "protected " for the messages of an automatic maintenance, which knows only the pods that have opted in.
     */
    private String kindOfPods() {
        return s.automatic() ? "protected " : "";
    }

    private String whereabouts() {
        Map<Boolean, List<String>> byAway = s.parts().stream()
                .collect(Collectors.partitioningBy(
                        WorkerPod::away, Collectors.mapping(WorkerPod::pod, Collectors.toList())));
        return Stream.of(false, true)
                .filter(away -> !byAway.get(away).isEmpty())
                .map(away -> pods(kindOfPods(), byAway.get(away)) + (away ? " elsewhere" : " in maintenance"))
                .collect(Collectors.joining(", and "));
    }

    /**
     * Returns a remark for the worker's status if a pod has moved to another worker, and its maintenance needs a person
     * there. Such a pod does not keep this worker from being shut down.
     */
    private String stalledElsewhere() {
        return s.parts().stream()
                .filter(p -> p.stage() == MaintenanceStage.STALLED)
                .findFirst()
                .map(p -> ". The maintenance of pod " + p.pod() + " is stalled, although the pod has left: "
                        + PodText.continuing(p.pod(), p.message()))
                .orElse("");
    }

    private String unowned() {
        List<String> left = s.evicting().always()
                ? s.parts().stream()
                        .map(WorkerPod::pod)
                        .filter(s.evicting().unowned()::contains)
                        .toList()
                : List.of();
        return left.isEmpty()
                ? ""
                : "; not evicted, because no controller would recreate them: " + String.join(", ", left);
    }

    private String ignored() {
        return s.ignored().isEmpty()
                ? ""
                : "; ignored, because they are not cluster nodes: " + Plural.some(s.ignored(), NAMED);
    }

    private Optional<Decision> uncordon() {
        return s.ours()
                ? Optional.of(Decisions.act(
                        new Step.UncordonNode(), Reason.Uncordoning, "uncordoning worker " + s.kubernetesNode()))
                : Optional.empty();
    }

    private Decision outOfMaintenance(boolean restore) {
        if (!s.marked().isEmpty()) {
            return new Decision.Done(
                    Reason.HeldByOthers,
                    "another NodeMaintenance keeps " + counted(s.marked()) + " on worker "
                            + s.kubernetesNode()
                            + " in maintenance",
                    List.of());
        }
        return end(restore);
    }

    private Decision end(boolean restore) {
        String worker = "worker " + s.kubernetesNode();
        if (!s.undone()) {
            return new Decision.Done(Reason.NotInMaintenance, worker + " was not in maintenance", List.of());
        }
        return restore
                ? new Decision.Done(
                        Reason.Restored, worker + ": the NodeMaintenances of all its pods have ended", List.of())
                : new Decision.Done(
                        Reason.OpenedWithoutRestore,
                        worker + " is in service again; the shards stay where they are",
                        List.of());
    }

    private List<String> names(MaintenanceStage stage) {
        return s.parts().stream()
                .filter(p -> p.stage() == stage)
                .map(WorkerPod::pod)
                .toList();
    }

    private static String counted(List<String> names) {
        return counted("", names);
    }

    private static String counted(String kind, List<String> names) {
        return (names.size() == 1 ? kind + "pod " : names.size() + " " + kind + "pods ") + Plural.some(names, NAMED);
    }

    private static String pods(List<String> names) {
        return pods("", names);
    }

    private static String pods(String kind, List<String> names) {
        return counted(kind, names) + (names.size() == 1 ? " is" : " are");
    }
}
